package answertest

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

// A Cache stores each verdict under the hashes of the answer and of the executable that graded it. That executable
// contains the engine, the interpreter and the exercises, so no verdict outlives a change to any of them.
type Cache struct{ dir, grader string }

// maxAge is how long the verdicts of other executables are kept.
const maxAge = 48 * time.Hour

// OpenCache opens the verdicts of the executable grader in the directory root, and deletes old ones of other graders.
func OpenCache(root, grader string) (*Cache, error) {
	executable, err := os.ReadFile(grader)
	if err != nil {
		return nil, err
	}
	name := fmt.Sprintf("%x", sha256.Sum256(executable))
	others, _ := os.ReadDir(root) // it may not exist yet
	for _, other := range others {
		if info, err := other.Info(); err == nil && other.Name() != name && time.Since(info.ModTime()) > maxAge {
			_ = os.RemoveAll(filepath.Join(root, other.Name())) // the next run retries
		}
	}
	return &Cache{filepath.Join(root, name), grader}, nil
}

// Grade returns the stored verdict on an answer, or else runs the grader. It stores only a verdict with the answer's
// expected finding, so that a timeout or a killed process affects no later run.
func (c *Cache) Grade(ctx context.Context, id string, w exercises.Wrong) (*exercises.Verdict, error) {
	file := filepath.Join(c.dir, fmt.Sprintf("%s-%x", id, sha256.Sum256(w.Text)))
	if data, err := os.ReadFile(file); err == nil {
		if v, err := Decode(data); err == nil { // a file that is damaged or still being written fails its checksum
			return v, nil
		}
	}
	cmd := exec.CommandContext(ctx, c.grader, id)
	cmd.Stdin, cmd.Stderr = bytes.NewReader(w.Text), os.Stderr
	// The engine's settings are not part of the key, so they must not affect the verdict.
	cmd.Env = slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "RAMAWORKSHOP_") })
	data, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("run the grader: %w", err)
	}
	v, err := Decode(data)
	if err != nil || !slices.ContainsFunc(v.Checks, func(c grade.Check) bool { return c.Code == w.Finding }) {
		return v, err
	}
	if err := os.MkdirAll(c.dir, 0o755); err != nil {
		return nil, err
	}
	return v, os.WriteFile(file, data, 0o644)
}
