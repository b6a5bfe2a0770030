package storage

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// TestOtherLogsAreKept opens a store in a directory to which an application also writes its log.
func TestOtherLogsAreKept(t *testing.T) {
	for name, refused := range map[string]bool{
		"app.log": false, "2027-01-10.log": false, "20270110.log": true, "2027-01.log": true, "1.log": true,
		"270110.log": true,
	} {
		for _, exists := range []bool{false, true} {
			dir := t.TempDir()
			if exists {
				db, err := Open(Options{Dir: dir})
				ok(t, err)
				ok(t, db.Close())
			}
			log := filepath.Join(dir, name)
			ok(t, os.WriteFile(log, nil, 0o600))
			db, err := Open(Options{Dir: dir})
			if err == nil {
				ok(t, db.Close())
			}
			if (err != nil) != refused || errors.Is(err, ErrCorrupt) ||
				refused && !strings.Contains(err.Error(), name+" is not one of the store's files") {
				t.Errorf("%s, existing store %t: got %v", name, exists, err)
			}
			if text, err := os.ReadFile(log); err != nil || len(text) > 0 {
				t.Errorf("%s, existing store %t: the file has %q, %v", name, exists, text, err)
			}
		}
	}
}

// The logs of a store that has run for a long time have numbers that look like dates.
func TestLargeLogNumbers(t *testing.T) {
	ok(t, checkForeignLogs([]string{"MANIFEST-000001", "000007.sst", "20270108.sst", "20270110.log", "000002.log"}))
}
