package storage

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// Check that a store opens after a crash, even if the store's log ends in zeros. The test simulates the crash by
// copying the directory of an open store.
func TestLogExtendedWithZerosOpens(t *testing.T) {
	dir := t.TempDir()
	db, err := Open(Options{Dir: dir})
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	b, written, extended := db.NewBatch(), 0, 0
	// Write enough data to create several logs, so that the test also covers older logs that end in zeros.
	for range 8 {
		for range 7 {
			b.Set(fmt.Append(nil, "key", written), bytes.Repeat([]byte{'v'}, 20_000+written))
			if err := db.Apply(b); err != nil {
				t.Fatal(err)
			}
			written++
		}
		crashed := t.TempDir()
		if err := suite.CopyOpenStore(crashed, dir); err != nil {
			t.Fatal(err)
		}
		logs, _ := filepath.Glob(filepath.Join(crashed, "*.log"))
		if log, _ := os.ReadFile(logs[len(logs)-1]); bytes.HasSuffix(log, zeros[:1000]) {
			extended++
		}
		reopened, err := Open(Options{Dir: crashed})
		if err != nil {
			t.Fatal(err)
		}
		if n, err := reopened.Count(nil, nil); n != written || err != nil {
			t.Errorf("found %d of %d keys: %v", n, written, err)
		}
		reopened.Close()
	}
	if runtime.GOOS == "linux" && extended == 0 {
		t.Error("no log ended in zeros")
	}
}
