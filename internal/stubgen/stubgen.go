// Package stubgen writes the declarations of a package without its code: what an editor needs
// to complete and check programs that use it.
package stubgen

import (
	"bytes"
	"cmp"
	"fmt"
	"go/format"
	"go/types"
	"regexp"
	"slices"
	"sort"
	"strings"
	"sync"

	"golang.org/x/tools/go/packages"
)

// ForEditor returns the declarations of a package as an editor should know them: what Generate returns, with
// interfaces of their own in place of types that are any. An editor then offers the values that are meant, and
// marks others, while programs that carry such a value in an any go on. The entries of the DSL reference replace the
// source's doc comments, and struct fields keep theirs.
func ForEditor(path string, keep ...string) ([]byte, error) {
	src, err := generate(path, true, keep)
	if err != nil {
		return nil, err
	}
	return format.Source(isAny.ReplaceAll(src, []byte("type $1 interface{ is$1() }")))
}

var isAny = regexp.MustCompile(`(?m)^type (\w+) any$`)

// Generate returns the declarations of a package as Go source. Types of packages that are not
// in keep, which an alias of the package names, are written under that name; so are, under names that are not
// exported, others of the same module that these mention. What mentions more is left out.
func Generate(path string, keep ...string) ([]byte, error) { return generate(path, false, keep) }

// loadPublic loads the public packages together, because each run of the go command takes about a second.
var loadPublic = sync.OnceValues(func() ([]*packages.Package, error) {
	const module = "github.com/ramaworkshop/ramaworkshop/"
	// Dependencies are also read from source, because x/tools cannot read the export data of a later Go.
	cfg := &packages.Config{Mode: packages.LoadAllSyntax | packages.NeedModule}
	return packages.Load(cfg, module+"rama/...", module+"exercises/grade")
})

func generate(path string, reference bool, keep []string) ([]byte, error) {
	pkgs, err := loadPublic()
	if err != nil {
		return nil, err
	}
	i := slices.IndexFunc(pkgs, func(p *packages.Package) bool { return p.PkgPath == path })
	if i < 0 {
		return nil, fmt.Errorf("%s is not a public package", path)
	}
	p := pkgs[i]
	if len(p.Errors) > 0 {
		return nil, fmt.Errorf("%s: %v", path, p.Errors[0])
	}
	g := &generator{
		pkg: p.Types, docs: docs{}, names: map[*types.TypeName]string{},
		keep: map[string]bool{}, imports: map[string]bool{}, reference: reference,
	}
	if p.Module != nil {
		g.module = p.Module.Path
	}
	for _, k := range keep {
		g.keep[k] = true
	}
	for _, f := range p.Syntax {
		g.docs.read(path, f)
		if f.Doc != nil {
			g.doc = f.Doc.Text()
		}
	}
	return g.source(path)
}

type generator struct {
	pkg     *types.Package
	doc     string
	docs    docs
	module  string                     // that the package is part of
	names   map[*types.TypeName]string // of types of other packages, by their aliases
	beside  []*types.TypeName          // those of names that no alias names
	keep    map[string]bool
	imports map[string]bool
	out     bytes.Buffer
	foreign bool // a type was met that cannot be written

	reference bool // the comments are those of ForEditor
}

func (g *generator) source(path string) ([]byte, error) {
	scope := g.pkg.Scope()
	var objs []types.Object
	for _, n := range scope.Names() {
		if o := scope.Lookup(n); o.Exported() {
			objs = append(objs, o)
		}
		if t, ok := scope.Lookup(n).(*types.TypeName); ok && t.IsAlias() && t.Exported() {
			if named, ok := types.Unalias(t.Type()).(*types.Named); ok && !g.keep[named.Obj().Pkg().Path()] {
				g.names[named.Obj()] = n
			}
		}
	}
	if err := g.docs.readOf(g.names); err != nil {
		return nil, err
	}
	sort.Slice(objs, func(i, j int) bool { return objs[i].Name() < objs[j].Name() })
	for _, o := range objs {
		g.object(o)
	}
	for i := 0; i < len(g.beside); i++ { // one may need another
		o := g.beside[i]
		g.typeDecl(o, g.names[o])
	}
	var head bytes.Buffer
	comment(&head, cmp.Or(g.entryDoc(""), g.doc))
	fmt.Fprintf(&head, "package %s\n\n", g.pkg.Name())
	var imports []string
	for i := range g.imports {
		imports = append(imports, i)
	}
	sort.Strings(imports)
	for _, i := range imports {
		fmt.Fprintf(&head, "import %q\n", i)
	}
	head.WriteString(declared)
	src, err := format.Source(append(head.Bytes(), g.out.Bytes()...))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return src, nil
}

func comment(b *bytes.Buffer, doc string) {
	for _, l := range strings.Split(strings.TrimRight(doc, "\n"), "\n") {
		if strings.HasPrefix(l, "\t") {
			fmt.Fprintf(b, "//%s\n", l)
		} else if doc != "" {
			fmt.Fprintf(b, "// %s\n", l)
		}
	}
}

// write adds a declaration unless it mentions what cannot be written.
func (g *generator) write(o types.Object, f func(b *bytes.Buffer)) {
	var b bytes.Buffer
	g.foreign = false
	imports := map[string]bool{}
	old := g.imports
	g.imports = imports
	f(&b)
	g.imports = old
	if g.foreign {
		return
	}
	for i := range imports {
		g.imports[i] = true
	}
	g.out.WriteString("\n")
	comment(&g.out, cmp.Or(g.entryDoc(g.declaredName(o)), g.docs.of(o)))
	g.out.Write(b.Bytes())
}

func (g *generator) object(o types.Object) {
	switch o := o.(type) {
	case *types.Const:
		g.write(o, func(b *bytes.Buffer) {
			fmt.Fprintf(b, "const %s %s = %s\n", o.Name(), g.typ(o.Type()), o.Val().ExactString())
		})
	case *types.Var:
		g.write(o, func(b *bytes.Buffer) { fmt.Fprintf(b, "var %s %s\n", o.Name(), g.typ(o.Type())) })
	case *types.Func:
		g.write(o, func(b *bytes.Buffer) { g.fn(b, o, "") })
	case *types.TypeName:
		g.typeDecl(o, o.Name())
	}
}

const body = "{ panic(declared) }\n"

const declared = `
// declared is what a call of a declaration without its code says.
const declared = "only declared here: run the program with ramaworkshop, or use ramaworkshop link"
`

func (g *generator) fn(b *bytes.Buffer, f *types.Func, recv string) {
	sig := f.Type().(*types.Signature)
	text := g.typ(types.NewSignatureType(nil, nil, nil, sig.Params(), sig.Results(), sig.Variadic()))
	name := f.Name()
	if sig.TypeParams().Len() > 0 {
		var params []string
		for p := range sig.TypeParams().TypeParams() {
			params = append(params, p.Obj().Name()+" "+g.typ(p.Constraint()))
		}
		name += "[" + strings.Join(params, ", ") + "]"
	}
	fmt.Fprintf(b, "func %s%s%s %s", recv, name, strings.TrimPrefix(text, "func"), body)
}

func (g *generator) typeDecl(o *types.TypeName, name string) {
	named, ok := types.Unalias(o.Type()).(*types.Named)
	if !ok {
		g.write(o, func(b *bytes.Buffer) { fmt.Fprintf(b, "type %s = %s\n", name, g.typ(o.Type())) })
		return
	}
	if o.IsAlias() && g.keep[named.Obj().Pkg().Path()] {
		g.write(o, func(b *bytes.Buffer) { fmt.Fprintf(b, "type %s = %s\n", name, g.typ(named)) })
		return
	}
	g.write(o, func(b *bytes.Buffer) {
		fmt.Fprintf(b, "type %s %s\n", name, g.underlying(name, named))
	})
	g.methods(name, named)
	g.markers(name, named)
}

// underlying writes the shape of a type: of a struct its exported fields, of an interface its
// exported methods, and a mark when it has others.
func (g *generator) underlying(name string, named *types.Named) string {
	var b bytes.Buffer
	t := named.Underlying()
	switch t := t.(type) {
	case *types.Struct:
		b.WriteString("struct {\n")
		hidden := false
		for i := range t.NumFields() {
			f := t.Field(i)
			if !f.Exported() {
				hidden = true
				continue
			}
			was := g.foreign
			g.foreign = false
			line := fmt.Sprintf("%s %s\n", f.Name(), g.typ(f.Type()))
			if g.foreign {
				hidden = true
			} else {
				if g.reference {
					comment(&b, cmp.Or(g.docs.ofField(named.Obj(), f.Name()), g.entryDoc(name+"."+f.Name())))
				}
				b.WriteString(line)
			}
			g.foreign = was
		}
		if hidden {
			b.WriteString("_ struct{}\n")
		}
		b.WriteString("}")
		return b.String()
	case *types.Interface:
		if t.NumMethods() == 0 {
			return "any"
		}
		b.WriteString("interface {\n")
		hidden := false
		for i := range t.NumMethods() {
			m := t.Method(i)
			if !m.Exported() {
				hidden = true
				continue
			}
			comment(&b, g.entryDoc(name+"."+m.Name()))
			fmt.Fprintf(&b, "%s%s\n", m.Name(), strings.TrimPrefix(g.typ(m.Type()), "func"))
		}
		if hidden {
			fmt.Fprintf(&b, "is%s()\n", name)
		}
		b.WriteString("}")
		return b.String()
	}
	return g.typ(t)
}

func (g *generator) methods(name string, named *types.Named) {
	for i := range named.NumMethods() {
		m := named.Method(i)
		if !m.Exported() {
			continue
		}
		recv := "(" + name + ") "
		if _, ptr := m.Type().(*types.Signature).Recv().Type().(*types.Pointer); ptr {
			recv = "(*" + name + ") "
		}
		g.write(m, func(b *bytes.Buffer) { g.fn(b, m, recv) })
	}
}

// markers adds the methods that make a type one of the package's closed interfaces.
func (g *generator) markers(name string, named *types.Named) {
	if _, isInterface := named.Underlying().(*types.Interface); isInterface {
		return
	}
	scope := g.pkg.Scope()
	for _, n := range scope.Names() {
		o, ok := scope.Lookup(n).(*types.TypeName)
		if !ok || !o.Exported() {
			continue
		}
		iface, ok := o.Type().Underlying().(*types.Interface)
		if !ok || !closed(iface) {
			continue
		}
		switch {
		case types.Implements(named, iface):
			fmt.Fprintf(&g.out, "\nfunc (%s) is%s() {}\n", name, n)
		case types.Implements(types.NewPointer(named), iface):
			fmt.Fprintf(&g.out, "\nfunc (*%s) is%s() {}\n", name, n)
		}
	}
}

func closed(t *types.Interface) bool {
	for i := range t.NumMethods() {
		if !t.Method(i).Exported() {
			return true
		}
	}
	return false
}

// typ writes a type as the generated package sees it.
func (g *generator) typ(t types.Type) string {
	t = g.local(t)
	return types.TypeString(t, func(p *types.Package) string {
		if p == g.pkg {
			return ""
		}
		std := !strings.Contains(strings.SplitN(p.Path(), "/", 2)[0], ".")
		if !g.keep[p.Path()] && !std {
			g.foreign = true
			return p.Name()
		}
		g.imports[p.Path()] = true
		return p.Name()
	})
}

// local replaces the types of other packages that have a name here.
func (g *generator) local(t types.Type) types.Type {
	switch t := t.(type) {
	case *types.Alias:
		if t.Obj().Pkg() == nil || t.Obj().Pkg() == g.pkg {
			return t
		}
		return g.local(types.Unalias(t))
	case *types.Named:
		if n := g.nameOf(t.Obj()); n != "" {
			return types.NewNamed(types.NewTypeName(0, g.pkg, n, nil), types.NewStruct(nil, nil), nil)
		}
	case *types.Pointer:
		return types.NewPointer(g.local(t.Elem()))
	case *types.Slice:
		return types.NewSlice(g.local(t.Elem()))
	case *types.Map:
		return types.NewMap(g.local(t.Key()), g.local(t.Elem()))
	case *types.Signature:
		return types.NewSignatureType(nil, nil, nil, g.tuple(t.Params()), g.tuple(t.Results()), t.Variadic())
	}
	return t
}

// nameOf is the name here of a type of another package, "" for none.
func (g *generator) nameOf(o *types.TypeName) string {
	n, ok := g.names[o]
	if ok || o.Pkg() == nil || g.keep[o.Pkg().Path()] || strings.HasPrefix(o.Pkg().Path(), g.module) {
		return n
	}
	for other := range g.names {
		if other.Pkg() == o.Pkg() {
			n = o.Pkg().Name() + o.Name()
			g.names[o], g.beside = n, append(g.beside, o)
			return n
		}
	}
	return ""
}

func (g *generator) tuple(t *types.Tuple) *types.Tuple {
	var vs []*types.Var
	for i := range t.Len() {
		v := t.At(i)
		vs = append(vs, types.NewVar(0, g.pkg, v.Name(), g.local(v.Type())))
	}
	return types.NewTuple(vs...)
}
