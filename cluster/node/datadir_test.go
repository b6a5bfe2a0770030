//go:build unix

package node

import (
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"testing"
	"time"
)

func TestFolder(t *testing.T) {
	dir := t.TempDir()
	f, err := openDataDir(dir, "node1", slog.Default())
	if err != nil {
		t.Fatal(err)
	}
	was := f.identity()
	last := uint64(0)
	for i, instance := range []uint64{1, 1, 2, 1 << 20} {
		if i == 2 { // simulate a restart
			f.db.Close()
			if f, err = openDataDir(dir, "node1", slog.Default()); err != nil || f.identity().ID != was.ID {
				t.Fatal(f, err)
			}
		}
		n, err := f.nextIncarnation(instance)
		if err != nil || n <= last {
			t.Errorf("after incarnation %d came %d, %v", last, n, err)
		}
		last = n
	}
	defer f.db.Close()

	vouch := func(id string, lasts time.Duration, want bool) {
		t.Helper()
		if ok, err := f.vouch(id, lasts); ok != want || err != nil {
			t.Errorf("vouched for %s: %v, %v", id, ok, err)
		}
	}
	vouch("a", time.Hour, true)
	vouch("b", time.Hour, false)
	vouch("a", time.Hour, true)
	vouch("b", 0, true)
	vouch("a", time.Hour, false)

	logs := filepath.Join(dir, "logs")
	if err := os.Mkdir(logs, 0o755); err != nil {
		t.Fatal(err)
	}
	for i := range 5 {
		name := filepath.Join(logs, fmt.Sprint((i+2)%5, ".log"))
		if err := os.WriteFile(name, nil, 0o644); err != nil {
			t.Fatal(err)
		}
		at := time.Unix(int64(1000+i), 0)
		if err := os.Chtimes(name, at, at); err != nil {
			t.Fatal(err)
		}
	}
	if err := f.pruneLogs(2); err != nil {
		t.Fatal(err)
	}
	if left, _ := filepath.Glob(filepath.Join(logs, "*")); len(left) != 2 || filepath.Base(left[0]) != "0.log" ||
		filepath.Base(left[1]) != "1.log" {
		t.Errorf("of logs there are %v", left)
	}
}
