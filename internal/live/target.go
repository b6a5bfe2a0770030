package live

import (
	"context"

	"github.com/ramaworkshop/ramaworkshop/internal/live/clustercmd"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	"github.com/ramaworkshop/ramaworkshop/program"
)

// This file keeps the variable c equal to the target, which a clustercmd.Runner holds.

func (r *Run) connected() bool { return r.cluster.Selection().Connected }

func (r *Run) usesRealData() bool { return r.connected() || r.p.realData }

// trackSelection freezes real data if an input has failed to select a target. selector is its syntax.Scope.Selector.
func (r *Run) trackSelection(selector string, ok bool) {
	switch {
	case selector == "use" && ok:
		r.cluster.Unfreeze(clustercmd.UseFailed)
	case selector == "" || ok:
	case selector != "use":
		r.freeze(clustercmd.ConnectFailed)
	case !r.o.Simulated || r.usesRealData():
		r.freeze(clustercmd.UseFailed)
	}
	r.sendFreeze()
}

func (r *Run) sendFreeze() {
	s := r.cluster.Selection()
	r.p.session.Freeze(runenv.Freeze{Message: s.Refusal(), NoDefault: s.Frozen == clustercmd.ConnectFailed})
}

func (r *Run) freeze(f clustercmd.Freeze) {
	r.cluster.Freeze(f)
	if r.usesRealData() {
		r.note("For now, %s.", r.cluster.Selection().Refusal())
	}
}

// trackAssignment treats an assignment to c like connect, which has failed if c holds no usable cluster.
func (r *Run) trackAssignment() {
	if c := r.p.c; c.Address != "" || c.InProcess {
		r.cluster.Unfreeze(clustercmd.ConnectFailed)
	} else if r.connected() {
		r.freeze(clustercmd.OpenFailed)
	}
}

// bind assigns the target to the variable c before Go code runs, if the target has changed.
func (r *Run) bind(ctx context.Context) error {
	p, s := r.p, r.cluster.Selection()
	r.sendFreeze() // the process may be new, or a key may have selected a module
	if s.Connected {
		p.module = s.Module
	}
	if p.bound == s.Version && !p.c.Unavailable || !s.Connected && r.o.Simulated {
		return nil
	}
	var to program.Connection
	if s.Connected {
		address, _, err := s.Resolve()
		to.Address, to.TLSDir = address, s.TLSDir
		if err != nil {
			to.Failure = err.Error()
		}
	}
	a, err := p.session.Do(ctx, program.Request{Connect: &to})
	if err != nil {
		return err
	}
	p.bound = s.Version
	p.track(a)
	return r.Reload(ctx)
}

// follow changes the target if a typed input has assigned another cluster to c. before is the previous address of c.
func (r *Run) follow(ctx context.Context, before string) {
	p, old := r.p, r.cluster.Selection()
	switch {
	case p.exited || p.bound < 0:
		return
	case old.Connected && p.c.InProcess:
		r.cluster.Disconnect()
		r.note("Disconnected, because c is no longer the real cluster.")
	case p.c.Address != before && p.c.Address != "":
		r.cluster.Adopt(ctx, p.c.Address)
		p.catalog.Modules = nil // they belong to the previous cluster
	case !old.Connected:
		return
	case len(p.catalog.Modules) == 1 && old.Opened: // a short command has found the only module
		r.cluster.Replace("", p.catalog.Modules[0].Name)
	}
	now := r.cluster.Selection()
	p.bound, p.module = now.Version, now.Module
	if now.Connected && now.Version != old.Version {
		r.note("Commands now run on a real cluster, the one in c, and cannot be undone. Enter disconnect to leave it.")
	}
}

// disconnect returns to the simulation. If Go code has run since it was left, the simulation is replayed in a new
// process, so that no variable still refers to real data.
func (r *Run) disconnect() error {
	r.cluster.Unfreeze(clustercmd.ConnectFailed)
	if !r.connected() && !(r.o.Simulated && r.p.realData) {
		r.note("The prompt is not connected to a real cluster.")
		return nil
	}
	r.cluster.Disconnect()
	switch {
	case !r.o.Simulated:
		r.p.module = ""
		r.note("Disconnected. The variable c is now an in-process cluster.")
		return nil
	case r.p.realData:
		if _, err := r.restore(); err != nil {
			return err
		}
		r.note("Disconnected. The simulation is as you left it, without the variables that you have declared since.")
	default:
		r.note("Disconnected. The simulation is as you left it.")
	}
	return r.Reload(r.ctx)
}
