package clustercmd

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/internal/live"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// exitTimeout is how long an interrupted command may take to report its outcome, before it is killed.
const exitTimeout = 3 * time.Second

// runLines runs command lines in order, until one fails. It runs none of them if any is unsupported.
func (r *Runner) runLines(ctx context.Context, t Target, lines []commandLine, emit func(live.Output)) error {
	for _, l := range lines {
		switch word := l.args[0]; {
		case word == "cluster" && t.Address != "":
			return fmt.Errorf("cluster manages only a local cluster, but the prompt is connected to %s", t.Address)
		case word == "inspect":
			return errors.New("the panes already inspect this cluster; enter status for its workers and tasks")
		case !has(cliCommands, word) && !slices.Contains(otherCommands, word):
			if like := nearestCommand(word); like != "" {
				return fmt.Errorf("%q is not a command of this prompt; did you mean %s?", word, like)
			}
			return fmt.Errorf("%q is not a command of this prompt; enter, for example, status, append or select", word)
		}
	}
	var mu sync.Mutex
	write := func(text string) {
		mu.Lock()
		defer mu.Unlock()
		emit(live.Output{Kind: live.Printed, Text: text})
	}
	var wg sync.WaitGroup
	errs := make([]error, len(lines))
	for i, l := range lines {
		if l.background {
			wg.Go(func() { errs[i] = r.runProcess(ctx, t, l.args, write) })
		} else if errs[i] = r.runProcess(ctx, t, l.args, write); errs[i] != nil {
			break
		}
	}
	wg.Wait()
	return errors.Join(errs...)
}

func (r *Runner) runProcess(ctx context.Context, t Target, args []string, write func(string)) error {
	self, err := os.Executable()
	if err != nil {
		return err
	}
	for i := 1; i < len(args); i++ {
		if slices.Contains([]string{"--source", "--file", "run"}, args[i-1]) {
			args[i] = r.inputFile(args[i])
		}
	}
	cmd := exec.CommandContext(ctx, self, args...)
	cmd.Args[0] = os.Args[0] // a test binary chooses its role by this name
	if r.Files != "" {
		cmd.Dir = workshop.Around(r.Files) // the lessons give paths relative to the workshop folder
	}
	if t.Dir != "" && !slices.Contains(args, "--dir") {
		// Without --dir, a command falls back to the default address if the folder has no cluster. The flag is omitted
		// where possible, because commands repeat it in their advice.
		_, _, err := t.Resolve()
		if cmd.Dir != t.Dir || err != nil && args[0] != "cluster" {
			cmd.Args = slices.Insert(cmd.Args, 1, "--dir", t.Dir)
		}
	}
	cmd.Env = append(cmd.Environ(), "RAMAWORKSHOP_CLUSTER="+t.Address, "RAMAWORKSHOP_TLS_DIR="+t.TLSDir)
	out := &lineWriter{write: write}
	cmd.Stdout, cmd.Stderr, cmd.WaitDelay = out, out, exitTimeout
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
	err = cmd.Run()
	if len(out.partial) > 0 {
		write(string(out.partial) + "\n")
	}
	if err != nil {
		return fmt.Errorf("%s: %w", args[0], err)
	}
	r.followDeployment(ctx, t, args)
	return nil
}

// followDeployment selects the module that a successful command has deployed.
func (r *Runner) followDeployment(ctx context.Context, t Target, args []string) {
	if args[0] != "deploy" && args[0] != "scale" || slices.Contains(args, "--help") {
		return
	}
	state, err := stateOf(ctx, t)
	if now, _ := r.Target(); err == nil && now == t {
		r.Use(NewestModule(state))
	}
}

// inputFile returns the path of the named file in r.Files if that exists, and otherwise the name.
func (r *Runner) inputFile(name string) string {
	if r.Files == "" || !filepath.IsLocal(name) {
		return name
	}
	path := filepath.Join(r.Files, name)
	if _, err := os.Stat(path); err != nil {
		return name
	}
	return path
}

// A lineWriter passes on whole lines, so that the output of concurrent commands does not mix within a line.
type lineWriter struct {
	write   func(string)
	partial []byte
}

// maxPartialLine limits the memory for the output of a program that never ends its line.
const maxPartialLine = 1 << 20

func (w *lineWriter) Write(p []byte) (int, error) {
	w.partial = append(w.partial, p...)
	end := bytes.LastIndexByte(w.partial, '\n') + 1
	if len(w.partial) > maxPartialLine {
		end = len(w.partial)
	}
	if end > 0 {
		w.write(string(w.partial[:end]))
		w.partial = w.partial[end:]
	}
	return len(p), nil
}
