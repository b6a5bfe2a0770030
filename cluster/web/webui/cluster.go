package webui

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// maxRows is the maximum number of rows in a list.
const maxRows = 200

// listed[R] holds the rows of a table that match a search, truncated to maxRows.
type listed[R any] struct {
	Rows  []R
	Find  string // the filter text
	Found int
	All   int
}

// filterRows returns up to maxRows rows that contain the search text.
func filterRows[R any](search string, all []R, text func(r R) string) listed[R] {
	out := listed[R]{Find: search, All: len(all)}
	for _, r := range all {
		if !matches(text(r), search) {
			continue
		}
		if out.Found++; out.Found <= maxRows {
			out.Rows = append(out.Rows, r)
		}
	}
	return out
}

func matches(text, search string) bool {
	return strings.Contains(strings.ToLower(text), strings.ToLower(strings.TrimSpace(search)))
}

// trouble is a fault of the cluster, or a note about a module that is not one of its problems.
type trouble struct {
	Module, Topology, Node string // the affected objects
	What                   string
	// Predicate makes the page print the module's name before What, as in "Shop is degraded".
	Predicate bool
}

// maxTroubles is the maximum number of problems shown on a page.
const maxTroubles = 20

// operation is an entry of the operation log. The There field is true if the entry's module still exists, so that the
// page can link to the module.
type operation struct {
	meta.Operation
	There bool
}

// nodeFailure returns a message that explains how a node's failure affects its workers.
func nodeFailure(s *meta.State, node string) string {
	if slices.ContainsFunc(s.ModulesOn(node), func(m string) bool { return s.Modules[m].Now().Replicated() }) {
		return "is not responding: until it returns, only its workers that have a quorum of replicas elsewhere are available"
	}
	return "is not responding: its workers are unavailable until it returns"
}

// evidence summarizes the responses of a module's workers, so that package status can judge the module's health.
//
// A page's first load has a short timeout that even a healthy worker may miss. Workers are therefore reported as
// unresponsive only when the page refreshes itself.
func (a *pageRequest) evidence(m *meta.Module, workers []worker) status.Evidence {
	e := status.Evidence{NoLeader: a.snapshot.Leader == "", Leaders: map[int]*telemetry.Group{}}
	if m.Now() == nil {
		return e
	}
	for _, w := range workers {
		if w.Instance == m.Now().Number {
			if e.Asked = true; w.Told.Threads == nil {
				e.Silent = append(e.Silent, w.Nth)
			}
			e.Leaders[w.Nth] = w.Told.Group
			e.Blocked = e.Blocked || slices.ContainsFunc(w.Told.Threads, task.Stats.Blocked)
		}
	}
	if len(e.Silent) > 0 && !isRefresh(a.r) {
		e.Asked, e.Silent = false, nil
	}
	return e
}

// latestOperations returns the last n operations, newest first.
func (a *pageRequest) latestOperations(log []meta.Operation, n int) []operation {
	var out []operation
	for _, o := range slices.Backward(log[max(0, len(log)-n):]) {
		out = append(out, operation{o, a.snapshot.State.Modules[o.Module] != nil})
	}
	return out
}

func (a *pageRequest) allNodes() (string, any, error) {
	rows := filterRows(a.r.FormValue("find"), a.nodes, func(n api.Node) string { return n.Name + " " + n.State })
	return "Nodes", nodesBody{rows, a.nodes}, nil
}

type nodesBody struct {
	listed[api.Node]
	Nodes status.Nodes
}

type nodeBody struct {
	api.Node
	Notes   string
	Running []worker
	// Followed lists the workers for which this node holds a follower replica.
	Followed []worker
	Charts   charts
	Profiles []string
}

func (a *pageRequest) node() (string, any, error) {
	name := a.r.PathValue("node")
	i := slices.IndexFunc(a.nodes, func(n api.Node) bool { return n.Name == name })
	if i < 0 {
		return "", nil, fmt.Errorf("%w: the cluster has no node %q", errNoPage, name)
	}
	b := nodeBody{Node: a.nodes[i], Notes: a.nodes.Notes(a.nodes[i]), Profiles: telemetry.Profiles}
	ws := a.workersOf(func(w worker) bool {
		return slices.ContainsFunc(w.instance.Processes(w.Nth), func(r meta.Replica) bool { return r.Node == name })
	})
	ws = ws[:min(len(ws), maxRows)]
	if err := a.fetchMetrics(ws); err != nil {
		return "", nil, err
	}
	for _, w := range ws {
		if w.Host() == name {
			b.Running = append(b.Running, w)
		} else {
			b.Followed = append(b.Followed, w)
		}
	}
	c, err := a.Open(a.ctx)
	if err != nil {
		return "", nil, err
	}
	b.Charts = a.loadCharts(c, telemetry.OfNode(name))
	return name, b, nil
}

func (a *pageRequest) operations() (string, any, error) {
	log := a.latestOperations(a.snapshot.State.Log, len(a.snapshot.State.Log))
	return "Operations", filterRows(a.r.FormValue("find"), log, func(o operation) string {
		return o.Module + " " + o.What + " " + o.By + " " + o.Failed
	}), nil
}
