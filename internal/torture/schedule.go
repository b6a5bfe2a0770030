package torture

import (
	"math/rand/v2"
	"time"
)

// A step is one entry of the fault schedule. Its target is whichever node leads a given worker at that moment. The node
// cannot be chosen in advance, because even runs with the same seed can elect different leaders.
type step struct {
	fault string
	// workload and worker identify the targeted worker. workload is an index into Options.Workloads, and worker is the
	// worker's number in its module.
	workload, worker int
	// variant selects one of the two forms of a fault. For example, "kill" normally kills only the worker process. With
	// variant set, it kills the whole node.
	variant bool
	// delay is how long to wait before injecting the fault. linger is extra time for which a fault, such as a network
	// partition, stays in place before it is undone.
	delay, linger time.Duration
	// random is the source for all further random choices during the step.
	random *rand.Rand
}

// schedule generates a run's sequence of faults from a seed. Each round of the sequence has every kind of fault once,
// in random order.
type schedule struct {
	seed, steps uint64
	random      *rand.Rand
	faults      []string
	workloads   int
	round       []int
}

func newSchedule(o Options) *schedule {
	return &schedule{seed: o.Seed, random: rand.New(rand.NewPCG(o.Seed, 0)), faults: o.Faults, workloads: len(o.Workloads)}
}

func (s *schedule) next() step {
	if len(s.round) == 0 {
		s.round = s.random.Perm(len(s.faults))
	}
	s.steps++
	next := step{
		fault: s.faults[s.round[0]], workload: s.random.IntN(s.workloads), worker: s.random.IntN(layout.Workers),
		variant: s.random.IntN(2) == 0, delay: time.Duration(100+s.random.IntN(400)) * time.Millisecond,
		// The fault usually lingers only briefly, but sometimes long enough for the gossip protocol to declare the node
		// failed.
		linger: time.Duration(s.random.Int64N(int64(250*time.Millisecond) << s.random.IntN(6))),
		random: rand.New(rand.NewPCG(s.seed, s.steps)),
	}
	s.round = s.round[1:]
	return next
}

func pick[T any](random *rand.Rand, from []T) T { return from[random.IntN(len(from))] }
