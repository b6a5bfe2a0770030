package released

import (
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/released/testdata/second/tags"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// The data of v0.2.0 describes neither types nor functions, so an unchanged module's functions must not count as new.
func TestUnchangedModulesOnUntypedData(t *testing.T) {
	c := openTags(t)
	for _, m := range []*ModuleDef{tags.Untagged, tags.Drawings} {
		if err := c.Launch(t.Context(), m, Launch{Tasks: 1, RefuseWarnings: true}); err != nil {
			t.Fatal(err)
		}
	}
	// A hidden struct cannot be told from an edited one until the module declares it.
	err := c.Launch(t.Context(), tags.Pairs(nothingMore), Launch{Tasks: 1})
	if err == nil || !strings.Contains(err.Error(), "add it to setup.DeclareTypes") {
		t.Fatalf("got %v, want a refusal that names DeclareTypes", err)
	}
	launch(t, c, 1, tags.Pairs(func(setup *Setup) { setup.DeclareTypes(struct{ ID, Twice int }{}) }))
	checkSelect(t, c, "Untagged", "$$posts", L{tags.Post{}}, Key(tags.Middle))
	checkSelect(t, c, "Drawings", "$$posts", L{1500}, Key(tags.Middle, "shape", "side"))
	checkSelect(t, c, "Pairs", "$$posts", L{3000}, Key(tags.Middle), All, Key("twice"))
}

// An edited key is refused even if it appears only as a parameter.
func TestEditedAnonymousKeyOnUntypedData(t *testing.T) {
	type pair = struct{ ID, Double int }
	for name, key := range map[string]any{
		"result":    func(id int) pair { return pair{id, 2 * id} },
		"parameter": func(p pair) any { return p },
	} {
		edited := Module("Pairs", func(setup *Setup, topologies *Topologies) {
			setup.DeclareDepot("*ids", Random)
			s := topologies.Stream("s")
			s.DeclarePState("$$posts", MapSchema(Long, Object))
			s.Source("*ids", "*id", LocalTransform("$$posts", Key("*id"), NoneElem, TermVal(Call(key, "*id"))))
		})
		err := openTags(t).Launch(t.Context(), edited, Launch{Tasks: 1})
		if err == nil || !strings.Contains(err.Error(), "was struct{id, twice} but is now struct{id, double}") {
			t.Errorf("%s: got %v, want a refusal", name, err)
		}
	}
}
