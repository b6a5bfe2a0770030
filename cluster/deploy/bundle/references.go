package bundle

import (
	"go/ast"
	"go/token"
	"slices"
)

// fileSummary records the names that one file declares and uses. It is derived from the syntax alone, because the file
// may import packages whose types are not available.
type fileSummary struct {
	names, uses set
	// The effects set holds the names of the functions that probably have side effects, because they make a call
	// without using its results.
	effects set
	// receiverTypes holds the receiver types of the file's methods.
	receiverTypes set
	// The hasInit flag is set if the file has an init function. The module flag is set if the file may define the
	// module to deploy.
	hasInit, module bool
	// The refers field maps each of the file's functions, methods and variables to the names that its declaration uses.
	refers map[string][]string
	// state holds this file's variables that other code could modify. A variable x is listed as "=x" if only an
	// assignment modifies it. It is listed as "x" if any use may modify it, as with a map or a pointer.
	state set
	// initializers lists the variable initializers that call a function.
	initializers []initializer
}

type initializer struct {
	variable string
	refers   []string
	// The discarded flag is set for an initializer whose value is unused, as in "var _ = register()".
	discarded bool
}

// These constants are prefixes that mark how a name is used. For example, "=x" records an assignment to x, and ".m"
// records a selector such as v.m.
const (
	assigned = "=" // a variable that is assigned, or whose address is taken
	method   = "."
)

// summarizeFile collects the names that a file declares and uses. The second argument names the variable that holds the
// module, or is "" if that is unknown.
func summarizeFile(f *ast.File, own string) *fileSummary {
	d := &fileSummary{names: set{}, uses: set{}, effects: set{}, receiverTypes: set{}, state: set{},
		refers: map[string][]string{}}
	for _, use := range f.Unresolved {
		d.uses[use.Name] = true
	}
	for _, decl := range f.Decls {
		switch decl := decl.(type) {
		case *ast.FuncDecl:
			name := decl.Name.Name
			switch {
			case decl.Recv != nil && len(decl.Recv.List) > 0:
				d.receiverTypes[receiver(decl.Recv.List[0].Type)], name = true, method+name
			case name == "init":
				d.hasInit = true
			default:
				d.names[name], d.effects[name] = true, decl.Body != nil && hasCallStatement(decl.Body)
			}
			if decl.Body != nil {
				d.refers[name] = append(d.refers[name], references(f, decl.Body)...)
			}
		case *ast.GenDecl:
			for _, spec := range decl.Specs {
				switch spec := spec.(type) {
				case *ast.TypeSpec:
					d.names[spec.Name.Name] = true
				case *ast.ValueSpec:
					for _, n := range spec.Names {
						d.names[n.Name] = n.Name != "_"
					}
					if decl.Tok == token.VAR {
						d.addVariables(f, spec, own)
					}
				}
			}
		}
	}
	return d
}

func (d *fileSummary) addVariables(f *ast.File, spec *ast.ValueSpec, own string) {
	isModule := slices.ContainsFunc(spec.Values, makesModule)
	d.module = d.module || own == "" && isModule
	var refers []string
	for _, v := range spec.Values {
		refers = append(refers, references(f, v)...)
	}
	variable := "_"
	for i, n := range spec.Names {
		if n.Name == "_" {
			continue
		}
		variable, d.module = n.Name, d.module || n.Name == own
		d.state[assigned+n.Name] = true
		if isModule || n.Name == own {
			// Do not record references for the module variable. Using this variable has no side effects: it neither
			// modifies the module nor runs the module's handlers.
			continue
		}
		d.refers[n.Name] = refers
		d.state[n.Name] = true
		if i < len(spec.Values) {
			_, isScalar := spec.Values[i].(*ast.BasicLit)
			d.state[n.Name] = !isScalar || spec.Type != nil
		}
	}
	if !isModule && slices.ContainsFunc(spec.Values, calls) {
		// Treat "var _ = f()" as a call that is made for its side effects. Exclude declarations with a type, such as
		// "var _ fmt.Stringer = Size(0)", which are only compile-time assertions.
		discarded := variable == "_" && spec.Type == nil
		d.initializers = append(d.initializers, initializer{variable, refers, discarded})
	}
}

// references returns the package-level names and selectors that a syntax node uses.
func references(f *ast.File, code ast.Node) (refers []string) {
	add := func(prefix string, e ast.Expr) {
		// Record only package-level names. The parser leaves such a name unresolved (id.Obj is nil), or resolves it to
		// the file's scope.
		if id, ok := ast.Unparen(e).(*ast.Ident); ok && (id.Obj == nil || id.Obj == f.Scope.Lookup(id.Name)) {
			refers = append(refers, prefix+id.Name)
		}
	}
	var visit func(n ast.Node) bool
	visit = func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.Ident:
			add("", n)
		case *ast.SelectorExpr:
			refers = append(refers, method+n.Sel.Name)
			ast.Inspect(n.X, visit)
			return false
		case *ast.AssignStmt:
			for _, left := range n.Lhs {
				add(assigned, left)
			}
		case *ast.IncDecStmt:
			add(assigned, n.X)
		case *ast.UnaryExpr:
			if n.Op == token.AND {
				add(assigned, n.X)
			}
		}
		return true
	}
	ast.Inspect(code, visit)
	return refers
}

// calls reports whether evaluating an expression may call a function. It also returns true for a conversion such as
// Size(0), which has the same syntax as a call.
func calls(e ast.Expr) (found bool) {
	ast.Inspect(e, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncLit:
			return false
		case *ast.CallExpr:
			switch ast.Unparen(n.Fun).(type) {
			case *ast.StarExpr, *ast.ArrayType, *ast.MapType:
			default:
				found = true
			}
		}
		return !found
	})
	return found
}

// hasCallStatement reports whether a function makes a call and uses none of its results.
func hasCallStatement(body *ast.BlockStmt) (found bool) {
	ast.Inspect(body, func(n ast.Node) bool {
		if s, ok := n.(*ast.ExprStmt); ok && calls(s.X) {
			found = true
		}
		_, isLiteral := n.(*ast.FuncLit)
		return !found && !isLiteral
	})
	return found
}

// receiver returns the name of a method's receiver type.
func receiver(t ast.Expr) string {
	for {
		switch e := t.(type) {
		case *ast.StarExpr:
			t = e.X
		case *ast.ParenExpr:
			t = e.X
		case *ast.IndexExpr:
			t = e.X
		case *ast.IndexListExpr:
			t = e.X
		case *ast.Ident:
			return e.Name
		default:
			return ""
		}
	}
}

// makesModule reports whether an expression is a call such as rama.Module(...) or Module(...).
func makesModule(v ast.Expr) bool {
	call, ok := v.(*ast.CallExpr)
	if !ok {
		return false
	}
	f := call.Fun
	if s, ok := f.(*ast.SelectorExpr); ok {
		f = s.Sel
	}
	name, ok := f.(*ast.Ident)
	return ok && name.Name == "Module"
}
