package released

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
)

// extracting and building keep parallel tests from doing the same work.
var extracting, building sync.Mutex

// Source returns a directory with the source of a release, such as "v0.12.0". It is extracted from Git history into the
// user's cache directory, and later test runs reuse it, so a test must not change it.
func Source(t testing.TB, version string) string {
	t.Helper()
	all := releases()
	i := slices.IndexFunc(all, func(r release) bool { return r.version == version })
	if i < 0 {
		t.Fatalf("internal/released/releases.txt does not list %s", version)
	}
	extracting.Lock()
	defer extracting.Unlock()
	root := filepath.Dir(outputOf(t, "go", "env", "GOMOD"))
	return outputOf(t, filepath.Join(root, ".ci", "extract"), all[i].commit)
}

// Executable returns the path of a release's command, whose file is named ramaworkshop. The first call builds it in the
// release's Source, and later test runs reuse it.
func Executable(t testing.TB, version string) string {
	t.Helper()
	source := Source(t, version)
	path := filepath.Join(source, "ramaworkshop")
	building.Lock()
	defer building.Unlock()
	if _, err := os.Stat(path); err == nil {
		return path
	}
	// The tests of another package may be looking for the file, and must not find an incomplete one.
	temporary := fmt.Sprint(path, ".", os.Getpid())
	outputOf(t, "go", "build", "-C", source, "-buildvcs=false", "-ldflags=-s -w", "-o", temporary, "./cmd/ramaworkshop")
	if err := os.Rename(temporary, path); err != nil {
		t.Fatal(err)
	}
	return path
}

// outputOf runs a command that must succeed, and returns its standard output without the final newline.
func outputOf(t testing.TB, name string, args ...string) string {
	t.Helper()
	cmd := exec.Command(name, args...)
	var stderr strings.Builder
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s: %v\n%s", cmd, err, &stderr)
	}
	return strings.TrimSpace(string(out))
}
