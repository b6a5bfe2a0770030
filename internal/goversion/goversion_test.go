package goversion

import (
	"os"
	"os/exec"
	"strings"
	"testing"
)

// lowerModule undoes the version that "go mod init" writes, which would override Select.
var lowerModule = "go mod edit -go=" + strings.TrimPrefix(Language, "go") + ".0"

// Naming untested.go on the command line overrides its build constraint.
func TestNewerGoIsToldWhatToRun(t *testing.T) {
	out, err := exec.Command("go", "build", "untested.go").CombinedOutput()
	for _, want := range []string{Select, "GOTOOLCHAIN is set in your environment", lowerModule} {
		if err == nil || !strings.Contains(string(out), want) {
			t.Errorf("go build: %v, want a failure that shows %q:\n%s", err, want, out)
		}
	}
}

func TestVersionsAgree(t *testing.T) {
	for file, want := range map[string]string{
		"go.mod":             "\ngo " + strings.TrimPrefix(Language, "go") + ".0\n",
		"interp/REFUSALS.md": "Go " + strings.TrimPrefix(Language, "go"),
		"docs/install.md":    Select,
	} {
		if b, err := os.ReadFile("../../" + file); err != nil || !strings.Contains(string(b), want) {
			t.Errorf("%s does not contain %q (%v)", file, want, err)
		}
	}
}

func TestTooNew(t *testing.T) {
	for v, want := range map[string]bool{"go1.26.8": false, "go1.27.9": false, "go1.28rc1": true, "devel": false} {
		if TooNew(v) != want {
			t.Errorf("TooNew(%q) = %v", v, !want)
		}
	}
}
