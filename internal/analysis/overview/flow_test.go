package overview_test

import (
	"reflect"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/internal/analysis/overview"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

func TestFlows(t *testing.T) {
	m := build(t, Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*keyed", HashBy("user"))
		setup.DeclareDepot("*derived", Disallow)
		setup.DeclareDepot("*any", Random)
		setup.DeclareDepot("*one", Random, Global)
		setup.DeclareDepot("*custom", PartitionBy(func(any, int) int { return 0 }))
		setup.DeclareTickDepot("*tick", 5*time.Second)
		s := topologies.Stream("s")
		s.DeclarePState("$$p", MapSchema(String, Long))
		s.Source("*keyed", "*r", write("$$p"), DepotAppend("*derived", "*r"))
		s.Source("*tick", "*now", write("$$p"))
		topologies.Query("q", In("*k"), "*v", HashPartition("*k"), LocalSelect("$$p", Key("*k")).Out("*v"), OriginPartition())
	}))
	want := [][]string{
		{"*keyed (by user), *tick (every 5s)", "stream s", "*derived, $$p", "query q"},
		{"*derived, *any (random), *one (global), *custom (by a function)"},
	}
	if got := overview.Flows(m); !reflect.DeepEqual(got, want) {
		t.Errorf("got  %q\nwant %q", got, want)
	}
}
