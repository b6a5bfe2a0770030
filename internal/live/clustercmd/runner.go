package clustercmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/ramaworkshop/ramaworkshop/cluster/local"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/program"
)

// Runner holds the target of one prompt, and runs its cluster commands. The title, the panes, the commands and the
// variable c all follow that target. The methods are safe for concurrent use.
type Runner struct {
	// Home is the cluster that connect selects by default.
	Home Target
	// Files is the directory of the exercise or project, in which input files are looked up first. It may be "".
	Files string
	// ReadOnly refuses the commands that can change a cluster.
	ReadOnly bool

	visit atomic.Pointer[Visit]

	mu       sync.Mutex
	selected Selection
	catalog  Catalog
}

// Selection is the target of a prompt: the simulation, or a real cluster and one of its modules.
type Selection struct {
	Target
	Connected bool
	// Opened is set if Go code has opened the cluster. Short commands then expand to Go, as in a simulation.
	Opened bool
	// Module is "" until the cluster has a module.
	Module string
	// Version changes when an earlier connection to the cluster becomes useless.
	Version int
	// Frozen is set if the user has since failed to select another target.
	Frozen Freeze
}

// Selection returns the target.
func (r *Runner) Selection() Selection {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.selected
}

func (r *Runner) change(f func(*Selection)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	f(&r.selected)
}

func (r *Runner) replace(s Selection) {
	r.change(func(old *Selection) {
		s.Version = old.Version + 1
		*old, r.catalog = s, Catalog{}
	})
}

// Connect selects a cluster, without contacting it.
func (r *Runner) Connect(t Target) { r.replace(Selection{Target: t, Connected: true}) }

// Disconnect selects the simulation.
func (r *Runner) Disconnect() { r.replace(Selection{}) }

// Adopt selects the cluster that Go code has opened at an address, unless it is already selected.
func (r *Runner) Adopt(ctx context.Context, address string) {
	old := r.Selection()
	t := At(address, cmp.Or(old.TLSDir, os.Getenv(program.TLSVariable)))
	for _, known := range []Target{r.Home, old.Target} {
		if known.has(address) {
			t = known
		}
	}
	if !old.Connected || t != old.Target {
		_, _ = t.State(ctx) // to learn the other nodes
		r.replace(Selection{Target: t, Connected: true, Opened: true})
	}
}

// has reports whether an address is that of a known node.
func (t Target) has(address string) bool {
	if c, err := local.At(t.Dir); t.Dir != "" && err == nil {
		nodes, _ := c.Nodes()
		return slices.ContainsFunc(nodes, func(n *local.Node) bool { return n.RPC == address })
	}
	return t.Address == address || t.peers != nil && slices.Contains(t.peers.load().addresses, address)
}

// Target returns the selected cluster, or Home if the Runner is not connected.
func (r *Runner) Target() (t Target, connected bool) {
	s := r.Selection()
	return cmp.Or(s.Target, r.Home), s.Connected
}

// Use selects the module of the short commands.
func (r *Runner) Use(module string) {
	r.change(func(s *Selection) { s.Module = module })
	r.Unfreeze(UseFailed)
}

// Replace selects a module if old is still selected, and reports whether that is so. Unlike Use, it ends no Freeze.
func (r *Runner) Replace(old, module string) (replaced bool) {
	r.change(func(s *Selection) {
		if replaced = s.Module == old; replaced {
			s.Module = module
		}
	})
	return replaced
}

// Module returns the selected module, or "".
func (r *Runner) Module() string { return r.Selection().Module }

// Status names the selected module and cluster. It returns "" if the Runner is not connected.
func (r *Runner) Status(n brief.Notation) string {
	s := r.Selection()
	if !s.Connected {
		return ""
	}
	status := strings.TrimPrefix(s.Module+n.And()+"REAL CLUSTER ("+cmp.Or(s.Address, "local")+")", n.And())
	if r.ReadOnly || s.Frozen != NotFrozen {
		status += n.And() + "read-only"
	}
	return status
}

// RunConnect runs the command connect, which also selects the module that was deployed last.
func (r *Runner) RunConnect(ctx context.Context, args []string) (err error) {
	t := r.Home
	switch {
	case len(args) == 1 && !strings.HasPrefix(args[0], "-"):
		t = At(args[0], cmp.Or(r.Home.TLSDir, os.Getenv(program.TLSVariable)))
	case len(args) == 3 && args[1] == "--tls-dir":
		t = At(args[0], InputFile(r.Files, args[2]))
	case len(args) > 0:
		return errors.New("usage: connect [ADDRESS [--tls-dir DIR]]")
	}
	if t.TLSDir != "" {
		if t.TLSDir, err = filepath.Abs(t.TLSDir); err != nil {
			return err
		}
	}
	s := Selection{Target: t, Connected: true}
	switch state, err := t.State(ctx); {
	case err == nil:
		s.Module = NewestModule(state)
	case errors.Is(ctx.Err(), context.Canceled):
		return errors.New("cannot connect: interrupted")
	case t.Dir == "", ctx.Err() != nil: // a local cluster need not be running: the next command may start it
		return fmt.Errorf("cannot connect: %w", err)
	}
	r.replace(s)
	return nil
}

// RunUse runs the command use.
func (r *Runner) RunUse(ctx context.Context, module string) error {
	state, err := r.Selection().State(ctx)
	if err != nil {
		return err
	}
	if module, err = findModule(state, module); err == nil {
		r.Use(module)
	}
	return err
}
