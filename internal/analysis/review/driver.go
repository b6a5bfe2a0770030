package review

import (
	"cmp"
	"encoding/binary"

	"github.com/google/uuid"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/topology"
)

// This file makes a replay the task.Driver of its cluster.

func (p *replay) seed() uint64 {
	if p.current.position != 0 {
		return topology.Mix(uint64(p.current.position) << 20)
	}
	return topology.Mix(uint64(p.current.id)<<20 + uint64(p.current.copy))
}

// NowMillis implements task.Driver. A fault takes a millisecond, which exposes keys that are made from the time.
func (p *replay) NowMillis() int64 {
	now := p.current.millis + min(p.variant, 1)
	if p.sim != nil && p.sim.InjectedFault() {
		now++
	}
	return now
}

// NewUUID implements task.Driver. The UUIDs of a call do not depend on how many the earlier calls have drawn.
func (p *replay) NewUUID() any {
	p.draws++
	var id uuid.UUID
	n := uint64(cmp.Or(p.current.position, p.current.id))
	binary.BigEndian.PutUint64(id[:], (uint64(p.NowMillis())+n+p.draws>>12)<<16|0x7000|p.draws&0xfff)
	random := topology.Mix(p.seed() + uint64(p.NowMillis()+p.variant<<24)<<20 + p.draws)
	binary.BigEndian.PutUint64(id[8:], random>>2|1<<63)
	return id
}

// Accessed implements task.Driver.
func (p *replay) Accessed(a task.Access) {
	if p.r.work++; p.traced || p.watched {
		p.current.accesses = append(p.current.accesses, a)
	}
}

// SkipsIdle implements task.Driver. Replays that measure costs or vary the microbatch numbers need empty microbatches.
func (p *replay) SkipsIdle() bool { return p.meter == nil && p.variant == 0 }

// Overtime implements task.Driver.
func (p *replay) Overtime() bool {
	p.yields = max(0, p.yields-1)
	return p.yields > 0
}
