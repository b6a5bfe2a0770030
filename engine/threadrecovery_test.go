package engine_test

import (
	"context"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// twoWorkers is a scheduler that models two workers, each with one thread and its own store. A thread runs only when
// the test tells it to.
type twoWorkers struct {
	sched.Pool
	t       *testing.T
	now     int64
	starts  uint64
	envs    [2]task.Env
	threads [2]*task.Thread
	inboxes [2][]task.Message
	failed  []task.FailedAttempt
}

// onTwoWorkers launches a module on two simulated workers, each with one task. It returns their scheduler and the
// cluster.
func onTwoWorkers(t *testing.T, define func(*Setup, *Topologies)) (*twoWorkers, *Cluster) {
	w := &twoWorkers{t: t, now: 1000}
	old := runenv.Set(runenv.Settings{Scheduler: func(uint64) sched.Scheduler { return w }, Seed: 1})
	c := NewCluster()
	runenv.Set(old)
	t.Cleanup(func() { c.Close() })
	if err := c.Launch(t.Context(), Module("M", define), Launch{Tasks: 2, Threads: 2}); err != nil {
		t.Fatal(err)
	}
	return w, c
}

func (*twoWorkers) RealTime() bool        { return false }
func (*twoWorkers) RunsCaller() bool      { return false }
func (*twoWorkers) InjectedFault() bool   { return false }
func (w *twoWorkers) NowMillis() int64    { return w.now }
func (w *twoWorkers) Send(m task.Message) { w.inboxes[m.Dest()] = append(w.inboxes[m.Dest()], m) }
func (w *twoWorkers) Stop(error) error    { return w.envs[1].DB.Close() }

func (w *twoWorkers) Start(env *task.Env) (_ sched.Pool, err error) {
	env.Failed = func(f task.FailedAttempt) { w.failed = append(w.failed, f) }
	w.envs = [2]task.Env{*env, *env}
	if w.envs[1].DB, err = storage.Open(storage.Options{}); err != nil {
		return nil, err
	}
	w.envs[1].Spill = w.envs[1].DB
	w.restart(0)
	w.restart(1)
	return w, env.Opened()
}

// restart simulates a crash and restart of thread i. The thread's in-memory state and its inbox are lost.
func (w *twoWorkers) restart(i int) {
	w.starts++
	env := &w.envs[i]
	env.First, env.Began, env.Seed = w.starts<<13, w.now, w.starts
	th, err := sched.OpenThread(env, i)
	if err != nil {
		w.t.Fatal(err)
	}
	w.threads[i], w.inboxes[i] = th, nil
}

func (w *twoWorkers) turn(i int) {
	in := w.inboxes[i]
	w.inboxes[i] = nil
	err := w.envs[i].DB.Apply(w.threads[i].Run(w.now, in))
	for _, m := range w.threads[i].Finish(err, task.Reply.Answer) {
		w.Send(m)
	}
}

// Wait runs thread 1 once to serve a read, and returns the result. Thread 0 stays paused, so that the microbatch it
// coordinates cannot advance during the read.
func (w *twoWorkers) Wait(_ context.Context, f *task.Future) (any, error) {
	w.turn(1)
	<-f.Done()
	return f.Result()
}

// runUntil runs both threads until done returns true.
func (w *twoWorkers) runUntil(what string, done func() bool) {
	w.t.Helper()
	for n := 0; !done(); n++ {
		if n == 10_000 {
			w.t.Fatal("it never happens that", what)
		}
		w.now += 10
		w.turn(0)
		w.turn(1)
	}
}

// TestReadsSurviveRestartDuringLargeMicrobatch checks that a row stays visible once a client has read it. The test
// restarts task 1's worker while the worker is applying a large microbatch.
func TestReadsSurviveRestartDuringLargeMicrobatch(t *testing.T) {
	// Write 6 MB in 1 kB rows. A task thread applies only 1 MB per turn, so the test can read while the microbatch is
	// partly applied.
	const rows = 6000
	w, c := onTwoWorkers(t, func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*in", Random)
		mb := topologies.Microbatch("mb")
		mb.DeclarePState("$$p", MapSchema(Long, String))
		mb.Source("*in", "%mb", Invoke("%mb").Out("*n"), DirectPartition(1), ops.Range(0, "*n").Out("*i"),
			LocalTransform("$$p", Key("*i"), TermVal(strings.Repeat("x", 1000))))
	})
	// Rows are applied in key order. Find task 1's highest key, which is the last to become visible.
	last := int64(rows)
	for on := 0; on != 1; {
		last--
		on, _ = w.envs[1].Program.PStates[0].TaskOf(2, last)
	}
	visible := func() bool {
		v, err := c.PState("M", "$$p").SelectOne(t.Context(), Key(last))
		if err != nil {
			t.Fatal(err)
		}
		return v != nil
	}
	w.Send(&task.Append{Task: 0, Value: int64(rows)})
	w.runUntil("the microbatch is visible", visible)
	w.restart(1)
	if !visible() {
		t.Error("a row that was visible is missing after the restart")
	}

	processed := task.NewFuture()
	w.Send(&task.Append{Task: 0, Value: int64(1)})
	w.Send(&task.Processed{N: 2, Reply: processed})
	w.runUntil("the next microbatch is processed", func() bool {
		select {
		case <-processed.Done():
			return true
		default:
			return false
		}
	})
	if _, err := processed.Result(); err != nil || !visible() {
		t.Error("the row is missing after the next microbatch:", err)
	}
}
