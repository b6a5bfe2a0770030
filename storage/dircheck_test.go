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
	} {
		for _, exists := range []bool{false, true} {
			dir := t.TempDir()
			if exists {
				db, err := Open(Options{Dir: dir})
				ok(t, err)
				ok(t, db.Close())
			}
			log := filepath.Join(dir, name)
			ok(t, os.WriteFile(log, []byte("started\n"), 0o600))
			db, err := Open(Options{Dir: dir})
			if err == nil {
				ok(t, db.Close())
			}
			if (err != nil) != refused || errors.Is(err, ErrCorrupt) ||
				refused && !strings.Contains(err.Error(), name+" is a text file") {
				t.Errorf("%s, existing store %t: got %v", name, exists, err)
			}
			if text, err := os.ReadFile(log); err != nil || string(text) != "started\n" {
				t.Errorf("%s, existing store %t: the file has %q, %v", name, exists, text, err)
			}
		}
	}
}
