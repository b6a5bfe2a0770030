package bundle

import (
	"go/ast"
	"go/token"
	"maps"
	"slices"
	"strconv"

	"github.com/ramaworkshop/ramaworkshop/interp"
)

// fileSummary records the names that one file declares and uses. It is derived from the syntax alone, because the file
// may import packages whose types are not available.
type fileSummary struct {
	syntax         *ast.File
	packageName    string
	imports        []string
	hasSyntaxError bool
	declared, used set
	// impureFuncs holds the functions that probably have side effects, because they make a call without using its
	// result.
	impureFuncs set
	// receiverTypes holds the receiver types of the file's methods.
	receiverTypes set
	// hasInit is set if the file has an init function. mayDefineModule is set if the file might define the module that
	// is being deployed.
	hasInit, mayDefineModule bool
	// refs maps each of the file's functions, methods and variables to the names that its declaration uses.
	refs map[string][]string
	// mutatingRefs records how this file's variables can be modified. Entries have two forms:
	//  - "=x": assigning to x modifies it.
	//  - "x": any use of x may modify it, as with a map or a pointer.
	mutatingRefs set
	// initializers lists the variable initializers that call a function.
	initializers []initializer
}

type initializer struct {
	variable string
	refs     []string
	// isBlank is set if the value is discarded, as in "var _ = register()".
	isBlank bool
}

// These prefixes mark how a name is used. The assignment x = 1 is recorded as "=x". The selector user.Name is recorded
// as ".Name".
const (
	assignPrefix   = "=" // a variable that is assigned, or whose address is taken
	selectorPrefix = "."
)

// summarizeFile collects the names that a file declares and uses. moduleVar is the variable that holds the module, or
// "" if that is unknown.
func summarizeFile(f *ast.File, moduleVar string) *fileSummary {
	d := &fileSummary{declared: set{}, used: set{}, impureFuncs: set{}, receiverTypes: set{}, mutatingRefs: set{},
		refs: map[string][]string{}}
	d.syntax, d.packageName = f, f.Name.Name
	for _, spec := range f.Imports {
		if path, err := strconv.Unquote(spec.Path.Value); err == nil {
			d.imports = append(d.imports, path)
		}
	}
	for _, use := range f.Unresolved {
		d.used[use.Name] = true
	}
	for _, decl := range f.Decls {
		switch decl := decl.(type) {
		case *ast.FuncDecl:
			name := decl.Name.Name
			switch {
			case decl.Recv != nil && len(decl.Recv.List) > 0:
				d.receiverTypes[receiverName(decl.Recv.List[0].Type)], name = true, selectorPrefix+name
			case name == "init":
				d.hasInit = true
			default:
				d.declared[name], d.impureFuncs[name] = true, decl.Body != nil && hasCallStatement(decl.Body)
			}
			if decl.Body != nil {
				d.refs[name] = append(d.refs[name], references(f, decl.Body)...)
			}
		case *ast.GenDecl:
			for _, spec := range decl.Specs {
				switch spec := spec.(type) {
				case *ast.TypeSpec:
					d.declared[spec.Name.Name] = true
				case *ast.ValueSpec:
					for _, n := range spec.Names {
						d.declared[n.Name] = n.Name != "_"
					}
					if decl.Tok == token.VAR {
						d.addVariables(f, spec, moduleVar)
					}
				}
			}
		}
	}
	return d
}

// addLiteralKeys adds the names that are the keys of a map or array literal of type t, as in map[string]int{Gold: 1}.
// The parser does not list them as unresolved, because the keys of a struct literal look the same. named has the
// definitions of the package's types.
func (d *fileSummary) addLiteralKeys(literal *ast.CompositeLit, t ast.Expr, named map[string]ast.Expr) {
	for n := 0; n < len(named) && named[receiverName(t)] != nil; n++ { // bounded, because definitions may be cyclic
		t = named[receiverName(t)]
	}
	if qualified, ok := t.(*ast.SelectorExpr); ok {
		t = qualified.Sel
	}
	var elem ast.Expr
	switch t := t.(type) {
	case *ast.MapType:
		elem = t.Value
	case *ast.ArrayType:
		elem = t.Elt
	default:
		if !slices.Contains(importedCollections, receiverName(t)) {
			return
		}
	}
	for _, e := range literal.Elts {
		if pair, ok := e.(*ast.KeyValueExpr); ok {
			if key, ok := pair.Key.(*ast.Ident); ok && key.Obj == nil {
				d.used[key.Name] = true
			}
			e = pair.Value
		}
		if inner, ok := e.(*ast.CompositeLit); ok && inner.Type == nil {
			d.addLiteralKeys(inner, elem, named)
		}
	}
}

// importedCollections are the map and slice types of the DSL and the standard library that programs write literals of.
var importedCollections = []string{"M", "L", "FixedKeys", "Acks", "Values", "Header", "FuncMap"}

// resolveLiteralKeys calls addLiteralKeys for every literal of a package.
func resolveLiteralKeys(files []*fileSummary) {
	named := map[string]ast.Expr{}
	literals := map[*ast.CompositeLit]*fileSummary{}
	for _, f := range files {
		for n := range ast.Preorder(f.syntax) {
			switch n := n.(type) {
			case *ast.TypeSpec:
				named[n.Name.Name] = n.Type
			case *ast.CompositeLit:
				literals[n] = f
			}
		}
	}
	for literal, f := range literals {
		f.addLiteralKeys(literal, literal.Type, named)
	}
}

// dependency says why the file needs another one, as in "uses Seats". It returns "" if it does not.
func (d *fileSummary) dependency(other *fileSummary) string {
	if name := firstShared(other.declared, d.used); name != "" {
		return "uses " + name
	}
	if name := firstShared(other.receiverTypes, d.declared); name != "" {
		return "needs the methods of " + name
	}
	return ""
}

func firstShared(a, b set) string {
	if !intersects(a, b) {
		return ""
	}
	names := slices.Sorted(maps.Keys(a))
	return names[slices.IndexFunc(names, func(name string) bool { return a[name] && b[name] })]
}

// entry returns the name of the function with which the file starts a program, or "".
func (d *fileSummary) entry() string {
	for _, name := range []string{"Main", "main"} {
		if d.declared[name] {
			return name
		}
	}
	return ""
}

// foreignImport returns the file's first import that the interpreter does not have, or "".
func (d *fileSummary) foreignImport() string {
	available := interp.Packages()
	if i := slices.IndexFunc(d.imports, func(path string) bool { return !slices.Contains(available, path) }); i >= 0 {
		return d.imports[i]
	}
	return ""
}

func (d *fileSummary) addVariables(f *ast.File, spec *ast.ValueSpec, moduleVar string) {
	isModule := slices.ContainsFunc(spec.Values, isModuleCall)
	d.mayDefineModule = d.mayDefineModule || moduleVar == "" && isModule
	var refs []string
	for _, v := range spec.Values {
		refs = append(refs, references(f, v)...)
	}
	variable := "_"
	for i, n := range spec.Names {
		if n.Name == "_" {
			continue
		}
		variable, d.mayDefineModule = n.Name, d.mayDefineModule || n.Name == moduleVar
		d.mutatingRefs[assignPrefix+n.Name] = true
		if isModule || n.Name == moduleVar {
			// Do not record references for the module variable. Using this variable has no side effects: it neither
			// modifies the module nor runs the module's handlers.
			continue
		}
		d.refs[n.Name] = refs
		d.mutatingRefs[n.Name] = true
		if i < len(spec.Values) {
			_, isScalar := spec.Values[i].(*ast.BasicLit)
			d.mutatingRefs[n.Name] = !isScalar || spec.Type != nil
		}
	}
	if !isModule && slices.ContainsFunc(spec.Values, mayCall) {
		// Treat "var _ = f()" as a call that is made for its side effects. Exclude declarations with a type, such as
		// "var _ fmt.Stringer = Size(0)", which are only compile-time assertions.
		isBlank := variable == "_" && spec.Type == nil
		d.initializers = append(d.initializers, initializer{variable, refs, isBlank})
	}
}

// references lists the package-level names that the given code uses, and the fields and methods that it selects. Some
// entries have a prefix that shows how the name is used. For example, x.Name adds selectorPrefix+"Name", and v = 1 adds
// assignPrefix+"v".
func references(f *ast.File, code ast.Node) (refs []string) {
	add := func(prefix string, e ast.Expr) {
		// Skip local names. A nil Obj means that the name is declared outside this file.
		if id, ok := ast.Unparen(e).(*ast.Ident); ok && (id.Obj == nil || id.Obj == f.Scope.Lookup(id.Name)) {
			refs = append(refs, prefix+id.Name)
		}
	}
	var visit func(n ast.Node) bool
	visit = func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.Ident:
			add("", n)
		case *ast.SelectorExpr:
			refs = append(refs, selectorPrefix+n.Sel.Name)
			ast.Inspect(n.X, visit)
			return false
		case *ast.AssignStmt:
			for _, left := range n.Lhs {
				add(assignPrefix, left)
			}
		case *ast.IncDecStmt:
			add(assignPrefix, n.X)
		case *ast.UnaryExpr:
			if n.Op == token.AND {
				add(assignPrefix, n.X)
			}
		}
		return true
	}
	ast.Inspect(code, visit)
	return refs
}

// mayCall reports whether evaluating an expression may call a function. It also returns true for a conversion such as
// Size(0), which has the same syntax as a call.
func mayCall(e ast.Expr) (found bool) {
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

// hasCallStatement reports whether a function body contains a call that is a statement of its own, such as f(x) but not
// y := f(x).
func hasCallStatement(body *ast.BlockStmt) (found bool) {
	ast.Inspect(body, func(n ast.Node) bool {
		if s, ok := n.(*ast.ExprStmt); ok && mayCall(s.X) {
			found = true
		}
		_, isLiteral := n.(*ast.FuncLit)
		return !found && !isLiteral
	})
	return found
}

// receiverName returns the name of a method's receiver type.
func receiverName(t ast.Expr) string {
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

// isModuleCall reports whether an expression is a call such as rama.Module(...) or Module(...).
func isModuleCall(v ast.Expr) bool {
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
