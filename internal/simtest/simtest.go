// Package simtest runs tests in simulations where much goes wrong: machines die and start again, messages
// are lost, late, doubled and overtaken. A seed decides all of it, and brings back what it failed with:
//
//	go test ./rama -run Sim -seed 17
//	go test ./examples/todo -run Sim -seeds 5000 -first-seed 20000
package simtest

import (
	"errors"
	"flag"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

var (
	oneSeed   = flag.Int64("seed", 0, "run the simulations with this seed only")
	allSeeds  = flag.Int64("seeds", suite.Size[int64](24, 80), "number of seeds to run the simulations with")
	firstSeed = flag.Int64("first-seed", 1, "first seed to run")
)

// Faults are those of a seed: a little of everything, and of one kind more.
func Faults(seed int64) sched.Faults {
	f := sched.Faults{
		Crash: 0.005, Restart: 0.005, Drop: 0.01, Duplicate: 0.01, Delay: 0.1, MaxDelay: 50, Reorder: 0.3,
		Clock: 0.002, Tell: seed%3 == 2,
	}
	switch seed % 6 {
	case 0:
		f.Crash = 0.03
	case 1:
		f.Restart = 0.03
	case 2:
		f.Drop = 0.1
	case 3:
		f.Duplicate = 0.1
	case 4:
		f.Delay, f.MaxDelay, f.Reorder = 0.4, 5000, 0.8
	case 5:
		f.Clock = 0.05
	}
	// The period is prime to that of the faults, so that each of them also occurs in whole turns.
	f.CutTurn = []float64{0, 0.5, 0, 0.1, 0.9}[seed%5]
	return f
}

// ReplicaFaults are the faults of a seed for replicated modules. Crashes are rarer than in Faults, because each one
// reopens a store.
func ReplicaFaults(seed int64) sched.Faults {
	f := Faults(seed)
	f.Crash, f.Restart, f.CrashLeader, f.Partition = 0.002, 0, 0.01, 0.03
	return f
}

// Seeds returns the first and the last seed that the flags select. Without the flag -seeds, it selects count seeds.
func Seeds(count int64) (from, to int64) {
	if *oneSeed != 0 {
		return *oneSeed, *oneSeed
	}
	flag.Visit(func(f *flag.Flag) {
		if f.Name == "seeds" {
			count = *allSeeds
		}
	})
	return *firstSeed, *firstSeed + count - 1
}

// EachReplicated is like Each, with ReplicaFaults and by default with fewer seeds.
func EachReplicated(t *testing.T, f func(t *testing.T, seed int64, sim *sched.Sim)) {
	t.Helper()
	from, to := Seeds(suite.Few(t, 2, suite.Size[int64](6, 80)))
	var all sched.Had
	for seed := from; seed <= to && !t.Failed(); seed++ {
		all = all.Plus(One(t, seed, func(t *testing.T, seed int64, sim *sched.Sim) {
			sim.Faults = ReplicaFaults(seed)
			f(t, seed, sim)
		}))
	}
	t.Logf("faults injected: %+v", all)
	if to-from >= 5 && !t.Failed() && (all.Partitions == 0 || all.Failovers == 0) {
		t.Errorf("too few faults were injected for the test to be meaningful: %+v", all)
	}
}

// Each runs f with every seed, until one fails. The clusters that f makes run in sim.
func Each(t *testing.T, f func(t *testing.T, seed int64, sim *sched.Sim)) {
	t.Helper()
	from, to := Seeds(suite.Few(t, 6, *allSeeds)) // six seeds stress each kind of fault once
	var all sched.Had
	for seed := from; seed <= to && !t.Failed(); seed++ {
		all = all.Plus(One(t, seed, f))
	}
	t.Logf("faults injected: %+v", all)
	if to-from >= 20 && (all.Crashes == 0 || all.Restarts == 0 || all.Drops == 0 || all.Delays == 0 ||
		all.Clocks == 0) {
		t.Errorf("too few faults were injected for the test to be meaningful: %+v", all)
	}
}

// One runs f with one seed, which it names when f fails, and returns what went wrong.
func One(t *testing.T, seed int64, f func(t *testing.T, seed int64, sim *sched.Sim)) sched.Had {
	t.Helper()
	sim := sched.NewSim(uint64(seed))
	sim.Faults = Faults(seed)
	old := runenv.Get()
	env := old
	env.Scheduler, env.Seed = func(uint64) sched.Scheduler { return sim }, uint64(seed)
	env.TinyCaches = seed%2 == 1
	runenv.Set(env)
	defer runenv.Set(old)
	defer func() {
		if t.Failed() {
			t.Errorf("failed with seed %d; reproduce it with -seed %d", seed, seed)
		}
	}()
	f(t, seed, sim)
	return sim.Had()
}

// Unsure reports whether an error leaves open whether what was asked is done, or will be.
func Unsure(err error) bool {
	return errors.Is(err, task.ErrCrashed) || errors.Is(err, task.ErrLost) || errors.Is(err, task.ErrTimeout)
}
