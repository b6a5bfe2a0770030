package webui

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry/monitoring"
)

// maxModules is the maximum number of modules on the overview page.
const maxModules = 100

type modulesBody struct {
	listed[moduleRow]
	Troubles []trouble
	// More is the number of problems omitted from Troubles.
	//
	// Unasked is the number of modules whose workers were not queried.
	More, Unasked int
	Latest        []operation
	NoHistory     bool
}

type moduleRow struct {
	status.Row
	Vitals   []vital
	module   *meta.Module
	readings *readings
}

// Urgency levels of a module, most urgent first. The overview page is sorted by urgency.
const (
	unavailable = iota
	impaired
	troubled
	changing
	healthy
)

func (r moduleRow) urgency() int {
	switch {
	case r.Condition == status.Condition(status.Down), r.State == meta.Failed:
		return unavailable
	case r.Condition == status.Degraded:
		return impaired
	case len(r.Problems) > 0, r.Reason != "", r.Detail != "", r.Condition == status.Unknown, len(r.readings.troubles) > 0:
		return troubled
	case r.State != meta.Running:
		return changing
	}
	return healthy
}

// Attention reports whether the module has a problem.
func (r moduleRow) Attention() bool { return r.urgency() < changing }

func (r moduleRow) searchText() string { return r.Name + " " + string(r.Condition) }

func sortModules(rows []moduleRow) {
	slices.SortFunc(rows, func(a, b moduleRow) int {
		return cmp.Or(cmp.Compare(a.urgency(), b.urgency()), strings.Compare(a.Name, b.Name))
	})
}

// modules builds the overview page. It queries the conductors, the workers and the monitoring module at the same
// time.
func (a *pageRequest) modules() (string, any, error) {
	find, recorded := a.r.FormValue("find"), status.Evidence{NoLeader: a.snapshot.Leader == ""}
	var rows []moduleRow
	for m := range maps.Values(a.snapshot.State.Modules) {
		rows = append(rows, moduleRow{Row: recorded.Row(m), module: m, readings: &readings{}})
	}
	sortModules(rows)
	// One page load may query only a limited number of workers. Pick out the modules that the page will show, so that
	// their workers are queried first.
	var shown, others []*meta.Module
	for _, r := range rows {
		if matches(r.searchText(), find) && len(shown) < maxModules {
			shown = append(shown, r.module)
		} else {
			others = append(others, r.module)
		}
	}
	var conductors []status.Conductor
	var past map[string]history
	var wg sync.WaitGroup
	wg.Go(func() { conductors = status.Conductors(a.ctx, a.nodes, a.Dial) })
	wg.Go(func() { past = a.historiesOf(shown) })
	surveyed := a.survey(slices.Concat(shown, others))
	wg.Wait()
	for i := range rows {
		r := &rows[i]
		if surveyed[r.Name] != nil {
			r.readings = surveyed[r.Name]
			r.Row = a.evidence(r.module, r.readings.workers).Row(r.module)
		}
		if checked := a.checked(r.module); len(checked.Problems) > 0 {
			r.Row = checked
		}
	}
	sortModules(rows)
	b := modulesBody{
		listed: filterRows(find, rows, moduleRow.searchText), Troubles: a.notes(conductors, rows),
		Unasked: len(rows) - len(surveyed), Latest: a.latestOperations(a.snapshot.State.Log, 5),
		NoHistory: a.newCharts().Missing,
	}
	if b.More = max(0, len(b.Troubles)-maxTroubles); b.More > 0 {
		b.Troubles = b.Troubles[:maxTroubles]
	}
	b.Rows = b.Rows[:min(len(b.Rows), maxModules)]
	for i, r := range b.Rows {
		b.Rows[i].Vitals = r.readings.vitals(r.module, past[r.Name])
	}
	return "Modules", b, nil
}

// historiesOf returns the recent metrics of the given modules, or nil if the monitoring module is unavailable.
func (a *pageRequest) historiesOf(modules []*meta.Module) map[string]history {
	if charts := a.newCharts(); !charts.available() {
		return nil
	}
	c, err := a.Open(a.ctx)
	if err != nil {
		return nil
	}
	var names []string
	for _, m := range modules {
		names = append(names, m.Name)
	}
	return a.histories.get(a.ctx, names, func(ctx context.Context, module string) (history, error) {
		return monitoring.SummaryOf(ctx, c, module, monitoring.Recent.WithPeaks())
	})
}

// notes lists the faults of the cluster, and then the modules' failed operations, restarts and load.
func (a *pageRequest) notes(conductors []status.Conductor, rows []moduleRow) (out []trouble) {
	if s := status.Divergence(conductors); s != "" {
		out = append(out, trouble{What: s})
	}
	for _, s := range a.nodes.Problems() {
		out = append(out, trouble{What: s})
	}
	for _, n := range a.nodes {
		if n.State == api.NodeFailed {
			out = append(out, trouble{Node: n.Name, What: nodeFailure(a.snapshot.State, n.Name)})
		}
	}
	for _, r := range rows {
		if r.Reason != "" && r.State != meta.Failed {
			out = append(out, trouble{Module: r.Name, What: r.Reason})
		}
		if r.Detail != "" && len(r.Problems) == 0 {
			out = append(out, trouble{Module: r.Name, What: r.Summary(), Predicate: true})
		}
		for _, t := range r.readings.troubles {
			out = append(out, trouble{Module: t.Module, Topology: t.Topology, What: t.What})
		}
	}
	return out
}
