package exercises

import (
	"fmt"
	"go/ast"
	"go/constant"
	"go/parser"
	"go/token"
	"slices"
	"strings"
)

// Instrument lets graders examine the learner's variables and constants. It inserts calls of grade.Hooks into the
// learner's files, without changing line numbers. It also adds one generated file to the grader's files. ok is false if
// there is nothing to instrument.
//
// If the result does not compile, the caller should report the errors of the original files.
func Instrument(learner, grader []File, isBrief bool) (editedLearner, extendedGrader []File, ok bool) {
	in := &instrumenter{fset: token.NewFileSet(), grader: grader, isBrief: isBrief}
	for _, f := range learner {
		p, err := parser.ParseFile(in.fset, f.Name, f.Text, 0)
		if err != nil {
			return nil, nil, false
		}
		in.files = append(in.files, p)
	}
	clientEdits := make([][]edit, len(learner))
	if isBrief {
		clientEdits = in.instrumentClient(learner)
	}
	for i, f := range in.files {
		edits := append(in.instrumentFile(f), clientEdits[i]...)
		editedLearner = append(editedLearner, File{learner[i].Name, applyEdits(learner[i].Text, edits)})
		ok = ok || len(edits) > 0
	}
	hooks := File{
		unused("hooks.go", slices.Concat(learner, grader)),
		fmt.Appendf(nil, hooksFile, in.files[0].Name.Name, strings.Join(in.calls, "\n")),
	}
	return editedLearner, append(slices.Clip(grader), hooks), ok || len(in.calls) > 0
}

const (
	hooksVar  = "gradeHooks" + clashSuffix
	hooksFile = `package %s

import grade` + clashSuffix + ` "github.com/ramaworkshop/ramaworkshop/exercises/grade"

var ` + hooksVar + ` grade` + clashSuffix + `.Hooks

func init() {
%s
}
`
)

type instrumenter struct {
	fset        *token.FileSet
	files       []*ast.File
	grader      []File
	isBrief     bool
	calls       []string        // the statements of the generated init function
	clientNames map[string]bool // caches the results of usedByClient
}

// hookCallPrefix generates the start of a call to a Hooks method. The text ends after the first argument, which is n's
// source position. The caller must append the rest of the call.
func (in *instrumenter) hookCallPrefix(method string, n ast.Node) string {
	return fmt.Sprintf("%s.%s(%q, ", hooksVar, method, in.fset.Position(n.Pos()))
}

func (in *instrumenter) variableHookCall(id *ast.Ident) string {
	return in.hookCallPrefix("Variable", id) + fmt.Sprintf("%q, &%s)", id.Name, id.Name)
}

// instrumentFile returns the edits that insert hook calls into f. Hook calls that belong in the generated init function
// are added to in.calls instead.
func (in *instrumenter) instrumentFile(f *ast.File) (edits []edit) {
	add := func(at token.Pos, text string) { edits = append(edits, edit{in.fset.Position(at).Offset, text}) }
	watchLocals := func(signature *ast.FuncType, body *ast.BlockStmt) {
		if body == nil || !definesModule(signature) {
			return
		}
		for _, s := range body.List {
			for _, id := range dataVariables(s) {
				add(s.End(), "; defer "+in.variableHookCall(id))
			}
		}
	}
	hasGlobals := false
	for n := range ast.Preorder(f) {
		switch n := n.(type) {
		case *ast.FuncDecl:
			watchLocals(n.Type, n.Body)
		case *ast.FuncLit:
			watchLocals(n.Type, n.Body)
		case *ast.CallExpr:
			switch name := lastName(n.Fun); {
			case name == "DeclareBoundedSets" && len(n.Args) > 4:
				add(n.Args[4].Pos(), in.hookCallPrefix("SetLimit", n))
				add(n.Args[4].End(), ")")
			case name == "DeclareTaskGlobal" && len(n.Args) > 0:
				hasGlobals = true
				if lit, ok := n.Args[0].(*ast.BasicLit); ok {
					in.calls = append(in.calls, in.hookCallPrefix("TaskGlobal", n)+lit.Value+")")
				}
			}
		}
	}
	for _, d := range f.Decls {
		for _, id := range dataVariables(d) {
			if in.isBrief || !in.usedByClient(id.Name) { // a brief's client has variables of its own
				in.calls = append(in.calls, in.variableHookCall(id))
			}
		}
		// Register the numbers that could limit how many record IDs the module remembers. Numbers in Main do not count.
		//
		// In a file with task globals, numbers in helper functions do not count either: they are probably cache sizes.
		if fn, ok := d.(*ast.FuncDecl); !ok || fn.Name.Name != "Main" && (!hasGlobals || definesModule(fn.Type)) {
			in.registerNumbers(d)
		}
	}
	return edits
}

// registerNumbers generates a call of Hooks.Number for each integer constant in d that could be a size limit, such as
// the 100 in "len(seen) > 100". The grader can then test whether the module remembers only that many IDs.
func (in *instrumenter) registerNumbers(d ast.Decl) {
	ast.Inspect(d, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.GenDecl:
			// Skip const declarations, because a named constant is registered where it is used.
			return n.Tok != token.CONST
		case *ast.CallExpr:
			return !slices.Contains([]string{"make", "DeclareBoundedSets", "DeclareTaskGlobal"}, lastName(n.Fun))
		case ast.Expr:
			v, ok := constant.Int64Val(evalInt(n, 0))
			if ok && v > 2 {
				in.calls = append(in.calls, in.hookCallPrefix("Number", n)+fmt.Sprint(v, ")"))
			}
			return !ok
		}
		return true
	})
}

// evalInt evaluates literals, named constants, products and left shifts. It returns an unknown value for any other
// expression.
func evalInt(e ast.Expr, depth int) constant.Value {
	// Limit the recursion, because constants can be cyclic in a file that does not compile.
	if depth > 8 {
		return constant.MakeUnknown()
	}
	switch e := ast.Unparen(e).(type) {
	case *ast.BasicLit:
		if e.Kind == token.INT || e.Kind == token.FLOAT {
			return constant.ToInt(constant.MakeFromLiteral(e.Value, e.Kind, 0))
		}
	case *ast.Ident:
		if e.Obj == nil || e.Obj.Kind != ast.Con {
			break
		}
		if spec, ok := e.Obj.Decl.(*ast.ValueSpec); ok {
			for i, id := range spec.Names {
				if id.Name == e.Name && i < len(spec.Values) {
					return evalInt(spec.Values[i], depth+1)
				}
			}
		}
	case *ast.BinaryExpr:
		x, y := evalInt(e.X, depth+1), evalInt(e.Y, depth+1)
		if e.Op == token.MUL {
			return constant.BinaryOp(x, e.Op, y)
		}
		if n, ok := constant.Uint64Val(y); ok && e.Op == token.SHL && n < 64 {
			return constant.Shift(x, e.Op, uint(n))
		}
	}
	return constant.MakeUnknown()
}

// usedByClient reports whether a package-level name is used by client code, such as Main or the grader. The answer
// matters when a worker crash is simulated: the crash must reset only the worker's variables.
func (in *instrumenter) usedByClient(name string) bool {
	if in.clientNames != nil {
		return in.clientNames[name]
	}
	in.clientNames = map[string]bool{}
	var use func(name string)
	use = func(name string) {
		if in.clientNames[name] {
			return
		}
		in.clientNames[name] = true
		for _, f := range in.files {
			for _, d := range f.Decls {
				if fn, ok := d.(*ast.FuncDecl); ok && fn.Name.Name == name {
					for n := range ast.Preorder(fn) {
						if id, ok := n.(*ast.Ident); ok {
							use(id.Name)
						}
					}
				}
			}
		}
	}
	for _, f := range in.grader {
		if p, err := parser.ParseFile(in.fset, f.Name, f.Text, 0); err == nil {
			for _, id := range p.Unresolved {
				use(id.Name)
			}
		}
	}
	return in.clientNames[name]
}

// definesModule reports whether the function f defines a module or a part of one. Such a function has a parameter of a
// type such as *Setup or *Topologies.
func definesModule(f *ast.FuncType) bool {
	return slices.ContainsFunc(f.Params.List, func(p *ast.Field) bool {
		pointer, ok := p.Type.(*ast.StarExpr)
		return ok && slices.Contains([]string{"Setup", "Topologies", "StreamTopology", "MicrobatchTopology"},
			lastName(pointer.X))
	})
}

// dataVariables returns the variables that n declares. It omits variables that hold functions or DSL definitions (see
// isCode).
func dataVariables(n ast.Node) (ids []*ast.Ident) {
	add := func(name ast.Expr, i int, values []ast.Expr) {
		if id, ok := name.(*ast.Ident); ok && id.Name != "_" && (i >= len(values) || !isCode(values[i])) {
			ids = append(ids, id)
		}
	}
	switch n := n.(type) {
	case *ast.DeclStmt:
		return dataVariables(n.Decl)
	case *ast.AssignStmt:
		for i, name := range n.Lhs {
			if n.Tok == token.DEFINE {
				add(name, i, n.Rhs)
			}
		}
	case *ast.GenDecl:
		for _, s := range n.Specs {
			if s, ok := s.(*ast.ValueSpec); ok && n.Tok == token.VAR {
				for i, name := range s.Names {
					add(name, i, s.Values)
				}
			}
		}
	}
	return ids
}

// isCode reports whether an expression is a function, or looks like a call of the DSL, such as Module(...).
func isCode(e ast.Expr) bool {
	switch e := e.(type) {
	case *ast.FuncLit:
		return true
	case *ast.CallExpr:
		name := lastName(e.Fun)
		return ast.IsExported(name) && !strings.HasPrefix(name, "New")
	}
	return false
}

// lastName returns "b" for the expressions b and a.b, and "" for any other.
func lastName(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.Ident:
		return e.Name
	case *ast.SelectorExpr:
		return e.Sel.Name
	}
	return ""
}
