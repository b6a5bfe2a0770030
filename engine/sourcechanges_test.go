package engine_test

import (
	"fmt"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// TestRemovedSources checks which topologies and sources are reported as removed by an update. A source must be omitted
// if its topology or depot was removed too.
func TestRemovedSources(t *testing.T) {
	other := Module("Other", func(setup *Setup, _ *Topologies) { setup.DeclareDepot("*theirs", Random) })
	old := Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*d", Random)
		setup.DeclareDepot("*old", Random)
		setup.MirrorDepot("*m", "Other", "*theirs")
		topologies.Query("q", In("*v"), "*v", OriginPartition())
		a := topologies.Stream("a")
		a.DeclarePState("$$p", Long)
		a.Source("*d", "*v")
		a.SourceWith(SourceOptions{Depot: "*d", ID: "x"}, "*v")
		a.Source("*old", "*v")
		a.Source("*m", "*v")
		topologies.Microbatch("b").Source("*d", "%mb")
	})
	only := func(stream string) *ModuleDef {
		return Module("M", func(setup *Setup, topologies *Topologies) {
			setup.DeclareDepot("*d", Random)
			setup.MirrorDepot("*m", "Other", "*theirs")
			topologies.Stream(stream).Source("*d", "*v")
		})
	}
	p := newPlanner(t, other, old)
	defer p.Close()
	metadata, err := p.ModuleMetadata(t.Context(), "M")
	p.must(err)
	for want, updated := range map[string]*ModuleDef{
		"[]": old, "[{b  []} {a *d []} {a *m []}]": only("a"), "[{b  []} {a  [$$p]}]": only("b"),
	} {
		// A refused update has a result too.
		r, err := p.Check(p.built(updated), engine.Launch{Tasks: 4, After: metadata})
		if r == nil || fmt.Sprint(r.Gone) != want {
			t.Errorf("got %+v (%v), want the removed sources %s", r, err, want)
		}
	}
}
