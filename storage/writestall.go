package storage

import (
	"math"
	"sync"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2"
)

// maxSublevels limits the number of sublevels in level 0 of Pebble's LSM tree. At this limit, writes stall until a
// compaction finishes.
const maxSublevels = 12

// levels implements a write stall: it blocks writes while level 0 of Pebble's LSM tree has too many sublevels. Pebble's
// own write stall is not used, because it blocks forever when a corrupt table cannot be compacted. This implementation
// lets writes continue after a failed compaction, at the cost of slower reads.
type levels struct {
	needsCheck atomic.Bool // set after a flush or compaction, which may change the number of sublevels

	mu             sync.Mutex
	compactionDone chan struct{} // closed when a compaction ends
	failed         bool          // the last compaction failed
}

// watchLevels configures Pebble to notify l after each flush and compaction. It also disables Pebble's write stall,
// which levels.wait replaces.
func watchLevels(l *levels, o *pebble.Options) {
	l.compactionDone = make(chan struct{})
	o.L0StopWritesThreshold = math.MaxInt32
	o.EventListener = &pebble.EventListener{
		FlushEnd:      func(pebble.FlushInfo) { l.needsCheck.Store(true) },
		CompactionEnd: func(i pebble.CompactionInfo) { l.compactionEnded(i.Err != nil) },
	}
}

func (l *levels) compactionEnded(failed bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.failed = failed
	close(l.compactionDone)
	l.compactionDone = make(chan struct{})
	l.needsCheck.Store(true)
}

// wait blocks a write until Pebble's compactions have caught up. It returns early if the last compaction failed or none
// is running.
func (l *levels) wait(db *DB) {
	for l.needsCheck.Load() {
		l.needsCheck.Store(false)
		l.mu.Lock()
		next, failed := l.compactionDone, l.failed
		l.mu.Unlock()
		m := pebbleDB(db).Metrics()
		if failed || m.Levels[0].Sublevels < maxSublevels || m.Compact.NumInProgress == 0 {
			return
		}
		l.needsCheck.Store(true) // make other writers wait too
		<-next
	}
}
