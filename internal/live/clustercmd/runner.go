package clustercmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/internal/live"
	"github.com/ramaworkshop/ramaworkshop/internal/near"
)

// Runner runs the cluster commands of one prompt. Until it is connected, it handles only connect and disconnect. Its
// methods are safe for concurrent use.
type Runner struct {
	// Home is the cluster that connect selects by default.
	Home Target
	// Files is the directory of the exercise or project, in which input files are looked up first. It may be "".
	Files string

	mu        sync.Mutex
	target    Target
	connected bool
	module    string
	catalog   Catalog
}

// Connect selects a cluster, without contacting it.
func (r *Runner) Connect(t Target) { r.setTarget(t, true) }

func (r *Runner) setTarget(t Target, connected bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.target, r.connected, r.module, r.catalog = t, connected, "", Catalog{}
}

// Target returns the selected cluster, or Home if the Runner is not connected.
func (r *Runner) Target() (t Target, connected bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return cmp.Or(r.target, r.Home), r.connected
}

// Use selects the module of the short commands.
func (r *Runner) Use(module string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.module = module
}

// Replace is like Use, but only if old is still selected. It reports whether that is so.
func (r *Runner) Replace(old, module string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.module != old {
		return false
	}
	r.module = module
	return true
}

// Module returns the selected module, or "".
func (r *Runner) Module() string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.module
}

// Status names the selected module and cluster. It returns "" if the Runner is not connected.
func (r *Runner) Status() string {
	t, connected := r.Target()
	if !connected {
		return ""
	}
	return strings.TrimPrefix(r.Module()+" · REAL CLUSTER ("+cmp.Or(t.Address, "local")+")", " · ")
}

// Handles reports whether text is for Run, as opposed to the Go evaluator. It does no I/O.
func (r *Runner) Handles(text string) bool {
	words := strings.Fields(text)
	switch {
	case len(words) == 0:
		return false
	case len(words) > 1 && continuesGo.MatchString(words[1]):
		return false
	case words[0] == "connect", words[0] == "disconnect", words[0] == programName:
		return true
	}
	_, connected := r.Target()
	_, short := live.Parse(text)
	helpOrComment := text == live.Help || words[0] == "#"
	misspelled := twoWords.MatchString(text) && !token.IsKeyword(words[0]) && nearestCommand(words[0]) != ""
	return connected && (short || helpOrComment || has(cliCommands, words[0]) || misspelled || text == "inspect")
}

// twoWords matches the start of a command line that cannot be Go, unless its first word is a keyword.
var twoWords = regexp.MustCompile(`^\pL+ +(--)?\pL`)

// nearestCommand returns the command that a word resembles, or "".
func nearestCommand(word string) string {
	var names []string
	for _, c := range cliCommands {
		names = append(names, c.Name)
	}
	return near.Name(word, names)
}

// Run runs an input, and returns when all of its commands have exited. Cancelling ctx interrupts them. The calls of
// emit do not overlap.
func (r *Runner) Run(ctx context.Context, text string, emit func(live.Output)) error {
	t, connected := r.Target()
	if c, ok := live.Parse(text); ok && connected && !isCommandLine(c) {
		return r.runShort(ctx, t, c, emit)
	}
	lines, err := split(text)
	if err != nil || len(lines) == 0 {
		return err
	}
	switch args := lines[0].args; {
	case len(lines) == 1 && args[0] == "connect":
		return r.connect(ctx, args[1:], emit)
	case len(lines) == 1 && args[0] == "disconnect":
		r.setTarget(Target{}, false)
		emit(live.Output{Kind: live.Note, Text: "Commands now run in the simulation."})
		return nil
	case text == live.Help:
		emit(live.Output{Kind: live.Result, Text: usage()})
		return nil
	case !connected:
		return errors.New("this prompt runs a simulation: enter connect to run commands on a real cluster")
	}
	return r.runLines(ctx, t, lines, emit)
}

func (r *Runner) connect(ctx context.Context, args []string, emit func(live.Output)) (err error) {
	t := r.Home
	switch {
	case len(args) == 1 && !strings.HasPrefix(args[0], "-"):
		t = Target{Address: args[0], TLSDir: cmp.Or(r.Home.TLSDir, os.Getenv("RAMAWORKSHOP_TLS_DIR"))}
	case len(args) == 3 && args[1] == "--tls-dir":
		t = Target{Address: args[0], TLSDir: r.inputFile(args[2])}
	case len(args) > 0:
		return errors.New("usage: connect [ADDRESS [--tls-dir DIR]]")
	}
	if t.TLSDir != "" {
		if t.TLSDir, err = filepath.Abs(t.TLSDir); err != nil {
			return err
		}
	}
	// A local cluster need not be running, because the next command may start it.
	if t.Dir == "" {
		if _, err := stateOf(ctx, t); err != nil {
			return fmt.Errorf("cannot connect: %w", err)
		}
	}
	r.Connect(t)
	emit(live.Output{Kind: live.Note, Text: "Commands now run on a real cluster, and cannot be undone."})
	return nil
}

func stateOf(ctx context.Context, t Target) (*meta.State, error) {
	c, err := t.Open(ctx)
	if err != nil {
		return nil, err
	}
	defer c.Close()
	seen, err := c.Node().State(ctx, api.StateQuery{})
	if err != nil {
		return nil, err
	}
	return seen.State, nil
}
