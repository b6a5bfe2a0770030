package storage_test

import (
	"errors"
	"io"
	"math/rand/v2"
	"sync"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/storage"
)

// TestCopySeesLargeBatches checks that a Copy receives the writes of a large batch. They are easy to miss, because
// Pebble empties a large batch while applying it. "Large" means at least half of a write buffer.
func TestCopySeesLargeBatches(t *testing.T) {
	for _, size := range []struct{ rows, bytes int }{{1, 1 << 20}, {8000, 1}, {10, 1}} {
		from, err := storage.Open(storage.Options{Dir: t.TempDir(), MemTable: 1 << 20})
		if err != nil {
			t.Fatal(err)
		}
		defer from.Close()
		c, to := from.Copy(testModule, []int{0}), open(t, "")
		defer c.Close()
		if _, err := c.Next(t.Context()); err != nil || !c.Caught() {
			t.Fatal("the empty store was not copied in one part:", err)
		}
		apply(t, from, func(b *storage.Batch) {
			for n := range size.rows {
				b.Set(row(0, n), make([]byte, size.bytes))
			}
		})
		c.End()
		drainCopy(t, c, to)
		if n, err := to.Count(nil, nil); n != size.rows || err != nil {
			t.Errorf("%d of %d rows of %d bytes were copied: %v", n, size.rows, size.bytes, err)
		}
	}
}

func TestCopyIsVerified(t *testing.T) {
	const rows = 3000
	for _, fault := range []string{"none", "lost row", "changed row", "lost last batch"} {
		t.Run(fault, func(t *testing.T) {
			from, to, tasks := open(t, ""), open(t, ""), []int{2, 0}
			for task := range 3 {
				apply(t, from, func(b *storage.Batch) {
					for n := range rows + 100 {
						b.Set(row(task, n), make([]byte, 300))
					}
				})
			}
			c, in := from.Copy(testModule, tasks), to.Intake(tasks)
			verified, result := make(chan struct{}), make(chan error, 1)
			var running sync.WaitGroup
			defer running.Wait()
			defer c.Close()
			defer in.Close()
			running.Go(func() { // keep writing during the verification, then write once more
				for r, i := rand.New(rand.NewPCG(1, 1)), 0; ; i++ {
					select {
					case <-verified:
						apply(t, from, func(b *storage.Batch) { b.Set(row(0, 0), make([]byte, 1<<20)) })
						c.End()
						return
					default:
						randomWrites(t, from, r, i%3, i, rows)
					}
				}
			})
			for caught := false; ; {
				b, err := c.Next(t.Context())
				if errors.Is(err, io.EOF) {
					break
				} else if err == nil && (fault != "lost last batch" || len(b) < 1<<20 || !caught) {
					err = in.Take(b)
				}
				if err != nil {
					t.Fatal(err)
				}
				if !caught && c.Caught() {
					caught = true
					apply(t, to, func(b *storage.Batch) {
						if fault == "lost row" {
							b.Delete(row(2, rows+99))
						} else if fault == "changed row" {
							b.Set(row(2, rows+99), make([]byte, 301))
						}
					})
					running.Go(func() { c.Verify(t.Context()) })
					running.Go(func() { result <- in.Verified(); close(verified) })
				}
			}
			err := errors.Join(<-result, in.Take(c.Checksum()))
			if fault == "none" && err != nil || fault != "none" && !errors.Is(err, storage.ErrCopyDiffers) {
				t.Errorf("the verification returned %v", err)
			}
		})
	}
}
