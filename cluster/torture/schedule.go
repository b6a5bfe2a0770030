package torture

import (
	"math/rand/v2"
	"time"
)

// Faults are the names of the faults. The last one needs network namespaces.
var Faults = []string{"kill", "pause", "partition", "depose", "wipe", "restart", replay, oneWay}

const replay, oneWay = "replay", "one-way"

// step is one entry of the fault schedule. It names its victim by role, because elections are not reproducible.
type step struct {
	fault string
	// The victim is the leader of this worker of the module that a workload uses.
	workload, worker int
	// variant selects the node instead of the process for a kill, and the direction of a one-way partition.
	variant bool
	// delay precedes the fault, and linger is how long a pause or partition continues after the failover.
	delay, linger time.Duration
}

// schedule generates steps from a seed. Each round contains every fault once, in random order.
type schedule struct {
	random    *rand.Rand
	faults    []string
	workloads int
	round     []int
}

func newSchedule(o Options) *schedule {
	return &schedule{random: rand.New(rand.NewPCG(o.Seed, 0)), faults: o.Faults, workloads: len(o.Workloads)}
}

func (s *schedule) next() step {
	if len(s.round) == 0 {
		s.round = s.random.Perm(len(s.faults))
	}
	next := step{
		fault: s.faults[s.round[0]], workload: s.random.IntN(s.workloads), worker: s.random.IntN(layout.Workers),
		variant: s.random.IntN(2) == 0, delay: time.Duration(100+s.random.IntN(400)) * time.Millisecond,
		// Mostly short, but sometimes long enough for gossip to declare the node failed.
		linger: time.Duration(s.random.Int64N(int64(250*time.Millisecond) << s.random.IntN(6))),
	}
	s.round = s.round[1:]
	return next
}
