// Package library locates the source code of this Go module, which is needed to compile users' programs.
package library

import (
	"errors"
	"os"
	"path/filepath"
	"runtime"
)

// ErrNotFound is returned by Dir.
var ErrNotFound = errors.New("the source code of ramaworkshop is neither where this command was built, nor beside " +
	"the command as in a release archive")

// Dir returns the directory with the source code of this command's release.
func Dir() (string, error) {
	_, source, _, _ := runtime.Caller(0) // not an absolute path in a release, which is built with -trimpath
	executable, _ := os.Executable()
	return find(source, executable)
}

func find(source, executable string) (string, error) {
	if resolved, err := filepath.EvalSymlinks(executable); err == nil {
		executable = resolved
	}
	for _, dir := range []string{
		filepath.Join(filepath.Dir(source), "../.."),                             // a clone
		filepath.Join(filepath.Dir(executable), "packaging/made/library"),        // an archive
		filepath.Join(filepath.Dir(executable), "../share/ramaworkshop/library"), // the Debian package
	} {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil && filepath.IsAbs(dir) {
			return dir, nil
		}
	}
	return "", ErrNotFound
}
