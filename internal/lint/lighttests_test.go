package lint

import (
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

const (
	interpreter   = module + "interp"
	grpcLibrary   = "google.golang.org/grpc"
	pebbleLibrary = "github.com/cockroachdb/pebble"
)

// heavyPackages take most of the time to link a test binary.
var heavyPackages = []string{interpreter, grpcLibrary, pebbleLibrary}

// lightTests maps a package to the packages that its test binary must not contain.
var lightTests = map[string][]string{
	"cluster/worker/process": {interpreter},
	"internal/live/syntax":   heavyPackages,
	"lessons":                heavyPackages,
	"tui/internal/draw":      heavyPackages,
	"tui/internal/markdown":  heavyPackages,
	"tui/internal/valueview": heavyPackages,
}

func TestLightTestsStayLight(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	const control = "program" // contains every heavy package
	args := []string{"list", "-test", "-f", `{{.ImportPath}} {{join .Deps " "}}`, module + control}
	for pkg := range lightTests {
		args = append(args, module+pkg)
	}
	out, err := exec.CommandContext(t.Context(), "go", args...).CombinedOutput()
	if err != nil {
		t.Fatalf("cannot list the dependencies of the tests: %v\n%s", err, out)
	}
	linked := map[string][]string{}
	for line := range strings.Lines(string(out)) {
		name, deps, _ := strings.Cut(line, " ")
		linked[name] = strings.Fields(deps)
	}
	contains := func(pkg, heavy string) bool {
		return slices.ContainsFunc(linked[module+pkg+".test"], func(dep string) bool { return below(dep, heavy) })
	}
	for _, heavy := range heavyPackages {
		if !contains(control, heavy) {
			t.Errorf("%s was not found in the tests of %s: update heavyPackages", heavy, control)
		}
	}
	for pkg, forbidden := range lightTests {
		for _, heavy := range forbidden {
			if contains(pkg, heavy) {
				t.Errorf("the test binary of %s contains %s, which is slow to link: use a lighter fixture, or move the "+
					"code that needs it to a package that already depends on it", pkg, heavy)
			}
		}
	}
}
