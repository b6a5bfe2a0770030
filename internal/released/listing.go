package released

import (
	_ "embed"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// removals lists what the latest release has, and the current code lacks on purpose. .ci/apidiff also reads it.
//
//go:embed removals.txt
var removals string

var record = flag.Bool("record", false, "record the latest release's missing listings and the differential sample")

// Recording reports whether the tests run with -record.
func Recording() bool { return *record }

// CheckListing fails the test unless current has every line that the latest release has recorded in the named file,
// except for those in removals.txt. A file with fewer than atLeast lines counts as incomplete.
func CheckListing(t *testing.T, name string, atLeast int, current []string) {
	t.Helper()
	file := filepath.Join("../../internal/released/testdata", latest().dir, name)
	text, err := os.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) && *record {
		text = []byte(strings.Join(current, "\n") + "\n")
		err = os.WriteFile(file, text, 0o644)
	}
	if err != nil {
		t.Fatalf("%v; see docs/dev/releasing.md", err)
	}
	recorded := lines(string(text))
	if len(recorded) < atLeast {
		t.Errorf("%s has only %d lines", file, len(recorded))
	}
	for _, problem := range compareListing(name, recorded, current, lines(removals)) {
		t.Error(problem)
	}
}

// compareListing reports each recorded line that is missing without an entry in intended, and each entry for this
// listing whose line is not missing.
func compareListing(name string, recorded, current, intended []string) (problems []string) {
	var needed []string
	for _, line := range recorded {
		if !slices.Contains(current, line) {
			needed = append(needed, name+" "+line)
		}
	}
	for _, entry := range needed {
		if !slices.Contains(intended, entry) {
			problems = append(problems, fmt.Sprintf("removed or changed since %s; if that is intended, add this line "+
				"to internal/released/removals.txt:\n%s", Latest(), entry))
		}
	}
	for _, entry := range intended {
		if strings.HasPrefix(entry, name+" ") && !slices.Contains(needed, entry) {
			problems = append(problems, fmt.Sprintf("not removed since %s; delete this line from "+
				"internal/released/removals.txt:\n%s", Latest(), entry))
		}
	}
	return problems
}

// lines splits a text into lines without their endings.
func lines(text string) []string {
	return strings.FieldsFunc(text, func(r rune) bool { return r == '\r' || r == '\n' })
}
