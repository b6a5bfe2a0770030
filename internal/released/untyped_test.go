package released

import (
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/released/testdata/second/tags"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// The data of v0.2.0 describes neither types nor functions, so nothing in an unchanged module may count as an edit.
func TestUnchangedModulesOnUntypedData(t *testing.T) {
	c := openTags(t)
	for _, m := range []*ModuleDef{tags.Untagged, tags.Drawings} {
		if err := c.Launch(t.Context(), m, Launch{Tasks: 1, RefuseWarnings: true}); err != nil {
			t.Fatal(err)
		}
	}
	launch(t, c, 1, tags.Pairs)
	checkSelect(t, c, "Untagged", "$$posts", L{tags.Post{}}, Key(tags.Middle))
	checkSelect(t, c, "Drawings", "$$posts", L{1500}, Key(tags.Middle, "shape", "side"))
	checkSelect(t, c, "Pairs", "$$posts", L{3000}, Key(tags.Middle), All, Key("twice"))
}

// An anonymous struct that the module evidently stores is compared with the stored keys.
func TestEditedAnonymousKeyOnUntypedData(t *testing.T) {
	pair := func(id int) struct{ ID, Double int } { return struct{ ID, Double int }{id, 2 * id} }
	edited := Module("Pairs", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*ids", Random)
		s := topologies.Stream("s")
		s.DeclarePState("$$posts", MapSchema(Long, Object))
		s.Source("*ids", "*id", LocalTransform("$$posts", Key("*id"), NoneElem, TermVal(Call(pair, "*id"))))
	})
	err := openTags(t).Launch(t.Context(), edited, Launch{Tasks: 1})
	if err == nil || !strings.Contains(err.Error(), "was struct{id, twice} but is now struct{id, double}") {
		t.Errorf("got %v, want a refusal", err)
	}
}
