package runenv

import (
	"encoding/binary"
	"math/rand/v2"

	"github.com/ramaworkshop/ramaworkshop/engine/sched"
)

// UUIDs generates a repeatable, increasing sequence of version 7 UUIDs. The zero value is ready to use.
type UUIDs struct {
	millis int64
	n      uint32
}

// Next returns the next UUID. seed determines the UUID's random bits. millis is the simulated time, which is used for
// the timestamp.
func (u *UUIDs) Next(seed uint64, millis int64) (id [16]byte) {
	u.millis, u.n = max(u.millis, millis, sched.SimStart), u.n+1
	n, random := uint64(u.n), rand.NewPCG(seed, uint64(u.n)).Uint64()
	// Layout: timestamp, version, high 12 bits of n, variant, low 20 bits of n, random bits. The counter n orders UUIDs
	// that have the same timestamp.
	binary.BigEndian.PutUint64(id[:], uint64(u.millis)<<16|0x7000|n>>20)
	binary.BigEndian.PutUint64(id[8:], 1<<63|(n&0xfffff)<<42|random>>22)
	return id
}

// SeededUUID returns the next UUID derived from the simulation's seed. Unlike a random UUID, it hashes to the same task
// each time the run is repeated.
//
// ok is true only if all clusters are simulated with a known seed.
func SeededUUID() (id [16]byte, ok bool) {
	mu.Lock()
	defer mu.Unlock()
	if current.Scheduler == nil || current.Seed == 0 || current.realTime {
		return id, false
	}
	var millis int64
	if current.clock != nil {
		millis = current.clock.NowMillis()
	}
	return current.uuids.Next(current.Seed, millis), true
}

// LastUUID returns the latest result of SeededUUID, with its time advanced to millis. All later results are greater.
func LastUUID(millis int64) [16]byte {
	mu.Lock()
	defer mu.Unlock()
	rewound := current.uuids
	rewound.n--
	return rewound.Next(current.Seed, millis)
}
