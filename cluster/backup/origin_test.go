package backup

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// testOrigin builds an Origin from a shorthand string. For example, "ba" means cluster b, restored from a backup of
// cluster a. "-" means an empty Origin, as written by earlier releases.
func testOrigin(text string) Origin {
	if text == "-" {
		return Origin{}
	}
	return Origin{Cluster: text[:1], RestoredFrom: text[1:], Nodes: []string{"n"}}
}

func TestOrigins(t *testing.T) {
	for _, c := range []struct {
		backups, cluster     string
		canWrite, canRestore bool
	}{
		{"", "a", true, true},
		{"- -", "a", true, true},
		{"- a a", "a", true, true},
		{"a", "b", false, true},
		{"a", "ba", true, true},
		{"a ba", "ba", true, true},
		{"a ba bb", "c", false, true},
		{"a ba cb", "dc", true, true},
		// Cluster "a" must not default to the latest backup, because another cluster wrote that backup. ("ba" means
		// cluster "b", restored from "a".)
		{"a ba", "a", true, false},
		{"a ba a", "c", false, false},
		{"a ba a ba", "ba", true, false},
		{"a b", "a", true, false},
		{"a b", "b", true, false},
		{"a - b", "c", false, false},
		{"a -", "a", true, false},
		{"- a - -", "c", false, false},
	} {
		d := At(t.TempDir(), "M")
		must(t, d.Create())
		for _, origin := range strings.Fields(c.backups) {
			must(t, d.commit(&Manifest{
				Module: "M", Time: time.Unix(0, 0), Origin: testOrigin(origin), Metadata: []byte{1}, Chunks: [][]Hash{nil},
				Tasks: 1, Threads: 1, Workers: 1, Replication: 1,
			}))
		}
		if err := d.CheckWriter(testOrigin(c.cluster)); (err == nil) != c.canWrite {
			t.Errorf("%+v: backup: %v", c, err)
		}
		if err := d.CheckLatest(c.cluster[:1]); (err == nil) != c.canRestore {
			t.Errorf("%+v: restore: %v", c, err)
		}
	}
}

func TestFileInPlaceOfDirectory(t *testing.T) {
	root := t.TempDir()
	must(t, At(root, "M").Create())
	manifest, archive := filepath.Join(At(root, "M").path, "7.manifest"), filepath.Join(root, "b.tar")
	must(t, os.WriteFile(manifest, nil, 0o600))
	must(t, os.WriteFile(archive, nil, 0o600))
	for path, want := range map[string]string{
		manifest: "--from " + root + " --id 7", archive: "unpack it", filepath.Join(archive, "sub"): "b.tar is not a directory",
	} {
		if _, err := At(path, "M").Manifest(""); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("restore from %s: got %v", path, err)
		}
		if err := At(path, "M").Create(); err == nil || !strings.Contains(err.Error(), "specify a directory") {
			t.Errorf("backup to %s: got %v", path, err)
		}
	}
}
