package local

import (
	"os"
	"path/filepath"
	"regexp"

	"github.com/ramaworkshop/ramaworkshop/internal/redact"
)

var secretVariable = regexp.MustCompile(`^(` + redact.Prefix + `[A-Z0-9_]+)=[\s\S]`)

// NoteSecrets returns the names of secret environment variables that were set at an earlier call, but are missing now.
// Call it after starting nodes, to catch secrets that the user forgot to set. It remembers each name as an empty file.
func (c *Cluster) NoteSecrets() (missing []string, err error) {
	dir := c.path("secrets")
	for _, v := range os.Environ() {
		if m := secretVariable.FindStringSubmatch(v); m != nil {
			if err := os.MkdirAll(dir, 0o755); err != nil {
				return nil, err
			}
			if err := os.WriteFile(filepath.Join(dir, m[1]), nil, 0o644); err != nil {
				return nil, err
			}
		}
	}
	entries, _ := os.ReadDir(dir) // the directory exists only if a secret was ever set
	for _, e := range entries {
		if secretVariable.MatchString(e.Name()+"=x") && os.Getenv(e.Name()) == "" {
			missing = append(missing, e.Name())
		}
	}
	return missing, nil
}
