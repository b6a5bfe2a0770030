package sched

import (
	"math/rand/v2"

	"github.com/ramaworkshop/ramaworkshop/engine/topology"
)

// electionRand returns the source of a replica's election timeouts. They depend only on the seed, the replica and its
// term, and not on the schedule, so that a seeded run and the stepper's order favor the same candidate.
func (r *simReplica) electionRand() *rand.Rand { return rand.New(electionSource{r}) }

type electionSource struct{ r *simReplica }

// Uint64 implements rand.Source.
func (s electionSource) Uint64() uint64 {
	r := s.r
	return topology.Mix(topology.Mix(r.w.g.env.Seed) + uint64(r.w.id)<<48 + r.id<<40 + r.status.Term)
}
