package lint

import (
	"fmt"
	"go/types"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"golang.org/x/tools/go/packages"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// findLibraryGeneric searches for a third-party generic type that is reachable from t. It returns the chain of fields
// and methods that leads to that type, or nil if there is none.
func findLibraryGeneric(t types.Type, visited map[types.Type]bool) []string {
	if t = types.Unalias(t); visited[t] {
		return nil
	}
	visited[t] = true
	var members []types.Object
	switch t := t.(type) {
	case *types.Named:
		if t.TypeArgs().Len() > 0 {
			path := t.Obj().Pkg().Path()
			if strings.Contains(path, ".") && !strings.HasPrefix(path, module) {
				return []string{t.String()}
			}
		}
		for m := range t.Methods() {
			members = append(members, m)
		}
		if chain := findLibraryGeneric(t.Underlying(), visited); chain != nil {
			return chain
		}
	case *types.Struct:
		for f := range t.Fields() {
			members = append(members, f)
		}
	case *types.Interface:
		for m := range t.Methods() {
			members = append(members, m)
		}
	case *types.Signature:
		for _, tuple := range []*types.Tuple{t.Params(), t.Results()} {
			for v := range tuple.Variables() {
				members = append(members, v)
			}
		}
	case interface{ Elem() types.Type }:
		return findLibraryGeneric(t.Elem(), visited)
	}
	for _, m := range members {
		if chain := findLibraryGeneric(m.Type(), visited); chain != nil {
			return append([]string{m.Name()}, chain...)
		}
	}
	return nil
}

// TestGenericsStayHidden checks that three widely imported packages expose no third-party generic types. Such a type
// slows down the build, because every importing package compiles the type's methods again.
func TestGenericsStayHidden(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	// Pebble does expose generic types, so it proves that the check can fail.
	const control = "github.com/cockroachdb/pebble/v2"
	pkgs, err := packages.Load(&packages.Config{Mode: packages.LoadTypes | packages.NeedDeps},
		module+"storage", module+"engine/value", module+"engine/pstate", control)
	if err != nil || packages.PrintErrors(pkgs) > 0 {
		t.Fatal("cannot load the packages:", err)
	}
	for _, p := range pkgs {
		var found string
		visited := map[types.Type]bool{}
		for _, name := range p.Types.Scope().Names() {
			if o := p.Types.Scope().Lookup(name); o.Exported() {
				if chain := findLibraryGeneric(o.Type(), visited); chain != nil {
					found += fmt.Sprintf("\n%s → %s", name, strings.Join(chain, " → "))
				}
			}
		}
		switch {
		case p.PkgPath == control && found == "":
			t.Errorf("the check found no generic type in %s", control)
		case p.PkgPath != control && found != "":
			t.Errorf("%s exposes a library's generic types, which slows down the build; use a field of type any, or a "+
				"function instead of a method, as storage/opaque.go does:%s", p.PkgPath, found)
		}
	}
}

// TestPebbleIsCompiledOnce finds what TestGenericsStayHidden cannot: the body of an inlinable function exposes the
// types that it uses.
func TestPebbleIsCompiledOnce(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	pebbleCode := regexp.MustCompile(`(?m) T github\.com/cockroachdb/.*$`)
	// Package storage imports Pebble, so it proves that the check can fail.
	for name, want := range map[string]bool{"storage": true, "engine/depot": false, "engine/pstate": false} {
		archive := filepath.Join(t.TempDir(), "package.a")
		out, err := exec.CommandContext(t.Context(), "go", "build", "-o", archive, module+name).CombinedOutput()
		if err != nil {
			t.Fatalf("cannot compile %s: %v\n%s", name, err, out)
		}
		symbols, err := exec.CommandContext(t.Context(), "go", "tool", "nm", archive).Output()
		if err != nil {
			t.Fatalf("cannot list the symbols of %s: %v", name, err)
		}
		switch found := pebbleCode.FindAllString(string(symbols), -1); {
		case want && found == nil:
			t.Errorf("the check found no function of Pebble in %s", name)
		case !want && found != nil:
			t.Errorf("%s compiles %d functions of Pebble again, such as%s; add //go:noinline to the functions of storage "+
				"that use Pebble's types", name, len(found), found[0])
		}
	}
}
