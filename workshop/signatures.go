package workshop

import (
	"go/ast"
	"go/format"
	"go/parser"
	"go/token"
	"go/types"
	"strings"
	"sync"
)

// Signature returns the Go declaration of a name in the DSL reference, such as Key, ops.Inc or Cluster.Launch. For a
// field or a method of an interface, that is the declaration of its type. It returns "" for a package.
func Signature(name string) string {
	all := signatures()
	if dot := strings.LastIndexByte(name, '.'); dot >= 0 && all[name] == "" {
		return all[name[:dot]]
	}
	return all[name]
}

// signatures reads the editor stubs, in which each declaration has one name.
var signatures = sync.OnceValue(func() map[string]string {
	all := map[string]string{}
	for _, stub := range [][]byte{ramaStub, opsStub, aggsStub, helpersStub, invariantStub, ramatestStub} {
		// Ignore the error, because a test compiles the stubs.
		f, _ := parser.ParseFile(token.NewFileSet(), "", stub, parser.SkipObjectResolution)
		ast.FileExports(f)
		for _, d := range f.Decls {
			all[strings.TrimPrefix(f.Name.Name+"."+declaredName(d), "rama.")] = formatDeclaration(d)
		}
	}
	return all
})

// formatDeclaration prints a declaration without a function's body, and without the printer's note on hidden fields.
func formatDeclaration(d ast.Decl) string {
	for n := range ast.Preorder(d) {
		switch n := n.(type) {
		case *ast.FuncDecl:
			n.Body = nil
		case *ast.StructType:
			n.Incomplete = false
		case *ast.InterfaceType:
			n.Incomplete = false
		}
	}
	var text strings.Builder
	_ = format.Node(&text, token.NewFileSet(), d) // without positions, comments leave no empty lines
	return strings.TrimSuffix(text.String(), "{}")
}

func declaredName(d ast.Decl) string {
	if fn, ok := d.(*ast.FuncDecl); ok && fn.Recv != nil {
		return strings.TrimPrefix(types.ExprString(fn.Recv.List[0].Type), "*") + "." + fn.Name.Name
	}
	for n := range ast.Preorder(d) {
		if name, ok := n.(*ast.Ident); ok {
			return name.Name
		}
	}
	return ""
}
