package rama_test

import (
	"context"
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// timeoutContext returns a context with a timeout, for calls that could hang.
func timeoutContext(t testing.TB) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), suite.Patience)
	t.Cleanup(cancel)
	return ctx
}

// TestStorageStops checks the behavior after a fatal storage error. Appends and reads must fail. Proxies must be
// notified, even if their module is idle. Closing the cluster and reopening its directory must still work.
func TestStorageStops(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("Windows cannot delete the files of an open store")
	}
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "data")
	c := start(t, dir, counting(), 2)
	idle := Module("Idle", func(_ *Setup, topologies *Topologies) {
		topologies.Stream("t").DeclarePState("$$p", Long, Global, InitialValue(0))
	})
	if err := c.Launch(t.Context(), idle, Launch{Tasks: 1}); err != nil {
		t.Fatal(err)
	}
	ended := make(chan string, 1)
	_, err := c.PState("Idle", "$$p").Proxy(t.Context(), nil, func(_, _ any, d Diff) {
		if why, _ := d.Value.(string); strings.Contains(why, "storage stopped") {
			ended <- why
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	append1(t, c, M{"k": 1})
	if err := os.RemoveAll(dir); err != nil {
		t.Fatal(err)
	}
	_, err = c.Depot("M", "*in").Append(timeoutContext(t), M{"k": 1})
	if err == nil || !strings.Contains(err.Error(), "the cluster); the write may or may not have been stored: retrying") {
		t.Errorf("append: %v", err)
	}
	if _, known := c.Depot("M", "*in").Stored(err); known {
		t.Errorf("the outcome of %q is known", err)
	}
	_, err = c.Depot("M", "*in").Append(timeoutContext(t), M{"k": 1})
	if err == nil || !strings.Contains(err.Error(), "nothing was stored: storage stopped: ") {
		t.Errorf("append again: %v", err)
	}
	if stored, known := c.Depot("M", "*in").Stored(err); stored || !known {
		t.Errorf("stored %v, known %v: %v", stored, known, err)
	}
	_, err = c.PState("M", "$$n").PKey(1).Select(timeoutContext(t), Must(1))
	if err == nil || !strings.Contains(err.Error(), "storage stopped: ") || strings.Contains(err.Error(), "stored:") {
		t.Errorf("select: %v", err)
	}
	select {
	case <-ended:
	case <-time.After(suite.Patience):
		t.Error("who follows a value is not told")
	}
	if err := c.Close(); err == nil || !strings.Contains(err.Error(), "storage stopped: ") {
		t.Errorf("close: %v", err)
	}
	append1(t, start(t, dir, counting(), 2), M{"k": 1})
}

// TestStoredBeforeStorageStops makes storage fail after a record has been stored. The append fails, but its error must
// not describe the record as "not stored".
func TestStoredBeforeStorageStops(t *testing.T) {
	var full atomic.Bool
	disk := runenv.Hooks{Fault: func() error {
		if full.Load() {
			return errors.New("the disk is full")
		}
		return nil
	}}
	dir := t.TempDir()
	m := Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*in", Random)
		s := topologies.Stream("t")
		counts(s)
		s.Source("*in", "*r", Async(func(context.Context) error { full.Store(true); return nil }), inc("r"))
	})
	c := start(t, dir, m, 1, disk)
	_, err := c.Depot("M", "*in").Append(timeoutContext(t), 1)
	if err == nil || !strings.Contains(err.Error(), "the record was stored, but it may not have been processed: storage "+
		"stopped") {
		t.Errorf("got %v", err)
	}
	c.Close()
	c = start(t, dir, m, 1)
	if pi, err := c.Depot("M", "*in").PartitionInfo(t.Context(), 0); err != nil || pi.End != 1 {
		t.Errorf("%v, %v", pi, err)
	}
}

// plainDepot returns a module with one depot. If withCounter is true, the module also has a topology that counts all of
// the depot's records.
func plainDepot(withCounter bool) *ModuleDef {
	return Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*in", Random)
		if withCounter {
			countAll(topologies, "*in")
		}
	})
}

func countAll(topologies *Topologies, depot string) {
	s := topologies.Stream("late")
	s.DeclarePState("$$count", Long, InitialValue(0))
	s.SourceWith(SourceOptions{Depot: depot, StartFrom: Beginning}, "*r", LocalTransform("$$count", Term(ops.Inc)))
}

// TestUnreadableRecords checks that reading a corrupt record returns an error. A topology must report the record's
// offset, and wait until the record is skipped. This also applies to a mirrored depot.
func TestUnreadableRecords(t *testing.T) {
	t.Parallel()
	const n = 400
	dir := t.TempDir()
	rng := rand.New(rand.NewPCG(1, 1))
	text := make([]byte, 3000)
	c := start(t, dir, plainDepot(false), 1)
	for range n {
		for i := range text {
			text[i] = byte(rng.Uint32())
		}
		c.Depot("M", "*in").AppendAsync(t.Context(), text, AppendAck)
	}
	append1(t, c, "last")
	c.Close()
	// Reopen the store, which flushes the write-ahead log to a table file.
	start(t, dir, plainDepot(false), 1).Close()
	tables, _ := filepath.Glob(filepath.Join(dir, "*.sst"))
	for _, name := range tables {
		b, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		if len(b) < len(text) {
			continue // skip the small table that holds only startup metadata
		}
		b[len(b)/2] ^= 1
		if err := os.WriteFile(name, b, 0o600); err != nil {
			t.Fatal(err)
		}
	}

	c = start(t, dir, plainDepot(false), 1)
	if rs, err := c.Depot("M", "*in").Read(timeoutContext(t), 0, 0, n); err == nil ||
		!strings.Contains(err.Error(), ".sst is corrupt: ") {
		t.Fatalf("read %d, %v", len(rs), err)
	}
	update(t, c, plainDepot(true))
	other := Module("Other", func(setup *Setup, topologies *Topologies) {
		setup.MirrorDepot("*in", "M", "*in")
		countAll(topologies, "*in")
	})
	if err := c.Launch(t.Context(), other, Launch{Tasks: 1}); err != nil {
		t.Fatal(err)
	}
	for _, module := range []string{"Other", "M"} {
		count := func(want int64) {
			t.Helper()
			var got any
			for end := time.Now().Add(suite.Patience); got != want && time.Now().Before(end); time.Sleep(time.Millisecond) {
				got, _ = c.PState(module, "$$count").SelectOne(t.Context(), Stay)
			}
			if got != want {
				t.Errorf("%s has processed %v, want %d", module, got, want)
			}
		}
		corrupt := awaitUnreadable(t, c, module, 0)
		if corrupt.Offset < 1 || corrupt.Offset >= n || corrupt.Why.Cause != task.CauseUnread {
			t.Fatalf("%s waits at %+v", module, corrupt)
		}
		if isMirror := module == "Other"; (corrupt.Why.Mirror == "M") != isMirror ||
			strings.Contains(corrupt.Why.Text, "skipped") == isMirror {
			t.Errorf("%s fails with %v", module, corrupt.Why)
		}
		count(corrupt.Offset)
		records, skipped := int64(n+1), int64(0)
		if module == "M" {
			records++
			_, err := c.Depot("M", "*in").Append(timeoutContext(t), "new")
			if err == nil || !strings.Contains(err.Error(), "are stored, but they will not be processed until this record becomes") {
				t.Errorf("an append behind the hole: %v", err)
			}
		}
		for at := corrupt; at != nil; at = awaitUnreadable(t, c, module, at.Offset+1) {
			if err := Engine(c).Skip(t.Context(), module, "late", at.Depot, at.Source, 0, at.Offset); err != nil {
				t.Fatal(err)
			}
			skipped++
		}
		count(records - skipped)
	}
}

// awaitUnreadable waits until the topology "late" is stuck on a record at or after minOffset, and returns that record.
// It returns nil if the topology gets past a nonzero minOffset instead.
func awaitUnreadable(t *testing.T, c *Cluster, module string, minOffset int64) *task.FailingRecord {
	t.Helper()
	for end := time.Now().Add(suite.Patience); time.Now().Before(end); time.Sleep(time.Millisecond) {
		fs, err := Engine(c).Failing(t.Context(), module, "late")
		if err != nil {
			t.Fatal(err)
		}
		if len(fs) == 1 && fs[0].Offset >= minOffset {
			return &fs[0]
		}
		got, err := c.PState(module, "$$count").SelectOne(t.Context(), Stay)
		if err == nil && minOffset > 0 && got.(int64) > minOffset {
			return nil
		}
	}
	t.Fatalf("%s neither waits nor goes on behind %d", module, minOffset)
	return nil
}

// TestFolderWithoutName checks that OnDisk("") is rejected. Otherwise, a path taken from an unset variable would
// silently disable persistence.
func TestFolderWithoutName(t *testing.T) {
	c := NewCluster(OnDisk(""))
	defer c.Close()
	if err := c.Launch(t.Context(), plainDepot(false), Launch{Tasks: 1}); err == nil ||
		!strings.Contains(err.Error(), "the OnDisk path is an empty string") {
		t.Errorf("got %v", err)
	}
}
