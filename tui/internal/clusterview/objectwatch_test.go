package clusterview

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/clustertest"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
	"github.com/ramaworkshop/ramaworkshop/rama"
)

// TestLookAtPStates checks that each PState partition is shown under its task. When a worker dies, its partitions must
// keep their last known data, and the other partitions must still be refreshed.
func TestLookAtPStates(t *testing.T) {
	m, err := ramabridge.Module(rama.Module("Numbers", func(setup *rama.Setup, topologies *rama.Topologies) {
		setup.DeclareDepot("*in", rama.PartitionBy(func(v any, n int) int { return int(v.(int64)) % n }))
		setup.DeclareTickDepot("*tick", time.Hour)
		s := topologies.Stream("s")
		s.DeclarePState("$$squares", rama.MapSchema(rama.Long, rama.Long))
		s.DeclarePState("$$secret", rama.Long, rama.Private)
		s.Source("*in", "*n", rama.LocalTransform("$$squares", rama.Key("*n"), rama.TermVal("*n")))
	}))
	if err != nil {
		t.Fatal(err)
	}
	c, err := clustertest.New(t.TempDir(), 2, func(string) {})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	l := &objectSampler{}
	begin := func(n int) {
		l = &objectSampler{c: c, n: n}
		t.Cleanup(l.inFlight.Wait) // the pending requests finish once c is closed
	}
	begin(0)
	sample := func() Object {
		t.Helper()
		o, err := l.sample(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		return o
	}
	if o := sample(); o.Err != errNoObject {
		t.Errorf("without a module it sees %+v", o)
	}
	if err := c.Launch(t.Context(), m, engine.Launch{Tasks: 4, Threads: 2}); err != nil {
		t.Fatal(err)
	}
	add := func(n int64) {
		t.Helper()
		err := error(task.ErrCrashed)
		// Retry after a worker crash, because the record may not have been stored.
		for errors.Is(err, task.ErrCrashed) {
			var p engine.Pending
			if p, err = c.Append("Numbers", "*in", n, task.FullAck); err == nil {
				_, err = p.Wait(t.Context())
			}
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	for n := range int64(6) {
		add(n)
	}
	if o := sample(); o.Name != "*in" || o.Of != 3 || len(o.Partitions) != 4 ||
		!slices.Equal(o.Partitions[1].Records, []any{int64(1), int64(5)}) {
		t.Errorf("first it sees %+v", o)
	}
	begin(1)
	contents := func(o Object) (out []string) {
		for _, p := range o.Partitions {
			s := ""
			for _, e := range p.Elems {
				s += fmt.Sprint(e.Key, " ")
			}
			if p.Silent {
				s += "silent"
			}
			out = append(out, s)
		}
		return out
	}
	want := func(when string, want ...string) {
		t.Helper()
		if o := sample(); o.Name != "$$squares" || o.Schema != "MapSchema(Long, Long)" ||
			!slices.Equal(contents(o), want) {
			t.Errorf("%s: %s %s holds %q, want %q", when, o.Name, o.Schema, contents(o), want)
		}
	}
	want("at first", "0 4 ", "1 5 ", "2 ", "3 ")
	if err := c.Kill("Numbers", 1); err != nil {
		t.Fatal(err)
	}
	add(6)
	want("without a worker", "0 4 ", "1 5 silent", "2 6 ", "3 silent")
	if err := c.Revive(t.Context(), "Numbers", 1); err != nil {
		t.Fatal(err)
	}
	add(7)
	for deadline := 0; deadline < 20 && sample().Partitions[1].Silent; deadline++ {
	}
	want("with all workers", "0 4 ", "1 5 ", "2 6 ", "3 7 ")
	begin(2)
	if o := sample(); o.Name != "$$secret" || o.Err == nil {
		t.Errorf("a private PState is seen as %+v", o)
	}
}
