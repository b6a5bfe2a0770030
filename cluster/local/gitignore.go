package local

import (
	"errors"
	"io/fs"
	"os"

	"github.com/ramaworkshop/ramaworkshop/internal/durable"
)

const (
	ignoreFile  = ".gitignore"
	ignoreRules = "# Git must not store or replace the data and secrets of the local cluster.\n*\n"
)

// IgnoreInGit adds a .gitignore file to the directory of an existing cluster, unless it has one. It ignores failures,
// because a read-only folder must still open.
func (c *Cluster) IgnoreInGit() {
	if _, err := os.Lstat(c.path(ignoreFile)); !errors.Is(err, fs.ErrNotExist) {
		return
	}
	if _, err := os.Stat(c.path("cluster.json")); err == nil {
		_ = durable.WriteFile(c.path(ignoreFile), []byte(ignoreRules), 0o644)
	}
}
