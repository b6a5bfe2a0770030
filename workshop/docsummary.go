package workshop

import (
	"go/ast"
	"go/doc"
	"go/parser"
	"go/token"
	"path"
	"sync"
)

// About returns the first sentence of the doc comment for a name in a DSL package, or "" if the name does not exist.
// For a method, typeName is the receiver's type.
func About(pkg, typeName, name string) string {
	if typeName != "" {
		name = typeName + "." + name
	}
	return docSummaries()[path.Base(pkg)+"."+name]
}

// docSummaries returns a map from each name in the DSL to the first sentence of its doc comment, read from the stub
// files. A key has the form "package.Name", or "package.Type.Name" for a method.
var docSummaries = sync.OnceValue(func() map[string]string {
	out := map[string]string{}
	for _, text := range [][]byte{ramaStub, opsStub, aggsStub, helpersStub, invariantStub} {
		fset := token.NewFileSet()
		f, err := parser.ParseFile(fset, "stub.go", text, parser.ParseComments)
		if err != nil {
			continue // not expected, because a test checks that all stubs parse
		}
		p, err := doc.NewFromFiles(fset, []*ast.File{f}, modulePath+"/"+f.Name.Name)
		if err != nil {
			continue
		}
		add := func(prefix, name, text string) { out[f.Name.Name+"."+prefix+name] = p.Synopsis(text) }
		values := func(vs []*doc.Value) {
			for _, v := range vs {
				for _, s := range v.Decl.Specs {
					spec := s.(*ast.ValueSpec)
					text := spec.Doc.Text()
					if text == "" {
						text = spec.Comment.Text()
					}
					if text == "" {
						text = v.Doc
					}
					for _, n := range spec.Names {
						add("", n.Name, text)
					}
				}
			}
		}
		functions := func(prefix string, fs []*doc.Func) {
			for _, f := range fs {
				add(prefix, f.Name, f.Doc)
			}
		}
		values(p.Vars)
		values(p.Consts)
		functions("", p.Funcs)
		for _, t := range p.Types {
			add("", t.Name, t.Doc)
			values(t.Vars)
			values(t.Consts)
			functions("", t.Funcs)
			functions(t.Name+".", t.Methods)
		}
	}
	return out
})
