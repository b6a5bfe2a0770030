package lint

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// TestLibraryIsCompiledOnceForTests guards the build time of the tests. If a package has both in-package tests and
// external tests, the go command recompiles everything between the external tests and the package.
func TestLibraryIsCompiledOnceForTests(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	out, err := exec.Command("go", "list", "-C", root, "-tags=medium", "-test", "-deps", "./...").Output()
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(strings.ReplaceAll(string(out), module, "")) {
		pkg, test, isVariant := strings.Cut(strings.TrimSuffix(line, ".test]\n"), " [")
		if isVariant && pkg != test && (pkg == "rama" || pkg == "cluster/client") {
			t.Errorf("the tests of %s recompile %s: make them all external, or move those that import it", test, pkg)
		}
	}
}
