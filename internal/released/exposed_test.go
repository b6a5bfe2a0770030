package released

import (
	"go/types"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// TestNoFurtherInternalTypes checks that no new part of the public API has a type from the module's other packages,
// because a release would freeze that type. testdata/exposed.txt lists the released cases, and must not grow.
func TestNoFurtherInternalTypes(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	x := exposure{map[*types.Package]bool{}, map[types.Type]bool{}, map[string]bool{}}
	for _, p := range publicPackages(t) {
		x.public[p.Types] = true
	}
	for p := range x.public {
		for _, name := range p.Scope().Names() {
			x.member(p.Name(), p.Scope().Lookup(name))
		}
	}
	for line := range strings.Lines(readText(t, "testdata/exposed.txt")) {
		use := strings.TrimSpace(line)
		if !x.uses[use] {
			t.Errorf("testdata/exposed.txt has an obsolete line: %s", use)
		}
		delete(x.uses, use)
	}
	for _, use := range slices.Sorted(maps.Keys(x.uses)) {
		t.Errorf("%s: declare the type in a public package instead", use)
	}
}

// exposure finds the internal types that a program can reach through exported names, fields and methods.
type exposure struct {
	public  map[*types.Package]bool
	visited map[types.Type]bool
	uses    map[string]bool
}

func (x exposure) member(owner string, o types.Object) {
	t := o.Type()
	if _, isType := o.(*types.TypeName); isType {
		t = types.Unalias(t)
	}
	if field, ok := o.(*types.Var); o.Exported() || ok && field.Embedded() {
		x.walk(owner+"."+o.Name(), t)
	}
}

func (x exposure) walk(user string, t types.Type) {
	switch t := t.(type) {
	case *types.Alias:
		if !x.public[t.Obj().Pkg()] || !t.Obj().Exported() { // a public alias counts once, where it is declared
			x.walk(user, t.Rhs())
		}
	case *types.Named:
		x.named(user, t)
	case *types.Struct:
		for field := range t.Fields() {
			x.member(user, field)
		}
	case *types.Interface:
		for method := range t.Methods() {
			x.member(user, method)
		}
	case *types.Signature:
		for _, v := range slices.AppendSeq(slices.Collect(t.Params().Variables()), t.Results().Variables()) {
			x.walk(user, v.Type())
		}
	case *types.Map:
		x.walk(user, t.Key())
		x.walk(user, t.Elem())
	case interface{ Elem() types.Type }:
		x.walk(user, t.Elem())
	}
}

func (x exposure) named(user string, t *types.Named) {
	for arg := range t.TypeArgs().Types() {
		x.walk(user, arg)
	}
	pkg := t.Obj().Pkg()
	if pkg == nil || !strings.HasPrefix(pkg.Path(), module) {
		return
	}
	name := pkg.Name() + "." + t.Obj().Name()
	if !x.public[pkg] && user != name && !strings.HasPrefix(user, name+".") {
		x.uses[user+" exposes "+name] = true
	}
	if x.visited[t] {
		return
	}
	x.visited[t] = true
	x.walk(name, t.Underlying())
	for method := range t.Methods() {
		x.member(name, method)
	}
}
