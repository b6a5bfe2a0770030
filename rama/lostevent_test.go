package rama_test

import (
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// lossyScheduler runs each of a module's two threads in a real pool of its own, and silently loses the messages between
// them that loses selects.
type lossyScheduler struct {
	sched.Real
	loses func(m task.Message) bool
}

func (s *lossyScheduler) Start(env *task.Env) (sched.Pool, error) {
	second := *env
	second.First += 1000
	env.Transport, second.Transport = lossyLink{s, 0, &second}, lossyLink{s, 1, env}
	var pools poolPair
	var err error
	if pools.second, err = s.Real.Start(&second); err == nil {
		pools.Pool, err = s.Real.Start(env)
	}
	return pools, err
}

type poolPair struct {
	sched.Pool
	second sched.Pool
}

func (p poolPair) Stop(why error) error { return errors.Join(p.Pool.Stop(why), p.second.Stop(why)) }

type lossyLink struct {
	s      *lossyScheduler
	thread int
	other  *task.Env
}

func (l lossyLink) IsLocal(thread int) bool { return thread == l.thread }
func (l lossyLink) Quiet() bool             { return true }

func (l lossyLink) Send(_ int, ms []task.Message) {
	for _, m := range ms {
		if !l.s.loses(m) {
			l.other.Deliver(m)
		}
	}
}

// A message is lost while thread 1 works through a queue that outlasts many timeouts.
func TestLostEventIsRetriedDuringOverload(t *testing.T) {
	const timeout, queued = 5 * time.Second, 1200
	is := func(m task.Message, topology int) bool {
		switch m := m.(type) {
		case *task.Hop:
			return m.Root.Topology == topology && m.Root.Key.Offset == 1
		case *task.Done:
			return m.Root.Topology == topology && m.Root.Key.Offset == 1
		}
		return false
	}
	for name, test := range map[string]struct {
		loses func(m task.Message) bool
		body  Stmt
	}{
		"hop": {func(m task.Message) bool { return is(m, 0) }, DirectPartition(1)},
		// The first message that is neither an event nor a report is a probe.
		"probe": {func(m task.Message) bool {
			_, isHop := m.(*task.Hop)
			_, isDone := m.(*task.Done)
			return is(m, 0) || !isHop && !isDone
		}, DirectPartition(1)},
		"hop of a query": {func(m task.Message) bool { return is(m, 1) }, InvokeQuery("far")},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var losses, attempts atomic.Int64
				losses.Store(1)
				if name == "probe" {
					losses.Store(2)
				}
				s := &lossyScheduler{loses: func(m task.Message) bool { return test.loses(m) && losses.Add(-1) >= 0 }}
				old := runenv.Set(runenv.Settings{Scheduler: func(uint64) sched.Scheduler { return s }})
				c := NewCluster()
				runenv.Set(old)
				defer c.Close()
				w := &slowWork{cost: 50 * time.Millisecond}
				noError(t, c.Launch(t.Context(), Module("M", func(setup *Setup, topologies *Topologies) {
					setup.SetOption("", "topology.stream.timeout.seconds", timeout.Seconds())
					setup.SetOption("", "topology.query.timeout.millis", timeout.Milliseconds())
					setup.DeclareDepot("*in", Random, Global)
					topologies.Stream("s").Source("*in", "*n",
						If(ops.Eq("*n", 0), ops.Range(0, queued).Out("*i"), DirectPartition(1), Call(w.do, "*i")),
						If(ops.Eq("*n", 1), Call(func() { attempts.Add(1) }), test.body))
					topologies.Query("far", In(), "*r", DirectPartition(0), Call(func() {}), DirectPartition(1),
						Call(func() int { return 1 }).Out("*r"), OriginPartition())
				}), Launch{Tasks: 2, Threads: 2}))
				futures := appendNumbers(t, c.Depot("M", "*in"), 2, FullAck)

				time.Sleep(timeout * 9 / 10)
				early := attempts.Load()
				time.Sleep(timeout * 2 / 10)
				if early != 1 || attempts.Load() != 2 {
					t.Errorf("%d attempts just before the timeout, and %d just after it", early, attempts.Load())
				}
				if errs := awaitAppends(t, futures); len(errs) != 1 || !errors.Is(errs[0], ErrTimeout) {
					t.Errorf("the appends return %v, want one timeout", errs)
				}
				time.Sleep(time.Minute) // virtual time
				w.check(t, queued, false)
			})
		})
	}
}

// A query that a record has invoked leaves state on another task when it fails. That task keeps a timer until the state
// is freed.
func TestFailedQueryOfARecordIsForgotten(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := NewCluster()
		defer c.Close()
		noError(t, c.Launch(t.Context(), Module("M", func(setup *Setup, topologies *Topologies) {
			setup.DeclareDepot("*in", Random, Global)
			topologies.Stream("s").SourceWith(SourceOptions{Depot: "*in", Retry: NoRetry}, "*n", InvokeQuery("q"))
			topologies.Query("q", In(), "*r", DirectPartition(0), DirectPartition(1),
				LocalTransform("$$q$$", TermVal(1)), OriginPartition(), Assert(false, "it fails"), Let(1).Out("*r"))
		}), Launch{Tasks: 2, Threads: 2}))
		if _, err := c.Depot("M", "*in").Append(t.Context(), 0); err == nil {
			t.Fatal("the query has succeeded")
		}
		part, err := Engine(c).(*engine.Cluster).Part("M")
		noError(t, err)
		turnsDuring := func(d time.Duration) int64 {
			before := part.Stats(time.Second)[1].Turns
			time.Sleep(d)
			return part.Stats(time.Second)[1].Turns - before
		}
		if first, later := turnsDuring(time.Minute), turnsDuring(time.Hour); first < 2 || later > 1 {
			t.Errorf("the visited thread had %d turns in the first minute, and %d in the next hour", first, later)
		}
	})
}

// During an outage, a worker reports the loss again and again. The records that are retried afterwards must stay few.
func TestOutageDoesNotBeginTheBacklog(t *testing.T) {
	const records, reports = 3000, 10
	synctest.Test(t, func(t *testing.T) {
		var isDown atomic.Bool
		isDown.Store(true)
		s := &lossyScheduler{loses: func(task.Message) bool { return isDown.Load() }}
		old := runenv.Set(runenv.Settings{Scheduler: func(uint64) sched.Scheduler { return s }})
		c := NewCluster()
		runenv.Set(old)
		defer c.Close()
		var latest atomic.Int64
		noError(t, c.Launch(t.Context(), Module("M", func(setup *Setup, topologies *Topologies) {
			setup.DeclareDepot("*in", Random, Global)
			note := func(n int64) { latest.Store(max(n, latest.Load())) }
			topologies.Stream("s").Source("*in", "*n", Call(note, "*n"), DirectPartition(1))
		}), Launch{Tasks: 2, Threads: 2}))
		part, err := Engine(c).(*engine.Cluster).Part("M")
		noError(t, err)
		futures := appendNumbers(t, c.Depot("M", "*in"), records, FullAck)
		for range reports {
			time.Sleep(500 * time.Millisecond)
			part.Deliver(&task.Broken{})
		}
		if begun := latest.Load(); begun > 10*reports {
			t.Errorf("%d records have begun during the outage", begun)
		}
		isDown.Store(false)
		time.Sleep(time.Second)
		part.Deliver(&task.Broken{})
		noError(t, errors.Join(awaitAppends(t, futures)...))
	})
}
