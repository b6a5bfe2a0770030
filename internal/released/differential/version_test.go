//go:build unix && medium

package differential

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/internal/released"
	"github.com/ramaworkshop/ramaworkshop/program"
)

// A version is a release or the current code. Without a binary, it can only interpret programs, in the test's own code.
type version struct {
	name, source string
	// binary is the command, and driver is the compiled form of the generated programs.
	binary, driver string
}

// timeLimit is reached only by a process that hangs.
const timeLimit = 8 * time.Minute

func latestRelease(t *testing.T) *version {
	name := released.Latest()
	return &version{name: name, source: released.Source(t, name), binary: released.Executable(t, name)}
}

// buildTree compiles the command of the code that is compared with the release.
func buildTree(t *testing.T) *version {
	v := &version{name: "the tree", source: *tree, binary: filepath.Join(t.TempDir(), "ramaworkshop")}
	v.goBuild(t, v.binary, "./cmd/ramaworkshop")
	return v
}

func (v *version) goBuild(t *testing.T, output string, args ...string) {
	flags := []string{"build", "-C", v.source, "-buildvcs=false", "-ldflags=-s -w", "-o", output}
	mustRun(t, exec.Command("go", append(flags, args...)...))
}

// command returns a process that runs in dir, which is also its home directory.
func command(t *testing.T, dir, binary string, args ...string) *exec.Cmd {
	ctx, cancel := context.WithTimeout(context.Background(), timeLimit)
	t.Cleanup(cancel)
	cmd := exec.CommandContext(ctx, binary, args...)
	cmd.Dir, cmd.Env = dir, []string{"HOME=" + dir, "PATH=" + os.Getenv("PATH"), "TMPDIR=" + os.TempDir()}
	return cmd
}

// output runs a process. If it fails, the error includes its standard error.
func output(cmd *exec.Cmd) (stdout, stderr string, err error) {
	var out, problems strings.Builder
	cmd.Stdout, cmd.Stderr = &out, &problems
	if err = cmd.Run(); err != nil {
		err = fmt.Errorf("%s: %w\n%s", cmd, err, &problems)
	}
	return out.String(), problems.String(), err
}

func mustRun(t *testing.T, cmd *exec.Cmd) string {
	t.Helper()
	stdout, _, err := output(cmd)
	if err != nil {
		t.Fatal(err, stdout)
	}
	return stdout
}

// interpret runs the program that target names, relative to dir.
func (v *version) interpret(t *testing.T, dir, target string) (stdout, stderr string, err error) {
	if v.binary != "" {
		return output(command(t, dir, v.binary, "run", target, "--timeout", timeLimit.String()))
	}
	files, err := program.FindFiles(filepath.Join(dir, target), true)
	if err != nil {
		return "", "", err
	}
	var printed strings.Builder
	out, err := program.Run(t.Context(), files.First, program.RunOptions{
		Beside: files.Beside, Stdout: &printed, Stderr: io.Discard, Timeout: timeLimit, RealData: true,
	})
	if err == nil && len(out.Mistakes) > 0 {
		err = errors.New(out.Mistakes[0].String())
	}
	return printed.String(), strings.Join(files.Notes, "\n"), err
}

// writeFiles returns a new directory with the given files.
func writeFiles(t *testing.T, files map[string]string) string {
	dir := t.TempDir()
	for name, text := range files {
		path := filepath.Join(dir, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, []byte(text), 0o644)); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}
