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
	"strconv"
	"sync"
	"syscall"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/internal/live/syntax"
	"github.com/ramaworkshop/ramaworkshop/internal/oserr"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// exitTimeout is how long an interrupted command may take to report its outcome, before it is killed.
const exitTimeout = 3 * time.Second

// runLines runs command lines in order, until one fails.
func (c *Command) runLines(ctx context.Context, lines []syntax.CommandLine, out Output) error {
	var mu sync.Mutex
	out = Output{Print: locking(&mu, out.Print), Note: locking(&mu, out.Note)}
	var wg sync.WaitGroup
	errs := make([]error, len(lines))
	for i, l := range lines {
		if l.Background {
			wg.Go(func() { errs[i] = c.runLine(ctx, l.Args, out) })
		} else if errs[i] = c.runLine(ctx, l.Args, out); errs[i] != nil {
			break
		}
	}
	wg.Wait()
	return errors.Join(errs...)
}

func locking(mu *sync.Mutex, f func(string)) func(string) {
	return func(text string) {
		mu.Lock()
		defer mu.Unlock()
		f(text)
	}
}

// runLine runs a command line. A deployment selects its module.
func (c *Command) runLine(ctx context.Context, args []string, out Output) error {
	in := c.parse(args)
	defer c.r.noteVisit(in)
	t := c.selected.Target
	var before *meta.State
	if in.runs("deploy") && !in.isOn("dry-run") {
		before, _ = t.State(ctx) // the command reports an unreachable cluster
	}
	if err := c.runProcess(ctx, args, out.Print); err != nil {
		return err
	}
	if in.runs("cluster down") {
		c.r.change(func(s *Selection) { s.Version++ })
	}
	if before == nil {
		return nil
	}
	after, err := t.State(ctx)
	if err != nil {
		return nil // the deployment itself has succeeded
	}
	name, old := NewestModule(after), c.selected.Module
	if instanceNumber(after, name) != instanceNumber(before, name) && c.use(old, name) && old != "" && old != name {
		out.Note("Now using " + name + ".")
	}
	return nil
}

func instanceNumber(s *meta.State, module string) uint64 {
	if m := s.Modules[module]; m != nil && m.Now() != nil {
		return m.Now().Number
	}
	return 0
}

// use selects a module, unless the user has changed the target since old was selected.
func (c *Command) use(old, module string) bool {
	return c.r.Selection().Target == c.selected.Target && c.r.Replace(old, module)
}

// BrowseHintVariable is the environment variable that passes Command.BrowseHint to the process of a command.
const BrowseHintVariable = "RAMAWORKSHOP_BROWSE_HINT"

// TypedVariable passes Command.Typed in the same way.
const TypedVariable = "RAMAWORKSHOP_PROMPT_TYPED"

// FilesVariable passes Runner.Files in the same way. The process knows which of its arguments are files.
const FilesVariable = "RAMAWORKSHOP_PROMPT_FILES"

func (c *Command) runProcess(ctx context.Context, args []string, write func(string)) error {
	r, t := c.r, c.selected.Target
	self, err := os.Executable()
	if err != nil {
		return err
	}
	cmd := exec.CommandContext(ctx, self, args...)
	cmd.Args[0] = os.Args[0] // a test binary chooses its role by this name
	if r.Files != "" {
		cmd.Dir = workshop.Around(r.Files) // the lessons give paths relative to the workshop folder
	}
	if t.Dir != "" {
		// Without --dir, a command falls back to the default address if the folder has no cluster. The flag is omitted
		// where possible, because commands repeat it in their advice. The user's own --dir follows, and overrides it.
		_, _, err := t.Resolve()
		if cmd.Dir != t.Dir || err != nil && args[0] != "cluster" {
			cmd.Args = slices.Insert(cmd.Args, 1, "--dir", t.Dir)
		}
	}
	if t.Address != "" {
		t.Address, _, _ = t.Resolve() // the command reports a bad certificate
	}
	cmd.Env = append(cmd.Environ(), "RAMAWORKSHOP_CLUSTER="+t.Address, "RAMAWORKSHOP_TLS_DIR="+t.TLSDir,
		BrowseHintVariable+"="+c.BrowseHint, FilesVariable+"="+r.Files, TypedVariable+"="+strconv.FormatBool(c.Typed))
	out := &lineWriter{write: write}
	cmd.Stdout, cmd.Stderr, cmd.WaitDelay = out, out, exitTimeout
	interruptOnCancel(cmd)
	err = cmd.Run()
	if errors.Is(err, syscall.E2BIG) {
		return fmt.Errorf("%s: nothing was sent, because the input is too long for a command line; shorten it, or "+
			"call the cluster c from Go", args[0])
	}
	if len(out.partial) > 0 {
		write(string(out.partial) + "\n")
	}
	killed := oserr.Signaled(cmd.ProcessState) || cmd.ProcessState.ExitCode() == killedStatus
	if err != nil && ctx.Err() != nil && killed { // it ended before it could say so itself
		return fmt.Errorf("%s: interrupted", args[0])
	}
	if err != nil {
		return fmt.Errorf("%s: %w", args[0], err)
	}
	return nil
}

// InputFile returns the path of the named file in dir if that exists, and otherwise the name. dir may be "".
func InputFile(dir, name string) string {
	if dir == "" || !filepath.IsLocal(name) {
		return name
	}
	path := filepath.Join(dir, name)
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
