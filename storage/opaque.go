package storage

import "github.com/cockroachdb/pebble/v2"

// DB, Snapshot, Batch and Iter hide Pebble's types to reduce compile time. They hold Pebble's objects in empty
// interfaces, and their method signatures never mention those objects. TestGenericsStayHidden in internal/lint checks
// this.
//
// Pebble has many generic types. If they were reachable from this package's types, the compiler would recompile their
// methods in every importing package. That takes about a second per package.

func pebbleDB(db *DB) *pebble.DB { return db.p.(*pebble.DB) }

func pebbleSnapshot(s *Snapshot) *pebble.Snapshot { return s.p.(*pebble.Snapshot) }

func pebbleBatch(b *Batch) *pebble.Batch { return b.p.(*pebble.Batch) }

func pebbleIter(i *Iter) *pebble.Iterator { return i.p.(*pebble.Iterator) }

// tableWriter hides a *sstable.Writer behind an interface, to reduce compile time as described at the top of this file.
type tableWriter interface {
	Set(key, val []byte) error
	Close() error
}
