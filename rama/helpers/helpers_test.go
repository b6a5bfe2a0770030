package helpers_test

import (
	"errors"
	"fmt"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/internal/simtest"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/helpers"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

const (
	stream     = "stream"
	microbatch = "microbatch"
	tasks      = 4
)

// module returns a module with a depot *in and a topology of the given kind. The topology binds each record to *record.
// The define callback returns the statements that process the record.
func module(kind string, define func(*Setup, Topology) Stmt) *ModuleDef {
	return Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*in", Random)
		if kind == stream {
			s := topologies.Stream("t")
			s.Source("*in", "*record", define(setup, s))
			return
		}
		mb := topologies.Microbatch("t")
		mb.Source("*in", "%mb", Invoke("%mb").Out("*record"), define(setup, mb))
	})
}

// A harness runs a module for a test. It retries any call that an injected fault interrupts.
type harness struct {
	*testing.T
	c *Cluster
}

func launch(t *testing.T, m *ModuleDef, l Launch) harness {
	t.Helper()
	h := harness{t, NewCluster()}
	t.Cleanup(func() { h.c.Close() })
	h.must(func() error {
		if err := h.c.Launch(t.Context(), m, l); !errors.Is(err, ErrModuleExists) {
			return err
		}
		return nil
	})
	return h
}

// launchWithSimTime launches a module on one task, with a simulated clock that the test controls.
func launchWithSimTime(t *testing.T, m *ModuleDef) (harness, *SimTime) {
	t.Helper()
	clock := StartSimTime()
	t.Cleanup(func() { clock.Close() })
	return launch(t, m, Launch{Tasks: 1}), clock
}

func (h harness) must(f func() error) {
	h.Helper()
	err := f()
	for simtest.Unsure(err) {
		err = f()
	}
	if err != nil {
		h.Fatal(err)
	}
}

func (h harness) append(records ...any) {
	h.Helper()
	for _, r := range records {
		h.must(func() error {
			_, err := h.c.Depot("M", "*in").Append(h.Context(), r, AppendAck)
			return err
		})
	}
}

// read runs a select on the PState partition that holds the given key, and stores the result in dst.
func (h harness) read(dst any, pstate string, key any, path ...Nav) {
	h.Helper()
	h.must(func() error { return h.c.PState("M", pstate).PKey(key).SelectInto(h.Context(), dst, path...) })
}

func (h harness) expect(want any, pstate string, key any, path ...Nav) {
	h.Helper()
	var got any
	if h.read(&got, pstate, key, path...); !Equal(got, want) {
		h.Fatalf("%s %v is %v, want %v", pstate, path, Value(got), Value(want))
	}
}

// declareLog declares the PState $$log. Each task records its operations there, so that a test can replay them on a
// reference model. A log entry is committed atomically with the operation's writes, so the log is accurate even after
// retries.
func declareLog(t Topology) {
	t.DeclarePState("$$log", FixedKeys{"entries": ListSchema(Object).Subindexed()})
}

func log(v any) Stmt { return LocalTransform("$$log", Key("entries"), AfterElem, TermVal(v)) }

var logEntries = Path(Key("entries"), Subselect(All))

// runWithFaults runs a test with injected faults for both kinds of topology, with and without replicas.
func runWithFaults(t *testing.T, test func(t *testing.T, kind string, l Launch, seed int64, sim *sched.Sim)) {
	for _, kind := range []string{stream, microbatch} {
		t.Run(kind, func(t *testing.T) {
			for seed, last := simtest.Seeds(suite.Size[int64](6, 80)); seed <= last && !t.Failed(); seed++ {
				simtest.One(t, seed, func(t *testing.T, seed int64, sim *sched.Sim) {
					test(t, kind, Launch{Tasks: tasks, Threads: 2}, seed, sim)
				})
			}
		})
		t.Run(kind+" replicated", func(t *testing.T) {
			suite.OnlyLong(t)
			for seed, last := simtest.Seeds(12); seed <= last && !t.Failed(); seed++ {
				simtest.One(t, seed, func(t *testing.T, seed int64, sim *sched.Sim) {
					sim.Faults = simtest.ReplicaFaults(seed)
					test(t, kind, Launch{Tasks: tasks, Threads: 2, Workers: 2, ReplicationFactor: 3}, seed, sim)
				})
			}
		})
	}
}

// settle ends the faults, and lets enough time pass for every timeout and retry.
func settle(sim *sched.Sim) {
	sim.Calm()
	sim.Advance((4 * time.Minute).Milliseconds())
}

// line returns its caller's position as a message prefix, such as "helpers_test.go:12: ".
func line() string {
	_, _, n, _ := runtime.Caller(1)
	return fmt.Sprintf("helpers_test.go:%d: ", n)
}

func TestErrorsReferToTheCaller(t *testing.T) {
	type sets = *helpers.Sets
	type scheduler = *helpers.Scheduler
	id := helpers.SetOptions{ID: ops.First}
	tooOften, negative := helpers.SchedulerOptions{Every: 5}, helpers.SchedulerOptions{MaxPerTick: -1}
	declared := func(any) Stmt { return Do() }
	withSets := func(use func(sets) Stmt) func(*Setup, Topology) Stmt {
		return func(_ *Setup, t Topology) Stmt { return use(helpers.DeclareOrderedSets("$$s", t, String, String)) }
	}
	withScheduler := func(use func(scheduler) Stmt) func(*Setup, Topology) Stmt {
		return func(setup *Setup, t Topology) Stmt { return use(helpers.DeclareScheduler("$$s", setup, t)) }
	}
	for _, c := range []struct {
		at     string
		define func(*Setup, Topology) Stmt
		want   string
	}{
		{line(), func(_ *Setup, t Topology) Stmt { return declared(helpers.DeclareIDs("ids", t)) }, "must be $$ followed"},
		{line(), func(*Setup, Topology) Stmt { return declared(helpers.DeclareIDs("$$ids", nil)) }, "is nil"},
		{line(), func(_ *Setup, t Topology) Stmt { return declared(helpers.DeclareBoundedSets("$$s", t, Long, Long, 0)) }, "at least 1"},
		{line(), func(_ *Setup, t Topology) Stmt { return declared(helpers.DeclareOrderedSets("$$s", t, Long, Long, id)) }, "IDClass"},
		{line(), func(s *Setup, t Topology) Stmt { return declared(helpers.DeclareScheduler("$$s", s, t, tooOften)) }, "at least 1ms"},
		{line(), func(s *Setup, t Topology) Stmt { return declared(helpers.DeclareScheduler("$$s", s, t, negative)) }, "negative"},
		{line(), withSets(func(s sets) Stmt { return s.Add("a", "*typo") }), "*typo"},
		{line(), withSets(func(s sets) Stmt { return s.Add("a", nil) }), "is nil"},
		{line(), withSets(func(s sets) Stmt { return s.Add("a", 1) }), "String"},
		{line(), withScheduler(func(s scheduler) Stmt { return s.Schedule(1, 0, "x") }), "has no handler"},
		{line(), withScheduler(func(s scheduler) Stmt { s.Handle("*x"); return s.Schedule(nil, 0, "x") }), "ID is nil"},
		{line(), withScheduler(func(s scheduler) Stmt { s.Handle("*x"); return s.Schedule(1, "noon", "x") }), "its type is String"},
		{line(), withScheduler(func(s scheduler) Stmt { s.Handle("*x"); s.Handle("*x"); return Do() }), "called twice"},
		{line(), withScheduler(func(s scheduler) Stmt { s.Handle(1); return Do() }), "a binding must be"},
	} {
		cluster := NewCluster(Seed(1))
		err := cluster.Launch(t.Context(), module(stream, c.define), Launch{Tasks: 1})
		if err == nil {
			_, err = cluster.Depot("M", "*in").Append(t.Context(), "a")
		}
		if err == nil || !strings.Contains(err.Error(), c.at) || !strings.Contains(err.Error(), c.want) {
			t.Errorf("got %v, want %q at %s", err, c.want, c.at)
		}
		cluster.Close()
	}
}

// TestCostIsIndependentOfSize checks that the cost of an operation does not grow with the amount of data. It measures
// allocations, because reading or copying a whole set would allocate for each element.
func TestCostIsIndependentOfSize(t *testing.T) {
	cost := func(size int) float64 {
		h, clock := launchWithSimTime(t, module(stream, func(setup *Setup, t Topology) Stmt {
			sets := helpers.DeclareBoundedSets("$$sets", t, String, Long, size)
			jobs := helpers.DeclareScheduler("$$jobs", setup, t)
			jobs.Handle("*job")
			return Do(ops.Range(ops.First("*record"), ops.Last("*record")).Out("*n"),
				sets.Add("k", "*n"), sets.Remove("k", ops.Dec("*n")), sets.Add("k", ops.Dec("*n")),
				jobs.Schedule("*n", time.Hour.Milliseconds(), "later"), jobs.Schedule("now", 0, "now"))
		}))
		defer clock.Close()
		h.append(L{0, size})
		n := size
		return testing.AllocsPerRun(20, func() {
			h.append(L{n, n + 1})
			n++
			clock.Advance(time.Second)
			var p page[int]
			h.read(&p, "$$sets", "k", helpers.Newest("k", 0, 5)...)
			h.read(&p, "$$sets", "k", helpers.Oldest("k", 0, 5)...)
			h.expect(size, "$$sets", "k", helpers.Size("k")...)
		})
	}
	if small, large := cost(10), cost(suite.Size(2000, 50_000)); large > 1.5*small {
		t.Errorf("%.0f allocations with a small set and queue, and %.0f with large ones", small, large)
	}
}
