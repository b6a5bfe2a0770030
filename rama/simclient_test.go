package rama_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/internal/simtest"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// TestQueriesIgnoreDuplicates checks that duplicated messages do not change a query's result. It duplicates every hop,
// including hops from a task to itself. It also duplicates the completion reports and batch rows that are sent between
// threads.
func TestQueriesIgnoreDuplicates(t *testing.T) {
	var everyHop []sched.Fault
	for hop := range 500 {
		everyHop = append(everyHop, sched.Fault{Kind: sched.Double, Task: sched.AnyTask, N: hop + 1})
	}
	for i, launch := range []Launch{{Tasks: 1}, {Tasks: 4, Threads: 2}, {Tasks: 4, Threads: 4}} {
		ctx := t.Context()
		c, sim := simulatedOn(t, uint64(i+1))
		if err := c.Launch(ctx, queryModule(), launch); err != nil {
			t.Fatal(err)
		}
		for _, w := range strings.Fields("a b a ab b a ba c") {
			append1(t, c, w)
		}
		sim.Faults.Duplicate, sim.Plan = 1, sched.NewPlan(1, everyHop)
		for _, q := range []struct {
			name string
			args []any
			want any
		}{
			{"one", []any{"a"}, 3},
			{"sum", []any{L{"a", "b", "ab", "none"}}, 6},
			{"top", []any{2}, L{L{"a", 3}, L{"b", 2}}},
			{"letters", nil, M{"a": 4, "b": 3, "c": 1}},
			{"fib", []any{6}, 8},
			{"marked", []any{10}, 10},
		} {
			if got, err := c.Query("M", q.name).Invoke(ctx, q.args...); err != nil || !Equal(got, q.want) {
				t.Errorf("%+v: %s%v: got %v, %v, want %v", launch, q.name, q.args, got, err, q.want)
			}
		}
		if launch.Tasks > 1 && len(sim.Plan.Happened()) == 0 {
			t.Errorf("%+v: no hop was duplicated", launch)
		}
	}
}

// TestSimInterruptedQueriesAreTyped checks that a query interrupted by a fault returns ErrUnanswered or ErrTimeout. The
// fault may hit any of the query's tasks, or a nested query.
func TestSimInterruptedQueriesAreTyped(t *testing.T) {
	simulated(t, func(t *testing.T, _ int64, c *Cluster, _ *sched.Sim) {
		if err := c.Launch(t.Context(), queryModule(), Launch{Tasks: 4, Threads: 4}); err != nil {
			t.Fatal(err)
		}
		for range 5 {
			_, nested := c.Query("M", "fib").Invoke(t.Context(), 4)
			_, everyTask := c.Query("M", "letters").Invoke(t.Context())
			for _, err := range []error{nested, everyTask} {
				if err != nil && !errors.Is(err, ErrUnanswered) && !errors.Is(err, ErrTimeout) {
					t.Errorf("%q is neither ErrUnanswered nor ErrTimeout", err)
				}
			}
		}
	})
}

// TestProxyResyncsAfterCrash checks that a task's proxies resynchronize after a crash. It covers a crash after each
// write, including the last, and a crash after a module update.
func TestProxyResyncsAfterCrash(t *testing.T) {
	for write := 1; write <= 3; write++ {
		ctx := t.Context()
		c := NewCluster(Seed(1), Faults(fmt.Sprint("stop task 0 after write ", write)))
		if err := c.Launch(ctx, edits(), Launch{Tasks: 1}); err != nil {
			t.Fatal(err)
		}
		s := &seen{}
		p, closed := follow(t, c, s, Key("a")), follow(t, c, &seen{}, Key("a"))
		want := []string{"resync = nil"}
		if write == 2 {
			if err := c.Update(ctx, edits()); err != nil {
				t.Fatal(err)
			}
			want = append(want, "resync = nil")
		}
		closed.Close()
		for v := 1; v <= 3; v++ {
			_, err := c.Depot("M", "*in").Append(ctx, M{"k": "a", "v": v})
			if errors.Is(err, ErrUnanswered) != (v == write) || !Equal(p.Get(), v) || !p.Active() {
				t.Errorf("crash after write %d, append %d: error %v, value %v, active %v", write, v, err, p.Get(), p.Active())
			}
			if v == write {
				want = append(want, fmt.Sprint("resync = ", v))
			} else {
				want = append(want, fmt.Sprint("value = ", v))
			}
		}
		if got := s.wait(t, len(want)); fmt.Sprint(got[:len(want)]) != fmt.Sprint(want) {
			t.Errorf("crash after write %d: the diffs are %q, want %q", write, got, want)
		}
		if err := c.Close(); err != nil || p.Active() {
			t.Errorf("after Close: error %v, active %v", err, p.Active())
		}
	}
}

// TestSimProxies checks that a proxy on a microbatch topology's PState converges to the PState's value, despite crashes
// and lost messages.
func TestSimProxies(t *testing.T) {
	simulated(t, func(t *testing.T, _ int64, c *Cluster, sim *sched.Sim) {
		ctx := t.Context()
		if err := c.Launch(ctx, countWords(), Launch{Tasks: 4, Threads: 2}); err != nil {
			t.Fatal(err)
		}
		counts := c.PState("M", "$$counts")
		p, err := counts.Proxy(ctx, Path(Key("w")), nil)
		if err != nil {
			t.Fatal(err)
		}
		defer p.Close()
		for range 8 {
			if _, err := c.Depot("M", "*in").Append(ctx, "w"); err != nil && !simtest.Unsure(err) {
				t.Fatal(err)
			}
			sim.Advance(300)
		}
		sim.Calm()
		sim.Advance(180_000)
		if want, err := counts.SelectOne(ctx, Key("w")); err != nil || !Equal(p.Get(), want) || !p.Active() {
			t.Errorf("the proxy has %v (active: %v), want %v (error: %v)", p.Get(), p.Active(), want, err)
		}
	})
}

// TestClientErrorsAreTyped checks that Proxy and SelectOne return the same sentinel errors, such as ErrNotOne, on every
// kind of cluster.
func TestClientErrorsAreTyped(t *testing.T) {
	t.Parallel()
	clusters(t, func(t *testing.T, c *Cluster) {
		ctx := t.Context()
		if err := c.Launch(ctx, edits(), Launch{Tasks: 2, Threads: 2}); err != nil {
			t.Fatal(err)
		}
		append1(t, c, M{"k": "a", "v": L{1, 2}})
		for _, test := range []struct {
			module, pstate string
			path           []Nav
			want           error
		}{
			{"M", "$$p", Path(Key("a"), All), ErrNotOne},
			{"M", "$$p", Path(Key("none"), All), ErrNotOne},
			{"M", "$$p", Path(MapVals), ErrUnroutable},
			{"M", "$$hidden", Path(Key("a")), ErrPrivate},
			{"M", "$$missing", Path(Key("a")), ErrObjectNotFound},
			{"Missing", "$$p", Path(Key("a")), ErrModuleNotFound},
		} {
			p := c.PState(test.module, test.pstate)
			_, proxyErr := p.Proxy(ctx, test.path, nil)
			_, selectErr := p.SelectOne(ctx, test.path...)
			if !errors.Is(proxyErr, test.want) || !errors.Is(selectErr, test.want) {
				t.Errorf("Proxy returned %v and SelectOne %v, want %q", proxyErr, selectErr, test.want)
			}
		}
	})
}
