package storage

import "github.com/cockroachdb/pebble/v2"

// Pebble has many generic types. If this package exposed them, even through unexported fields, every importing package
// would recompile their methods. That takes about a second per package.
//
// So DB, Snapshot, Batch and Iter hold their Pebble objects in empty interfaces, and no method signature mentions a
// Pebble type. The compiler also exports the bodies of inlinable functions, so the small ones that use Pebble are
// marked noinline. internal/lint/generics_test.go checks both rules.

func pebbleDB(db *DB) *pebble.DB { return db.p.(*pebble.DB) }

func pebbleSnapshot(s *Snapshot) *pebble.Snapshot { return s.p.(*pebble.Snapshot) }

func pebbleBatch(b *Batch) *pebble.Batch { return b.p.(*pebble.Batch) }

func pebbleIter(i *Iter) *pebble.Iterator { return i.p.(*pebble.Iterator) }

// tableWriter is an interface for Pebble's *sstable.Writer. Using that type directly would slow down the compilation of
// every package that imports storage.
type tableWriter interface {
	Set(key, val []byte) error
	Close() error
}
