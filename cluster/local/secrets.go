package local

import (
	"os"
	"path/filepath"
	"regexp"

	"github.com/ramaworkshop/ramaworkshop/internal/redact"
)

var secretVariable = regexp.MustCompile(`^(` + redact.Prefix + `[A-Z0-9_]+)=[\s\S]`)

// NoteSecrets saves the names of the secret environment variables that are set, and returns any saved names that are no
// longer set. Call it after starting nodes, to catch secrets that the user forgot.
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
