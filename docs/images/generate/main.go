//go:build medium

// Command generate runs ramaworkshop and records the pictures of the README. Run it in the root of the repository:
//
//	go run -tags medium ./docs/images/generate [-binary PATH]
//
// It needs Linux or macOS, and Chromium. It works in a temporary home directory, where it starts a local cluster.
package main

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"syscall"
)

// sizeLimit is the maximum total size of the pictures, in bytes.
const sizeLimit = 1_000_000

var (
	binary  = flag.String("binary", "", "the ramaworkshop `program` to run (default: build it)")
	browser = flag.String("browser", "chromium", "the Chromium or Chrome `program`")
	out     = flag.String("out", "docs/images", "the output `directory`")
	light   = flag.Bool("light", false, "use a terminal with a light background")
)

func main() {
	flag.Parse()
	if err := generate(); err != nil {
		fmt.Fprintln(os.Stderr, "generate:", err)
		os.Exit(1)
	}
}

// recorder holds the state for recording the pictures. The first error cancels ctx, so that the remaining steps do
// nothing.
type recorder struct {
	ctx      context.Context
	cancel   context.CancelCauseFunc
	home     string
	pictures map[string][]byte
}

// ok reports whether the recording can continue. A non-nil err cancels the recording.
func (r *recorder) ok(err error) bool {
	if err != nil {
		r.cancel(err)
	}
	return r.ctx.Err() == nil
}

func generate() (err error) {
	if _, err := os.Stat(*out); err != nil {
		return fmt.Errorf("%w: run the command in the root of the repository, or set -out", err)
	}
	if _, err := exec.LookPath(*browser); err != nil {
		return fmt.Errorf("%w: install Chromium, or set -browser", err)
	}
	home, err := os.MkdirTemp("", "pictures")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(home)) }()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	r := &recorder{pictures: map[string][]byte{}}
	r.ctx, r.cancel = context.WithCancelCause(ctx)
	defer r.cancel(nil)
	if r.home, err = filepath.EvalSymlinks(home); err != nil {
		return err
	}
	if *binary == "" {
		*binary = filepath.Join(home, "program")
		r.run(exec.CommandContext(r.ctx, "go", "build", "-o", *binary, "./cmd/ramaworkshop"))
	}
	if *binary, err = filepath.Abs(*binary); err != nil {
		return err
	}
	r.recordDemo()
	r.recordQuestion()
	r.recordTodo()
	r.recordApp()
	r.recordCost()
	r.recordDesigns()
	r.recordCluster()
	if err := context.Cause(r.ctx); err != nil {
		return err
	}
	return r.write()
}

// write saves the pictures. It checks all of them before it replaces any file.
func (r *recorder) write() (err error) {
	total := 0
	for name, data := range r.pictures {
		if bytes.Contains(data, []byte(filepath.Base(r.home))) {
			return fmt.Errorf("%s shows the temporary directory %s", name, r.home)
		}
		total += len(data)
	}
	if total >= sizeLimit {
		return fmt.Errorf("the pictures have %d bytes, but the limit is %d", total, sizeLimit)
	}
	for name, data := range r.pictures {
		err = errors.Join(err, os.WriteFile(filepath.Join(*out, name), data, 0o644))
	}
	return err
}

// command prepares a ramaworkshop command. The environment is isolated, so that the command cannot find the user's own
// workshop folder or cluster.
func (r *recorder) command(ctx context.Context, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, *binary, args...)
	cmd.Dir = r.home
	cmd.Env = []string{
		"HOME=" + r.home, "PATH=" + os.Getenv("PATH"), "EDITOR=vi", "TERM=xterm-256color", "COLORTERM=truecolor",
	}
	return cmd
}

// run runs a command and returns its output.
func (r *recorder) run(cmd *exec.Cmd) string {
	output, err := cmd.CombinedOutput()
	if err != nil {
		r.cancel(fmt.Errorf("%s: %w\n%s", cmd, err, output))
	}
	return string(output)
}
