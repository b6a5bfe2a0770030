package helpers_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/helpers"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// jobsModule returns a module that schedules records of the form [ID time item]. A record with a nil time cancels the
// item with that ID.
func jobsModule(kind string, o helpers.SchedulerOptions, handler func(*helpers.Scheduler) Stmt) *ModuleDef {
	return module(kind, func(setup *Setup, t Topology) Stmt {
		s := helpers.DeclareScheduler("$$jobs", setup, t, o)
		declareLog(t)
		s.Handle("*job", handler(s))
		return Do(Let("*record").Out(Elems("*name", "*at", "*what")),
			If("*at", s.Schedule("*name", "*at", "*what")).Else(s.Cancel("*name")))
	})
}

func TestScheduler(t *testing.T) {
	for _, kind := range []string{stream, microbatch} {
		t.Run(kind, func(t *testing.T) {
			h, clock := launchWithSimTime(t, jobsModule(kind,
				helpers.SchedulerOptions{Every: time.Minute, MaxPerTick: 2},
				func(s *helpers.Scheduler) Stmt {
					return Do(log("*job"), Filter(ops.Eq("*job", "repeat")), s.Schedule("r", 0, "again"))
				}))
			const minute = 60_000
			h.append(L{"z", 2 * minute, "first"}, L{"a", 2 * minute, "second"}, L{"m", 2*minute - 1, "earliest"},
				L{"x", 1, "canceled"}, L{"x", nil, nil}, L{"unknown", nil, nil},
				L{"r", 1, "replaced"}, L{"r", 3*minute + 1, "repeat"})
			clock.Advance(time.Second)
			h.expect(4, "$$jobs", 0, helpers.Pending()...)
			h.expect(2*minute, "$$jobs", 0, helpers.ScheduledAt("z")...)
			h.expect(nil, "$$jobs", 0, helpers.ScheduledAt("x")...)
			want := L{}
			for _, handled := range []L{{}, {"earliest", "first"}, {"second"}, {"repeat"}, {"again"}, {}} {
				clock.Advance(time.Minute)
				want = append(want, handled...)
				h.expect(want, "$$log", 0, logEntries...)
			}
			h.expect(0, "$$jobs", 0, helpers.Pending()...)
		})
	}
}

// TestFailingHandler checks that an item is retried if its handler fails. The item must not block the queue, and later
// ticks must not duplicate the item.
func TestFailingHandler(t *testing.T) {
	for hops := range 3 {
		broken := true
		options := helpers.SchedulerOptions{MaxPerTick: 2}
		h, clock := launchWithSimTime(t, jobsModule(stream, options, func(*helpers.Scheduler) Stmt {
			var body []Stmt
			for range hops {
				body = append(body, GlobalPartition())
			}
			return Do(Do(body...), Assert(Call(func(job string) bool { return job != "bad" || !broken }, "*job"), "broken"),
				log("*job"))
		}))
		h.append(L{1, 0, "bad"}, L{2, 0, "good"}, L{3, 0, "good"})
		clock.Advance(time.Minute)
		h.expect(L{"good", "good"}, "$$log", 0, logEntries...)
		if p, err := h.c.Depot("M", "*jobsDue").Read(t.Context(), 0, 3, 4); err == nil {
			t.Errorf("an item was appended twice: %v", p)
		}
		broken = false
		clock.Advance(2 * time.Minute)
		h.expect(L{"good", "good", "bad"}, "$$log", 0, logEntries...)
		clock.Close()
	}
}

// TestBacklogInHandler checks that each item is handled exactly once when more items are due than can run concurrently.
// Item 0 fails at first, and must not be lost while it waits for a retry.
func TestBacklogInHandler(t *testing.T) {
	const items = 1500
	broken := true
	h, clock := launchWithSimTime(t, module(stream, func(setup *Setup, t Topology) Stmt {
		setup.SetOption("t", "topology.stream.max.executing.per.task", 50)
		s := helpers.DeclareScheduler("$$jobs", setup, t, helpers.SchedulerOptions{Every: time.Minute})
		declareLog(t)
		s.Handle("*n", Assert(Call(func(n int) bool { return n > 0 || !broken }, "*n"), "broken"), log("*n"))
		return Do(ops.Range(ops.First("*record"), ops.Last("*record")).Out("*n"), s.Schedule("*n", 0, "*n"))
	}))
	handled := Path(Key("entries"), View(ops.Count))
	h.append(L{0, items})
	clock.Advance(30 * time.Minute)
	h.expect(items-1, "$$log", 0, handled...)
	broken = false
	h.append(L{items, items + 1})
	clock.Advance(30 * time.Minute)
	h.expect(items+1, "$$log", 0, handled...)
	if _, err := h.c.Depot("M", "*jobsDue").Read(t.Context(), 0, 0, 1); !errors.Is(err, ErrOffset) {
		t.Errorf("reading the first record: got %v, want ErrOffset", err)
	}
}

// entry is an element of $$log. The topology logs the Op "schedule" or "cancel" when it processes a depot record. The
// scheduler's handler logs "start" and "finish" when it runs an item.
type entry struct {
	Op   string
	Name string // the item's ID
	Job  int64  // unique for each call of Schedule
	// The handler splits into two branches, and each logs its own "finish". Part is the number of the branch, 0 or 1.
	Part int
}

func TestSimScheduler(t *testing.T) {
	runWithFaults(t, func(t *testing.T, kind string, l Launch, seed int64, sim *sched.Sim) {
		// Disable clock faults. They set the clock back by up to two days, so the items would not become due during the
		// test.
		sim.Faults.Clock = 0
		h := launch(t, module(kind, func(setup *Setup, t Topology) Stmt {
			s := helpers.DeclareScheduler("$$jobs", setup, t, helpers.SchedulerOptions{Every: 5 * time.Second, MaxPerTick: 3})
			ids := helpers.DeclareIDs("$$ids", t)
			declareLog(t)
			note := func(op string, part any) Stmt { return log(M{"op": op, "name": "*name", "job": "*job", "part": part}) }
			s.Handle(Elems("*name", "*job"), note("start", 0),
				ops.Range(0, 2).Out("*part"), ShufflePartition(), note("finish", "*part"))
			return Do(Let("*record").Out(Elems("*name", "*delay")), HashPartition("*name"), ids.Next("*job"),
				If("*delay", s.Schedule("*name", ops.Plus(ops.NowMillis(), "*delay"), L{"*name", "*job"}), note("schedule", 0)).
					Else(s.Cancel("*name"), note("cancel", 0)))
		}), l)
		rng := rand.New(rand.NewPCG(uint64(seed), 2))
		for range 40 {
			var delay any = rng.IntN(8000)
			if rng.IntN(6) == 0 {
				delay = nil
			}
			h.append(L{fmt.Sprint("job", rng.IntN(20)), delay})
			sim.Advance(rng.Int64N(1500))
		}
		sim.Advance(20_000)
		settle(sim)

		pending, started, finished := map[string]int64{}, map[int64]bool{}, map[[2]int64]int{}
		for _, key := range HashingKeys("k", tasks) {
			var entries []entry
			h.read(&entries, "$$log", key, logEntries...)
			for _, e := range entries {
				switch e.Op {
				case "schedule":
					pending[e.Name] = e.Job
				case "cancel":
					delete(pending, e.Name)
				case "finish":
					finished[[2]int64{e.Job, int64(e.Part)}]++
				case "start":
					started[e.Job] = true
					if pending[e.Name] == e.Job {
						delete(pending, e.Name)
					} else if kind == microbatch {
						t.Fatalf("%+v was not pending", e)
					}
				}
			}
			h.expect(0, "$$jobs", key, helpers.Pending()...)
		}
		if len(pending) > 0 || len(started) == 0 {
			t.Fatalf("%d jobs were started, and these never were: %v", len(started), pending)
		}
		for job := range started {
			for part := range int64(2) {
				if n := finished[[2]int64{job, part}]; n == 0 || n > 1 && kind == microbatch {
					t.Fatalf("part %d of job %d was finished %d times", part, job, n)
				}
			}
		}
	})
}
