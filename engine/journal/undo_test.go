package journal_test

import (
	"math/rand/v2"
	"reflect"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
)

// randomEntries generates random journal entries, using the kinds that change a Fold's state. The entries share a small
// set of tasks, records and keys, so that they interact.
func randomEntries(rng *rand.Rand, n int) []*journal.Entry {
	r := journal.NewRecorder(0, nil)
	launch := journal.Entry{Kind: journal.Launch, Module: "M", To: 3, Partition: 1, Vals: []any{"*d", "*e", "$$p", "$$q"}}
	r.Add(launch)
	kinds := []journal.Kind{
		journal.Append, journal.Append, journal.Event, journal.Event, journal.Event, journal.Write, journal.Write,
		journal.Hop, journal.Hop, journal.Hop, journal.Commit, journal.Discard, journal.Ack, journal.Fail, journal.Skip,
		journal.Phase, journal.Rewritten, journal.Rows, journal.Answer, journal.Fault,
	}
	next := map[[2]any]int64{}
	for i := range n {
		if rng.IntN(80) == 0 {
			relaunch := launch
			relaunch.Kind = []journal.Kind{journal.Launch, journal.Updated}[rng.IntN(2)]
			r.Add(relaunch)
			continue
		}
		e := journal.Entry{
			Kind: kinds[rng.IntN(len(kinds))], Module: "M", Task: rng.IntN(3), To: rng.IntN(3), Topology: []string{"s", "t"}[rng.IntN(2)],
			Object: []string{"*d", "*e"}[rng.IntN(2)], Offset: int64(rng.IntN(4)), New: int64(i), Cause: int64(rng.IntN(i + 1)),
			Removed: rng.IntN(4) == 0, Names: []string{"$$p", "$$q"}[:rng.IntN(3)],
		}
		switch e.Kind {
		case journal.Append:
			at := [2]any{e.Task, e.Object}
			e.Offset = next[at]
			next[at]++
		case journal.Write:
			e.Object, e.Path = []string{"$$p", "$$q"}[rng.IntN(2)], []any{int64(rng.IntN(4))}
		case journal.Rows:
			e.Object = []string{"parts 1: Sum", "parts 11", "join 2 by *k"}[rng.IntN(3)]
		case journal.Fault:
			e.Vals = []any{e.Cause}
		case journal.Hop:
			e.Why = []string{"HashPartition", "round 2 of the Batch, over parts 1 and join 2"}[rng.IntN(2)]
		case journal.Ack, journal.Fail:
			e.Text = []string{"", "why"}[rng.IntN(2)]
		}
		r.Add(e)
	}
	return r.Entries()
}

// TestBack moves a journal.Fold backward and forward at random. At each position, its state must equal that of a new
// Fold that has replayed the journal up to that position.
func TestBack(t *testing.T) {
	t.Parallel()
	for seed := range uint64(40) {
		rng := rand.New(rand.NewPCG(seed, 7))
		es := randomEntries(rng, 200)
		f := journal.NewFold()
		from := rng.IntN(10)
		for _, e := range es[:from] {
			f.Apply(e)
		}
		f.Remember()
		for range 60 {
			to := from + rng.IntN(len(es)-from+1)
			for f.N < to {
				f.Apply(es[f.N])
			}
			for f.N > to {
				if !f.Back() {
					t.Fatalf("seed %d: it does not go back from %d", seed, f.N)
				}
			}
			want := journal.At(es, to)
			for name, m := range f.Modules {
				if w := want.Modules[name]; w == nil || !reflect.DeepEqual(visibleState(m), visibleState(w)) {
					t.Fatalf("seed %d: at %d it is\n%+v, not\n%+v", seed, to, visibleState(m), visibleState(w))
				}
			}
			if f.Last != want.Last || len(f.Modules) != len(want.Modules) {
				t.Fatalf("seed %d: at %d the last is %v, not %v", seed, to, f.Last, want.Last)
			}
		}
		for f.Back() {
		}
		if f.N != from {
			t.Errorf("seed %d: it goes back to %d, not to %d", seed, f.N, from)
		}
	}
}

// visibleState collects a module's depots, PStates and pending work in a map, so that two states can be compared. Empty
// and absent collections give the same result.
func visibleState(m *journal.Module) map[string]any {
	out := map[string]any{"failing": append([]journal.Failing{}, m.Failing...), "batches": m.Batches, "rows": m.Rows}
	for task, hops := range m.Waiting {
		out["waiting "+string(rune('0'+task))] = append([]*journal.Entry{}, hops...)
	}
	for _, name := range m.Objects() {
		if d := m.Depots[name]; d != nil {
			for task, rs := range d.Records {
				if len(rs) > 0 {
					out[name+string(rune('0'+task))] = append([]journal.Record{}, rs...)
				}
			}
			continue
		}
		p := m.PStates[name]
		out[name] = [2]any{p.Tasks, p.Wrote}
		for task := range m.Tasks {
			out[name+" open "+string(rune('0'+task))] = p.Uncommitted(task)
		}
	}
	return out
}
