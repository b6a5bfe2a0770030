package storage_test

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"regexp"
	"runtime"
	"sync"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/storage"
)

const testModule = 7 // the ID of the module that these tests copy

func row(task, n int) []byte {
	return binary.BigEndian.AppendUint32(storage.ObjectPrefix(testModule, task, storage.SpaceRows, 1), uint32(n))
}

// TestCopyUnderWay checks that a finished copy matches its source, although several goroutines write and delete during
// the copy.
func TestCopyUnderWay(t *testing.T) {
	both(t, func(t *testing.T, from *storage.DB) {
		const tasks, rows = 4, 1500
		for task := range tasks {
			apply(t, from, func(b *storage.Batch) {
				for n := range rows {
					b.Set(row(task, n), make([]byte, 500))
				}
			})
		}
		apply(t, from, func(b *storage.Batch) {
			b.Set(append(storage.TaskPrefix(testModule, 1, storage.SpaceScratch), 1), []byte("not needed"))
			b.Set(append(storage.TaskPrefix(testModule+1, 1, storage.SpaceRows), 1), []byte("of another module"))
		})
		moved := []int{3, 1}
		c := from.Copy(testModule, moved)
		defer c.Close()

		var writers sync.WaitGroup
		for task := range tasks {
			writers.Go(func() {
				r := rand.New(rand.NewPCG(1, uint64(task)))
				for i := range 150 {
					randomWrites(t, from, r, task, i, rows)
				}
			})
		}
		go func() {
			writers.Wait()
			apply(t, from, func(b *storage.Batch) { b.DeleteRange(row(0, 100), row(3, 200)) }) // spans several tasks
			c.End()
		}()
		to := open(t, t.TempDir())
		drainCopy(t, c, to)
		if !c.Caught() {
			t.Error("all parts were given, and it has not caught up")
		}
		for task := range tasks {
			lower := storage.TaskPrefix(testModule, task, storage.SpaceDepot)
			upper := storage.TaskPrefix(testModule, task+1, 0)
			want := ""
			if task == 1 || task == 3 {
				want = keys(t, from, string(lower), string(storage.TaskPrefix(testModule, task, storage.SpaceScratch)))
			}
			if got := keys(t, to, string(lower), string(upper)); got != want {
				t.Errorf("task %d has %d bytes of rows, and should have %d", task, len(got), len(want))
			}
		}
		if n, err := to.Count(storage.ModulePrefix(testModule+1), nil); n > 0 || err != nil {
			t.Error("there are rows of another module", n, err)
		}
	})
}

func randomWrites(t *testing.T, db *storage.DB, r *rand.Rand, task, i, rows int) {
	t.Helper()
	apply(t, db, func(b *storage.Batch) {
		for range 20 {
			b.Set(row(task, r.IntN(rows)), fmt.Append(nil, "write ", i))
		}
		b.Delete(row(task, r.IntN(rows)))
		if i%10 == 0 {
			n := r.IntN(rows)
			b.DeleteRange(row(task, n), row(task, n+50))
		}
	})
}

func drainCopy(t *testing.T, c *storage.Copy, to *storage.DB) {
	t.Helper()
	in := to.Intake(nil)
	defer in.Close()
	for {
		b, err := c.Next(t.Context())
		if errors.Is(err, io.EOF) {
			return
		}
		if err == nil {
			err = in.Take(b)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}

// TestCopyGivenUp starts a copy that is never read, and writes until the writer blocks. Closing the copy must
// let the remaining writes finish.
func TestCopyGivenUp(t *testing.T) {
	db := open(t, "")
	c := db.Copy(testModule, []int{0})
	wrote := make(chan bool)
	go func() {
		defer close(wrote)
		for n := range 5 {
			apply(t, db, func(b *storage.Batch) { b.Set(row(0, n), make([]byte, 8<<20)) })
		}
	}()
	blocked, stacks := regexp.MustCompile(`\[select.*\]:\n.*\(\*Copy\)\.wrote`), make([]byte, 1<<20)
	for !blocked.Match(stacks[:runtime.Stack(stacks, true)]) {
		select {
		case <-wrote:
			t.Fatal("the writer did not block")
		case <-time.After(time.Millisecond):
		}
	}
	c.Close()
	<-wrote
	if n, err := db.Count(row(0, 0), row(0, 5)); n != 5 || err != nil {
		t.Error(n, err)
	}
	if _, err := c.Next(context.Background()); err == nil {
		t.Error("there is something to copy after the end")
	}
}

func TestTakeRefuses(t *testing.T) {
	if err := open(t, "").Intake(nil).Take([]byte("no batch")); err == nil {
		t.Error("it was taken")
	}
}
