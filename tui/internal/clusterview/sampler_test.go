package clusterview

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/browse"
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
		s.Source("*tick", "*t")
		s.Source("*large", "*text")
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
	l.readHealth = func(context.Context, *meta.Module) status.Health { return status.Health{} }
	t.Cleanup(l.inFlight.Wait) // the pending requests finish once c is closed
	if s, _ := l.Sample(t.Context(), Lanes{Width: 78, Height: 16}); s.Err != clustercmd.ErrNoModule {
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
			s, err := l.Sample(t.Context(), Lanes{Width: 78, Height: 16})
			if err != nil || time.Now().After(end) {
				t.Fatalf("%s: got %q, %v; want %q", when, got, err, want)
			}
			got = make([]string, len(s.Tasks))
			for n, sampled := range s.Tasks {
				for _, e := range sampled.Partitions["$$squares"].Elements {
					got[n] += fmt.Sprint(e.Key, " ")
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
	s, err := l.Sample(t.Context(), Lanes{})
	if got := s.Tasks[0].Partitions["*large"].Size; err != nil || got != 0 {
		t.Fatalf("hidden lanes have read %d records: %v", got, err)
	}
	all := Lanes{Width: 78, Height: 16}.read(t.Context(), s.Reader, 0, 4, func() {}).Partitions
	in, squares, large := all["*in"], all["$$squares"], all["*large"]
	got := fmt.Sprint(len(all), in.Size, len(in.Elements), len(squares.Elements), squares.MoreAfter, large.Elements[4].Key)
	if want := "3 62 5 8 true 5"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}

	// A worker returns the large records in several pages.
	b := browse.Browser{Height: 9, Place: browse.Place{Object: "$$squares", Keys: []any{strings.Repeat("x", 200_000)}}}
	for browse.FindRecords(t.Context(), s.Reader, &b); b.ScanState() == browse.Scanning; {
		browse.Continue(t.Context(), s.Reader, &b)
	}
	got, gaps := b.Scan.Progress()
	for _, row := range b.Rows {
		got += fmt.Sprint(" ", row.Key)
	}
	if want := "searched back to the start: 74 records in *large, *in 5 4 3 2 1 0"; got != want {
		t.Errorf("got %s %q, want %s", got, gaps, want)
	}
}

// TestLanesSkipHiddenPStates checks that a lane reads no PState after the one that fills it.
func TestLanesSkipHiddenPStates(t *testing.T) {
	m := journal.At([]*journal.Entry{{Module: "M", To: 8, Vals: []any{"$$a", "$$b", "$$c"}}}, 1).Modules["M"]
	for size, want := range map[int64]string{2: "2 2 2 ", 4: "4 4 0+ ", 6: "6 2+ unread ", 900: "8+ unread unread "} {
		entries, got := value.EmptyMap, ""
		for i := range size {
			entries = entries.Set(i, i)
		}
		for _, p := range m.PStates {
			p.Tasks[0] = entries
		}
		s := Lanes{Width: 78, Height: 16}.read(t.Context(), browse.OfJournal(m), 0, 8, func() {})
		for _, name := range m.Objects() {
			switch p := s.Partitions[name]; {
			case !p.Exists:
				got += "unread "
			case p.MoreAfter:
				got += fmt.Sprint(len(p.Elements), "+ ")
			default:
				got += fmt.Sprint(len(p.Elements), " ")
			}
		}
		if got != want {
			t.Errorf("with %d entries each: got %q, want %q", size, got, want)
		}
	}
}

// A task with slow records needs seconds for the requests of one sample, but it is never silent for a second.
func TestSlowTaskIsNotSilent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := rama.NewCluster()
		defer c.Close()
		err := c.Launch(t.Context(), rama.Module("Slow", func(setup *rama.Setup, topologies *rama.Topologies) {
			setup.DeclareDepot("*in", rama.Random)
			s := topologies.Stream("s")
			for i := range 8 {
				s.DeclarePState(fmt.Sprint("$$p", i), rama.MapSchema(rama.Long, rama.Long))
			}
			s.Source("*in", "*n", rama.Call(func() { time.Sleep(200 * time.Millisecond) }))
		}), rama.Launch{Tasks: 1})
		if err != nil {
			t.Fatal(err)
		}
		for n := range 100 {
			c.Depot("Slow", "*in").AppendAsync(t.Context(), n)
		}
		host := ramabridge.Client(c).(*engine.Cluster)
		part, err := host.Part("Slow")
		if err != nil {
			t.Fatal(err)
		}
		state := &meta.State{Modules: map[string]*meta.Module{"Slow": {Name: "Slow", Instances: []*meta.Instance{{Tasks: 1}}}}}
		l := &Sampler{
			c:           host.Router,
			readProgram: func(string) (*task.Program, error) { return part.Program, nil },
			readState:   func(context.Context) (*meta.State, error) { return state, nil },
			readHealth:  func(context.Context, *meta.Module) status.Health { return status.Health{} },
		}
		defer l.inFlight.Wait()
		incomplete := 0
		for range 20 {
			s, err := l.Sample(t.Context(), Lanes{Width: 120, Height: 36})
			if err != nil || s.Tasks[0].Silent >= time.Second {
				t.Fatalf("the sample is %+v: %v", s.Tasks, err)
			}
			if l.tasks[0].pending != nil && time.Since(l.tasks[0].began) >= time.Second {
				incomplete++
			}
		}
		if incomplete == 0 {
			t.Error("no sample took a second, so the test proves nothing")
		}
	})
}
