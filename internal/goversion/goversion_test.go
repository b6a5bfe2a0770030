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
	if first, _, _ := strings.Cut(string(out), Select); !strings.Contains(first, "-tags "+Tag) {
		t.Errorf("go build does not offer the tag first:\n%s", out)
	}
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
		"README.md":          "-tags " + Tag,
		".ci/long":           "GOTOOLCHAIN=" + Tagged,
		"docs/install.md":    Select,
	} {
		if b, err := os.ReadFile("../../" + file); err != nil || !strings.Contains(string(b), want) {
			t.Errorf("%s does not contain %q (%v)", file, want, err)
		}
	}
}

func TestTooNew(t *testing.T) {
	for v, want := range map[string]bool{"go1.26.8": false, "go1.27.9": false, "go1.28rc1": false, "go1.99.0": true, "devel": false} {
		if TooNew(v) != want {
			t.Errorf("TooNew(%q) = %v", v, !want)
		}
	}
}

func TestFlags(t *testing.T) {
	for _, c := range []struct{ version, flags, want string }{
		{"go1.27.9", "-tags=a", "-tags=a"},
		{"go1.28rc1", "", "-tags=" + Tag},
		{"go1.28.2 (Red Hat 1.28.2-1)", "-mod=mod", "-mod=mod -tags=" + Tag},
		{"go1.28.0", "-tags=a '--tags=b c'", "-tags=a '--tags=b c' -tags=b,c," + Tag},
		{"go1.99.0", "-tags=a", "-tags=a"},
	} {
		if got := Flags(c.version, c.flags); got != c.want {
			t.Errorf("Flags(%q, %q) = %q, want %q", c.version, c.flags, got, c.want)
		}
	}
}
