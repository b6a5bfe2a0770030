package workshop

import (
	"go/version"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/internal/goversion"
)

// language returns the Go version for the folder's go.mod. This is normally the version that the workshop supports, so
// that editors reject newer syntax. If the installed Go is older, language returns the installed version, so that the
// go command accepts the module.
func (f *Folder) language() string {
	lang := goversion.Language
	if installed := version.Lang(f.installedGo()); installed != "" && version.Compare(installed, lang) < 0 {
		lang = installed
	}
	return strings.TrimPrefix(lang, "go")
}

// installedGo returns the version of the go command, or "" if Go is not installed. It first tries the toolchain's
// VERSION file, which is faster than running the command. If that fails, for example because go is a version manager's
// wrapper script, it runs "go env".
func (f *Folder) installedGo() string {
	path, err := exec.LookPath("go")
	if err != nil {
		return ""
	}
	if resolved, err := filepath.EvalSymlinks(path); err == nil {
		content, _ := os.ReadFile(filepath.Join(filepath.Dir(filepath.Dir(resolved)), "VERSION"))
		if v := firstWord(content); version.IsValid(v) {
			return v
		}
	}
	cmd := exec.Command(path, "env", "GOVERSION")
	cmd.Dir = f.Dir // get the Go version that an editor in this folder would use
	cmd.Env = append(os.Environ(), "GOTOOLCHAIN=local", "GO111MODULE=off", "GOFLAGS=")
	out, _ := cmd.Output() // treat a failure as if Go were not installed
	return firstWord(out)
}

func firstWord(b []byte) string {
	if words := strings.Fields(string(b)); len(words) > 0 {
		return words[0]
	}
	return ""
}
