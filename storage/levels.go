package storage

import (
	"math"
	"sync"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2"
)

// mostLevels is from how many layers of new tables on writes wait until some of them are merged.
const mostLevels = 12

// levels holds writes back while there are too many layers of new tables. Pebble would do so itself, but
// waits for ever where a damaged table cannot be merged. There reads become slower instead.
type levels struct {
	look atomic.Bool // there may be too many

	mu     sync.Mutex
	next   chan struct{} // closed when that changes
	failed bool          // the last merge did
}

// followLevels makes Pebble leave it to l, and tell it what changes.
func followLevels(l *levels, o *pebble.Options) {
	l.next = make(chan struct{})
	o.L0StopWritesThreshold = math.MaxInt32
	o.EventListener = &pebble.EventListener{
		FlushEnd:      func(pebble.FlushInfo) { l.look.Store(true) },
		CompactionEnd: func(i pebble.CompactionInfo) { l.merged(i.Err != nil) },
	}
}

func (l *levels) merged(failed bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.failed = failed
	close(l.next)
	l.next = make(chan struct{})
	l.look.Store(true)
}

// wait returns when there is room for more, or no hope for it.
func (l *levels) wait(db *DB) {
	for l.look.Load() {
		l.look.Store(false)
		l.mu.Lock()
		next, failed := l.next, l.failed
		l.mu.Unlock()
		m := pebbleDB(db).Metrics()
		if failed || m.Levels[0].Sublevels < mostLevels || m.Compact.NumInProgress == 0 {
			return
		}
		l.look.Store(true) // for the others
		<-next
	}
}
