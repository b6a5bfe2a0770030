package webui

import (
	"context"
	"maps"
	"slices"
	"sync"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
)

// problemList is the data of the template "problems".
type problemList struct {
	// Modules has up to maxTroubles modules with problems, and More counts the others.
	Modules []status.Row
	More    int
	// Unchecked counts the running modules whose workers have not answered yet, or were not asked.
	Unchecked int

	WithDetails, WithRemedies bool
}

// modulesOfPage returns the modules whose problems the page shows: its own module, or else all. Those that match the
// page's search come first.
func (a *pageRequest) modulesOfPage() []*meta.Module {
	var found, others []*meta.Module
	own, all := a.r.PathValue("module"), a.snapshot.State.Modules
	for _, name := range slices.Sorted(maps.Keys(all)) {
		switch {
		case own != "" && name != own:
		case matches(name, a.r.FormValue("find")):
			found = append(found, all[name])
		default:
			others = append(others, all[name])
		}
	}
	return append(found, others...)
}

// startChecks asks up to maxSurveyed workers of the given modules for their health, without waiting for them.
func (a *pageRequest) startChecks(modules []*meta.Module) {
	c, err := a.Open(a.ctx)
	if err != nil { // the page then shows the modules as unchecked
		return
	}
	a.healths = map[string]func() *status.Health{}
	a.checks.expire()
	workers := 0
	for _, m := range modules {
		if status.Checkable(m) && workers < maxSurveyed {
			workers += len(m.Now().Workers)
			ask := func() status.Health { return status.HealthOf(context.WithoutCancel(a.ctx), c, m) }
			a.healths[m.Name] = sync.OnceValue(a.checks.start(a.ctx, m, ask))
		}
	}
}

// health returns the answers of a module's workers, or nil if they do not arrive in time for this page.
func (a *pageRequest) health(module string) *status.Health {
	if wait := a.healths[module]; wait != nil {
		return wait()
	}
	return nil
}

// checked returns the row of a module with its problems.
func (a *pageRequest) checked(m *meta.Module) status.Row {
	h := a.health(m.Name)
	return h.Evidence(m, a.snapshot.Leader == "").Checked(m, h)
}

func (a *pageRequest) listProblems(modules []*meta.Module) (list problemList) {
	for _, m := range modules {
		r := a.checked(m)
		if r.Unchecked {
			list.Unchecked++
		}
		switch {
		case len(r.Problems) == 0:
		case len(list.Modules) < maxTroubles:
			list.Modules = append(list.Modules, r)
		default:
			list.More++
		}
	}
	return list
}
