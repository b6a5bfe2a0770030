package storage

import (
	"fmt"
	"math/rand/v2"
	"os"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// Check that the disk space of deleted ranges is freed without further writes, even if every table also holds live
// data.
func TestReclaim(t *testing.T) {
	suite.OnlyMedium(t)
	const partitions, rows, kept, size = 32, 64, 2, 4000
	key := func(partition, row int) []byte { return fmt.Appendf(nil, "%03d/%03d", partition, row) }
	ok := func(t *testing.T, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	for _, how := range []string{"applied", "replicated", "before a restart"} {
		t.Run(how, func(t *testing.T) {
			t.Parallel()
			o := Options{Dir: t.TempDir(), MemTable: 2 << 20, reclaimDelay: 20 * time.Millisecond}
			first := o
			if how == "before a restart" {
				first.reclaimDelay = time.Hour
			}
			db, err := Open(first)
			ok(t, err)
			defer func() { ok(t, db.Close()) }()
			b, random, val := db.NewBatch(), rand.NewChaCha8([32]byte{}), make([]byte, size)
			for p := range partitions {
				for row := range rows {
					_, _ = random.Read(val)
					b.Set(key(p, row), val)
				}
				ok(t, db.ApplyUnsynced(b))
			}
			ok(t, pebbleDB(db).Compact(t.Context(), key(0, 0), key(partitions, 0), false))
			if n := directorySize(o.Dir); n < partitions*rows*size {
				t.Fatalf("the directory has only %d bytes before the deletion", n)
			}
			for p := range partitions {
				b.DeleteRange(key(p, 0), key(p, rows-kept))
			}
			if how == "replicated" {
				leader := b
				b = db.NewBatch()
				ok(t, b.Add(leader.Bytes()))
			}
			ok(t, db.ApplyUnsynced(b))
			if how == "before a restart" {
				ok(t, db.Close())
				db, err = Open(o)
				ok(t, err)
			}
			suite.Eventually(t, "the directory shrinks to twice its live data", func() bool {
				return directorySize(o.Dir) < 2*partitions*kept*size
			})
			if n, err := db.Count(nil, nil); err != nil || n != partitions*kept {
				t.Errorf("%d rows remain, want %d: %v", n, partitions*kept, err)
			}
		})
	}
}

func directorySize(dir string) (size int64) {
	files, _ := os.ReadDir(dir)
	for _, f := range files {
		if info, err := f.Info(); err == nil {
			size += info.Size()
		}
	}
	return size
}
