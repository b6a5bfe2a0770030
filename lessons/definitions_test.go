package lessons_test

import (
	"cmp"
	"regexp"
	"slices"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/op"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/lessons"
)

// nameIn returns the last group of pattern in an equivalent, or "".
func nameIn(pattern, equivalent string) string {
	if m := regexp.MustCompile(pattern).FindStringSubmatch(equivalent); m != nil {
		return m[len(m)-1]
	}
	return ""
}

func TestNavigatorEntriesMatchDefinitions(t *testing.T) {
	const name = "^`\\(?([^ (`]+)"
	for _, def := range path.Defs() {
		e := cmp.Or(lessons.EntryOf("helpers."+def.Name), lessons.EntryOf(def.Name))
		switch {
		case def.Name == "Self", def.Name == "CustomNav": // these entries describe a statement and a type
		case e == nil:
			t.Errorf("the navigator %s has no entry in lessons/reference", def.Name)
		case nameIn(name, e.Clojure) != def.Clojure || nameIn(name, e.Java) != def.Java:
			t.Errorf("the entry of %s has %s and %s, but engine/path/table.go has %q and %q",
				e.Name, e.Clojure, e.Java, def.Clojure, def.Java)
		}
	}
}

func TestOperationEntriesMatchDefinitions(t *testing.T) {
	for _, name := range op.Names() {
		e := lessons.EntryOf("ops." + name)
		if e == nil {
			t.Fatalf("ops.%s has no entry in lessons/reference", name)
		}
		var want []string
		for _, equivalent := range []string{e.Clojure, e.Java} {
			if function := nameIn("^`(ops/|Ops\\.)?([^ `]+)`", equivalent); function != "" {
				want = append(want, function)
			}
		}
		if got := op.RamaNames(name); !slices.Equal(got, want) {
			t.Errorf("the entry of %s has %q, but engine/op/names.go has %q", e.Name, want, got)
		}
	}
}
