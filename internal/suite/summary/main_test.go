package main

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// TestSummary runs the tests in testdata as .ci/run does: first all of them, and then the reduced ones with the tag. It
// is in the default suite, because it would otherwise be skipped if the tag stopped working.
func TestSummary(t *testing.T) {
	t.Setenv(suite.Variable, "")
	run := func(args ...string) (printed, reduced, slowest string) {
		events, _ := exec.Command("go", append([]string{"test", "-vet=off", "-json", "./testdata"}, args...)...).Output()
		var out strings.Builder
		dir := t.TempDir()
		if err := summarize(bytes.NewReader(events), &out, dir); err != nil {
			t.Fatal(err)
		}
		read := func(name string) string {
			text, err := os.ReadFile(filepath.Join(dir, name))
			if err != nil {
				t.Fatal(err)
			}
			return strings.ReplaceAll(string(text), "github.com/ramaworkshop/ramaworkshop/internal/suite/summary/", "")
		}
		return out.String(), read("reduced"), read("slowest")
	}
	printed, reduced, slowest := run("-tags=")
	if reduced != "testdata TestFew\ntestdata TestSubtest\n" || !strings.Contains(slowest, " s  testdata TestPasses\n") {
		t.Errorf("reduced:\n%s\nslowest:\n%s", reduced, slowest)
	}
	for text, want := range map[string]bool{"size 1": true, "last words": true, "noise": false, "medium ran": false} {
		if strings.Contains(printed, text) != want {
			t.Errorf("contains %q: want %v in\n%s", text, want, printed)
		}
	}
	if _, filtered, _ := run("-tags=", "-run", "."); filtered != reduced {
		t.Errorf("-run has changed the size of tests; reduced:\n%s", filtered)
	}
	printed, reduced, _ = run("-tags=other,medium", "-run", "^(TestFew|TestSubtest)$")
	if reduced != "" || !strings.Contains(printed, "size 2") || !strings.Contains(printed, "medium ran") {
		t.Errorf("reduced:\n%s\nprinted:\n%s", reduced, printed)
	}
}
