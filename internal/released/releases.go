package released

import (
	_ "embed"
	"errors"
	"flag"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// list has a line for each release, oldest first, with the fields of a release. The scripts in .ci also read it.
//
//go:embed releases.txt
var list string

var record = flag.Bool("record", false, "create the missing listings of the latest release from the current code")

// A release is a version with which later versions must be compatible. Its test data is in testdata/dir.
type release struct{ version, commit, dir string }

func releases() (all []release) {
	for line := range strings.Lines(list) {
		f := strings.Fields(line)
		all = append(all, release{f[0], f[1], f[2]})
	}
	return all
}

// CheckListing fails the test unless current has every line that a release has recorded in the named file. The latest
// release must have the file, and a file with fewer than atLeast lines counts as incomplete.
func CheckListing(t *testing.T, name string, atLeast int, current []string) {
	t.Helper()
	all := releases()
	for _, r := range all {
		file := filepath.Join("../../internal/released/testdata", r.dir, name)
		text, err := os.ReadFile(file)
		if missing := errors.Is(err, fs.ErrNotExist); missing && r != all[len(all)-1] {
			continue
		} else if missing && *record {
			text = []byte(strings.Join(current, "\n") + "\n")
			err = os.WriteFile(file, text, 0o644)
		}
		if err != nil {
			t.Fatalf("%v; see docs/dev/releasing.md", err)
		}
		lines := slices.Collect(strings.Lines(string(text)))
		if len(lines) < atLeast {
			t.Errorf("%s has only %d lines", file, len(lines))
		}
		for _, line := range lines {
			if line = strings.TrimRight(line, "\r\n"); !slices.Contains(current, line) {
				t.Errorf("removed or changed since %s: %s", r.version, line)
			}
		}
	}
}
