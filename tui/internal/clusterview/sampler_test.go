package clusterview

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/clustertest"
	"github.com/ramaworkshop/ramaworkshop/internal/live/clustercmd"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
	"github.com/ramaworkshop/ramaworkshop/rama"
)

// TestSampler checks that each PState partition is shown under its task. When a worker dies, its partitions must
// keep their last known data, and the other partitions must still be refreshed.
func TestSampler(t *testing.T) {
	m, err := ramabridge.Module(rama.Module("Numbers", func(setup *rama.Setup, topologies *rama.Topologies) {
		setup.DeclareDepot("*in", rama.PartitionBy(func(v any, n int) int { return int(v.(int64)) % n }))
		setup.DeclareDepot("*large", rama.PartitionBy(func(any, int) int { return 0 }))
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
	state := &meta.State{}
	l := &Sampler{c: c.Router, readProgram: c.Program, readState: func(context.Context) (*meta.State, error) { return state, nil }}
	t.Cleanup(l.inFlight.Wait) // the pending requests finish once c is closed
	if s, _ := l.Sample(t.Context()); s.Err != clustercmd.ErrNoModule {
		t.Errorf("without a module, the sample is %+v", s)
	}
	state.Modules = map[string]*meta.Module{"Numbers": {Name: "Numbers", Instances: []*meta.Instance{{Tasks: 4}}}}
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
	want := func(when string, want ...string) {
		t.Helper()
		var got []string
		for end := time.Now().Add(time.Minute); !slices.Equal(got, want); {
			s, err := l.Sample(t.Context())
			if err != nil || time.Now().After(end) {
				t.Fatalf("%s: got %q, %v; want %q", when, got, err, want)
			}
			got = make([]string, len(s.Tasks))
			for n, sampled := range s.Tasks {
				for _, e := range sampled.Partitions["$$squares"].Entries {
					got[n] += fmt.Sprint(e.Path[0], " ")
				}
				if sampled.Silent > 0 {
					got[n] += "silent"
				}
			}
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
	want("with all workers", "0 4 ", "1 5 ", "2 6 ", "3 7 ")

	for n := range int64(60) {
		add(8 + 4*n)
	}
	for range 6 { // more than a page
		p, err := c.Append("Numbers", "*large", strings.Repeat("x", 200_000), task.FullAck)
		if err == nil {
			_, err = p.Wait(t.Context())
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	all := taskReader{c.Router, l.program.last, 0}.read(t.Context()).Partitions
	in, squares, large := all["*in"], all["$$squares"], all["*large"]
	got := fmt.Sprintf("%d %d+%d %d %v %d %d", len(all), in.Older, len(in.Records), len(squares.Entries), squares.More,
		large.newestOffset(), int(large.Older)+len(large.Records))
	if want := "3 57+5 50 true 5 6"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
