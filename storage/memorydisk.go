package storage

import (
	"math/rand/v2"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// MemoryDisk is an in-memory disk that can simulate a power failure, in which unsynced data may be lost.
type MemoryDisk struct{ fs *vfs.MemFS }

// NewMemoryDisk returns an empty disk.
func NewMemoryDisk() *MemoryDisk { return &MemoryDisk{vfs.NewCrashableMem()} }

// Crash returns a copy of the disk as a power failure would leave it. The copy has all synced data, and about the given
// percentage of the unsynced data.
func (d *MemoryDisk) Crash(keepPercent int, rng *rand.Rand) *MemoryDisk {
	return &MemoryDisk{d.fs.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: keepPercent, RNG: rng})}
}
