package merge

import (
	"go/ast"
	"go/token"
)

// moduleFunctions finds the function of each call Module(name, function), whether it is a literal or has a name.
func moduleFunctions(trees []*ast.File) map[string]*ast.FuncLit {
	declared, modules := map[string]*ast.FuncLit{}, map[string]*ast.FuncLit{}
	var calls []*ast.CallExpr
	for _, tree := range trees {
		for _, decl := range tree.Decls {
			if f, ok := decl.(*ast.FuncDecl); ok && f.Body != nil {
				declared[nameOf(f)] = &ast.FuncLit{Type: f.Type, Body: f.Body}
			}
			if call := findCall(decl, "Module"); call != nil && len(call.Args) == 2 {
				calls = append(calls, call)
			}
		}
	}
	for _, call := range calls {
		f, isLiteral := call.Args[1].(*ast.FuncLit)
		if !isLiteral {
			f = declared[nameOf(call.Args[1])]
		}
		if f != nil && len(f.Type.Params.List) == 2 {
			modules["body of "+nameOf(call.Args[0])] = f
		}
	}
	return modules
}

// bodyKey returns the key of a node if it is the body of a module function, and otherwise "".
func (s *Source) bodyKey(n ast.Node) (found string) {
	for key, f := range s.modules {
		if f.Body == n {
			found = max(found, key) // two modules may share a function
		}
	}
	return found
}

// alignLocals makes new statements fit the body of a module function. It applies one side's renaming of a parameter to
// the other versions, and renames their new variables whose names we use for something else.
func (m *merger) alignLocals(body string) {
	if m.base.parts[body] == nil || m.ours.parts[body] == nil || m.theirs.parts[body] == nil {
		return
	}
	rename := func(s *Source, from, to string) *Source {
		if renamed := s.renamed(s.parts[body].parent, from, to); renamed.parts[body] != nil {
			return renamed
		}
		return s // the function has the name of its parameter
	}
	for i := range m.ours.modules[body].Type.Params.List {
		parameter := func(s *Source) string { return nameOf(s.modules[body].Type.Params.List[i]) }
		b, o, t := parameter(m.base), parameter(m.ours), parameter(m.theirs)
		name := o
		if o == b {
			name = t
		}
		m.base, m.ours, m.theirs = rename(m.base, b, name), rename(m.ours, o, name), rename(m.theirs, t, name)
	}
	own, old := m.ours.locals(body), m.base.locals(body)
	for name, key := range m.theirs.locals(body) {
		isNew := m.base.parts[key] == nil && m.ours.parts[key] == nil
		if isNew && own[name] != "" && old[name] == "" {
			m.theirs = rename(m.theirs, name, name+"2")
		}
	}
}

// locals maps the variables of a module function to the keys of the statements that declare them.
func (s *Source) locals(body string) map[string]string {
	keys := map[string]string{}
	for _, key := range s.parts[body].children {
		if assignment, ok := s.parts[key].node.(*ast.AssignStmt); ok && assignment.Tok == token.DEFINE {
			keys[nameOf(assignment)] = key
		}
	}
	return keys
}
