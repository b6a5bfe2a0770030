package replay

import (
	"cmp"
	"encoding/binary"
	"errors"

	"github.com/google/uuid"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/topology"
)

// This file makes a replay the task.Driver of its cluster.

func (p *Replay) seed() uint64 {
	if p.Current.Position != 0 {
		return topology.Mix(uint64(p.Current.Position) << 20)
	}
	return topology.Mix(uint64(p.Current.ID)<<20 + uint64(p.Current.Copy))
}

// NowMillis implements task.Driver. A fault takes a millisecond, which exposes keys that are made from the time.
func (p *Replay) NowMillis() int64 {
	now := p.Current.Millis + min(p.Variant, 1)
	if p.Sim != nil && p.Sim.InjectedFault() {
		now++
	}
	return now
}

// NewUUID implements task.Driver. The UUIDs of a call do not depend on how many the earlier calls have drawn.
func (p *Replay) NewUUID() any {
	p.Draws++
	var id uuid.UUID
	n := uint64(cmp.Or(p.Current.Position, p.Current.ID))
	binary.BigEndian.PutUint64(id[:], (uint64(p.NowMillis())+n+p.Draws>>12)<<16|0x7000|p.Draws&0xfff)
	random := topology.Mix(p.seed() + uint64(p.NowMillis()+p.Variant<<24)<<20 + p.Draws)
	binary.BigEndian.PutUint64(id[8:], random>>2|1<<63)
	return id
}

// Accessed implements task.Driver.
func (p *Replay) Accessed(a task.Access) {
	p.r.Work++
	if p.Traced || p.Watched {
		p.Current.Accesses = append(p.Current.Accesses, a)
	}
}

// SkipsIdle implements task.Driver. Replays that measure costs or vary the microbatch numbers need empty microbatches.
func (p *Replay) SkipsIdle() bool { return p.Meter == nil && p.Variant == 0 }

// Overtime implements task.Driver.
func (p *Replay) Overtime() bool {
	p.yields = max(0, p.yields-1)
	return p.yields > 0
}

// RefuseCluster is the runenv.Settings.Record for code that runs outside Main, such as a package's initialization.
func RefuseCluster(engine.Config) (*engine.Cluster, engine.Client, error) {
	return nil, nil, errors.New("a review records only the clusters that Main creates: call NewCluster in Main")
}

// OrderedSim returns a simulation that runs events in the order of their creation.
func OrderedSim(seed uint64) sched.Scheduler {
	sim := sched.NewSim(seed)
	sim.Ordered = true
	return sim
}
