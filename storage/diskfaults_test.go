package storage

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// script is a test workload that runs on a file system with injected failures. It creates a store, and writes until
// tables are flushed and compacted. It then reopens the store, reads, and writes again.
type script struct {
	fs        vfs.FS
	acked     atomic.Int64 // the last acknowledged batch
	attempted atomic.Int64 // the last batch that may have been stored
}

const (
	sessions = 2
	batches  = 20 // per session
	dir      = "/db"
)

// fillBatch adds the writes of the test script's batch number i to b.
func fillBatch(b *Batch, i int) {
	key := func(n int) []byte { return fmt.Appendf(nil, "k%02d", n) }
	b.Set([]byte("state"), fmt.Append(nil, i))
	b.Set(key(i%10), []byte(strings.Repeat(fmt.Sprint(i, " "), 1500)))
	if i%7 == 0 {
		b.DeleteRange(key(2), key(5))
	}
}

// expectedState returns the store's contents after batch i.
func expectedState(i int) string {
	db, err := Open(Options{})
	if err != nil {
		panic(err)
	}
	defer db.Close()
	b := db.NewBatch()
	for n := 1; n <= i; n++ {
		fillBatch(b, n)
	}
	if err := db.Apply(b); err != nil {
		panic(err)
	}
	out, err := content(db)
	if err != nil {
		panic(err)
	}
	return out
}

func content(db *DB) (string, error) {
	it, err := db.Iter(nil, nil)
	if err != nil {
		return "", err
	}
	var out strings.Builder
	for ok := it.First(); ok; ok = it.Next() {
		fmt.Fprintf(&out, "%s=%s\n", it.Key(), it.Value())
	}
	return out.String(), it.Close()
}

func (s *script) open() (*DB, error) {
	return Open(Options{Dir: dir, MemTable: 32 << 10, fs: s.fs, readDelay: time.Microsecond})
}

// play runs the script until an operation fails. Such failures are expected, because the test injects disk faults. play
// returns an error only if the store gives a wrong result.
func (s *script) play(states []string) error {
	for session := range sessions {
		db, err := s.open()
		if err != nil {
			return nil
		}
		defer db.Close()
		got, err := content(db)
		if err == nil && got != states[s.acked.Load()] {
			return fmt.Errorf("session %d: read a state that is not %d", session, s.acked.Load())
		}
		for range batches {
			i := s.acked.Load() + 1
			b := db.NewBatch()
			fillBatch(b, int(i))
			was := s.attempted.Swap(i)
			switch err := db.Apply(b); {
			case err == nil:
				s.acked.Store(i)
			case !errors.Is(err, ErrBroken) || !errors.Is(err, syscall.ENOSPC):
				return fmt.Errorf("batch %d: the cause is not told: %w", i, err)
			case !errors.Is(err, ErrUnsure):
				s.attempted.Store(was)
				return nil
			default:
				if _, ok, err := db.Get(nil, []byte("state")); ok || !errors.Is(err, ErrBroken) {
					return fmt.Errorf("a store that has stopped is read: %v, %v", ok, err)
				}
				return nil
			}
		}
		if err := db.Close(); err != nil {
			return nil
		}
	}
	return nil
}

// checkRecovered reopens the store, and checks that it has every acknowledged batch. It may also have later batches
// that were only attempted. states[i] holds the expected contents after i batches.
func checkRecovered(fs vfs.FS, states []string, acked, attempted int64) error {
	s := script{fs: fs}
	db, err := s.open()
	if err != nil {
		return fmt.Errorf("open again: %w", err)
	}
	defer db.Close()
	got, err := content(db)
	if err != nil {
		return err
	}
	for i := acked; i <= attempted; i++ {
		if got == states[i] {
			return db.Close()
		}
	}
	return fmt.Errorf("not state %d to %d, but %.30q", acked, attempted, got)
}

// runWithTimeout calls f. The test fails if f returns an error, does not return in time, or leaks goroutines.
func runWithTimeout(t *testing.T, what string, f func() error) {
	t.Helper()
	before := runtime.NumGoroutine()
	done := make(chan error, 1)
	go func() { done <- f() }()
	select {
	case err := <-done:
		if err != nil {
			t.Errorf("%s: %v", what, err)
		}
	case <-time.After(suite.Patience):
		buf := make([]byte, 1<<20)
		t.Fatalf("%s: hangs\n%s", what, buf[:runtime.Stack(buf, true)])
	}
	for end := time.Now().Add(suite.Patience); runtime.NumGoroutine() > before; time.Sleep(100 * time.Microsecond) {
		if time.Now().After(end) {
			buf := make([]byte, 1<<20)
			t.Fatalf("%s: goroutines are left\n%s", what, buf[:runtime.Stack(buf, true)])
		}
	}
}

func allStates() []string {
	var out []string
	for i := range sessions*batches + 1 {
		out = append(out, expectedState(i))
	}
	return out
}

// The operations of a file system that may fail.
var (
	writeOps = []errorfs.OpKind{
		errorfs.OpCreate, errorfs.OpRename, errorfs.OpReuseForWrite, errorfs.OpMkdirAll, errorfs.OpLock,
		errorfs.OpRemove, errorfs.OpFileWrite, errorfs.OpFileSync, errorfs.OpFileSyncData,
	}
	readOps = []errorfs.OpKind{
		errorfs.OpOpen, errorfs.OpOpenDir, errorfs.OpList, errorfs.OpStat, errorfs.OpGetDiskUsage,
		errorfs.OpFileRead, errorfs.OpFileReadAt, errorfs.OpFileStat,
	}
)

// TestEveryFailure makes each file system operation fail, once or permanently. Acknowledged writes must survive, even
// after a power loss. There must be no wrong results, hanging calls or leaked goroutines.
func TestEveryFailure(t *testing.T) {
	suite.OnlyMedium(t)
	states := allStates()
	for _, kind := range writeOps {
		everyFailure(t, states, kind, true)
	}
	for _, kind := range readOps {
		everyFailure(t, states, kind, true)
		everyFailure(t, states, kind, false)
	}
}

func everyFailure(t *testing.T, states []string, kind errorfs.OpKind, permanent bool) {
	for n := int64(1); ; n += suite.Size(1+n, 1) { // the default suite tries only some values of n
		mem := vfs.NewCrashableMem()
		var count atomic.Int64
		s := &script{fs: errorfs.Wrap(mem, errorfs.InjectorFunc(func(op errorfs.Op) error {
			if op.Kind != kind {
				return nil
			}
			if c := count.Add(1); c == n || permanent && c > n {
				return syscall.ENOSPC
			}
			return nil
		}))}
		what := fmt.Sprintf("operation %d, time %d, stays %v", kind, n, permanent)
		runWithTimeout(t, what, func() error { return s.play(states) })
		left := []vfs.FS{mem.CrashClone(vfs.CrashCloneCfg{})}
		if kind.ReadOrWrite() == errorfs.OpIsWrite {
			left = append(left, mem)
		}
		for _, fs := range left {
			runWithTimeout(t, what+", then", func() error {
				return checkRecovered(fs, states, s.acked.Load(), s.attempted.Load())
			})
		}
		if count.Load() >= n {
			continue
		}
		if s.acked.Load() != sessions*batches || n == 1 {
			t.Errorf("%s: without a failure the script ends with %d", what, s.acked.Load())
		}
		return
	}
}

// lockedReuse works around a deadlock in MemFS by keeping ReuseForWrite and CrashClone from running concurrently.
// ReuseForWrite takes a read lock twice, and hangs if CrashClone asks for the write lock in between.
type lockedReuse struct {
	vfs.FS
	lock *sync.Mutex
}

func (f lockedReuse) ReuseForWrite(old, name string, c vfs.DiskWriteCategory) (vfs.File, error) {
	f.lock.Lock()
	defer f.lock.Unlock()
	return f.FS.ReuseForWrite(old, name, c)
}

// Check that acknowledged writes survive a power loss at any point.
func TestEveryCrash(t *testing.T) {
	states := allStates()
	type crash struct {
		fs               *vfs.MemFS
		acked, attempted int64
	}
	var crashes []crash
	mem := vfs.NewCrashableMem()
	s := &script{}
	rng := rand.New(rand.NewPCG(1, 2))
	var lock sync.Mutex
	s.fs = errorfs.Wrap(lockedReuse{mem, &lock}, errorfs.InjectorFunc(func(op errorfs.Op) error {
		if op.Kind.ReadOrWrite() == errorfs.OpIsWrite {
			lock.Lock()
			defer lock.Unlock()
			c := crash{acked: s.acked.Load()}
			c.fs = mem.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: len(crashes) % 3 * 50, RNG: rng})
			c.attempted = s.attempted.Load()
			crashes = append(crashes, c)
		}
		return nil
	}))
	runWithTimeout(t, "play", func() error { return s.play(states) })
	if s.acked.Load() != sessions*batches {
		t.Fatalf("only %d batches", s.acked.Load())
	}
	for i, c := range crashes {
		runWithTimeout(t, fmt.Sprint("crash ", i), func() error {
			return checkRecovered(c.fs, states, c.acked, c.attempted)
		})
	}
}
