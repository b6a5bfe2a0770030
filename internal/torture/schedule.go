package torture

import (
	"math/rand/v2"
	"time"
)

// step is one entry of the fault schedule. Its target is the current leader of a worker. It cannot name a node, because
// the same seed may lead to different election results.
type step struct {
	fault string
	// workload and worker are indexes that select a workload and a worker of its module. The fault targets that
	// worker's leader.
	workload, worker int
	// variant selects one of the two forms of a fault. For example, "kill" kills the whole node if variant is set,
	// instead of only the worker process.
	variant bool
	// delay is the wait before the fault. linger is how long a pause or partition continues after the failover.
	delay, linger time.Duration
	// random is the source for all further random choices during the step.
	random *rand.Rand
}

// schedule generates steps from a seed. Each round contains every fault once, in random order.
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
		// The duration is usually short, but sometimes long enough for gossip to declare the node failed.
		linger: time.Duration(s.random.Int64N(int64(250*time.Millisecond) << s.random.IntN(6))),
		random: rand.New(rand.NewPCG(s.seed, s.steps)),
	}
	s.round = s.round[1:]
	return next
}

func pick[T any](random *rand.Rand, from []T) T { return from[random.IntN(len(from))] }
