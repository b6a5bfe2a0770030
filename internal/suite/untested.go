//go:build untested_go_version

package suite

import (
	"os"
	"os/exec"
	"runtime"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/internal/goversion"
)

// The go commands that tests run do not inherit the flag -tags of "go test".
func init() {
	if strings.Contains(os.Getenv("GOFLAGS"), goversion.Tag) {
		return
	}
	if flags, err := exec.Command("go", "env", "GOFLAGS").Output(); err == nil {
		os.Setenv("GOFLAGS", goversion.Flags(runtime.Version(), strings.TrimSpace(string(flags))))
	}
}
