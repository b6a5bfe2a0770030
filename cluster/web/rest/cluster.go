package rest

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// apiTimeout is the timeout for requests to the cluster and its workers.
const apiTimeout = 5 * time.Second

// Cluster returns the handler for the routes under /api, which describe the cluster. The open callback returns a client
// for the whole cluster, and dial returns a client for one node. The handler does not close the clients from dial.
func Cluster(
	open func(ctx context.Context) (*client.Opened, error), dial func(address string) (*api.Client, error),
) http.Handler {
	all := routeMux{mux: http.NewServeMux(), method: http.MethodGet}
	handle := func(pattern string, answer func(a *apiRequest) (any, error)) {
		all.handle("/api/"+pattern, func(w http.ResponseWriter, r *http.Request) {
			ctx, cancel := context.WithTimeout(r.Context(), apiTimeout)
			defer cancel()
			a := &apiRequest{ctx: ctx, r: r, dial: dial}
			var v any
			var err error
			if a.c, err = open(ctx); err == nil {
				v, err = answer(a)
			}
			if err != nil {
				Error(w, err.Error(), httpStatus(err))
				return
			}
			w.Header().Set("Cache-Control", "no-store")
			respond(w, http.StatusOK, v)
		})
	}
	handle("modules", (*apiRequest).modules)
	handle("modules/{module}", (*apiRequest).module)
	handle("modules/{module}/topologies/{name}", (*apiRequest).topology)
	handle("modules/{module}/depots/{name}", (*apiRequest).depot)
	handle("modules/{module}/pstates/{name}", (*apiRequest).pstate)
	handle("workers", (*apiRequest).workers)
	handle("nodes", (*apiRequest).nodes)
	handle("conductors", (*apiRequest).conductors)
	handle("operations", (*apiRequest).operations)
	handle("series", (*apiRequest).series)
	return all.withFallback("/api/")
}

// apiRequest is a request to a route under /api.
type apiRequest struct {
	ctx  context.Context
	r    *http.Request
	c    *client.Opened
	dial func(address string) (*api.Client, error)
}

func (a *apiRequest) state(withLog bool) (*api.Seen, error) {
	return a.c.Node().State(a.ctx, api.StateQuery{Log: withLog})
}

func (a *apiRequest) modules() (any, error) {
	seen, err := a.state(false)
	if err != nil {
		return nil, err
	}
	return status.CheckedRows(a.ctx, a.c, seen), nil
}

func (a *apiRequest) module() (any, error) { return status.Of(a.ctx, a.c, a.r.PathValue("module")) }

// program returns the description of the requested module's depots, PStates and topologies. The module must be running.
func (a *apiRequest) program() (*task.Program, error) {
	seen, err := a.state(false)
	if err != nil {
		return nil, err
	}
	m, err := seen.State.Module(a.r.PathValue("module"))
	if err != nil {
		return nil, err
	}
	if i := m.Now(); i == nil || !slices.ContainsFunc(i.Workers, func(w meta.Worker) bool {
		return w.State == meta.Serving
	}) {
		return nil, fmt.Errorf("module %s is %s and has no running workers; %s", m.Name, m.State, cmp.Or(m.Reason,
			`run "ramaworkshop status" for details`))
	}
	return a.c.ProgramContext(a.ctx, m.Name)
}

// workerReports returns the metrics of all workers, optionally filtered by module and node.
func (a *apiRequest) workerReports(module, node string) ([]Worker, error) {
	seen, err := a.state(false)
	if err != nil {
		return nil, err
	}
	if module != "" {
		if _, err := seen.State.Module(module); err != nil {
			return nil, err
		}
	}
	var matched []meta.Worker
	ctx, cancel := context.WithTimeout(a.ctx, status.Answers)
	defer cancel()
	ws := a.c.Telemetry(ctx, seen.State, func(m *meta.Module, w meta.Worker) bool {
		match := (module == "" || m.Name == module) && (node == "" || w.Node == node)
		if match {
			matched = append(matched, w)
		}
		return match
	})
	out := []Worker{}
	for i, w := range ws {
		one := Worker{Node: matched[i].Node, State: matched[i].State, Reason: matched[i].Reason, Worker: w}
		if m := seen.State.Modules[w.Module]; m.Now().Replicated() {
			e := status.Evidence{NoLeader: seen.Leader == "", Asked: true, Leaders: status.Leaders(m.Now(), ws[i:i+1])}
			if w.Threads == nil {
				e.Silent = []int{w.Worker}
			}
			one.Replicas = new(e.Group(m, m.Now(), w.Worker))
		}
		out = append(out, one)
	}
	return out, nil
}

// Worker is a worker's metrics, with its node and state. Threads is empty if the worker did not respond.
type Worker struct {
	Node   string           `json:"node"`
	State  meta.WorkerState `json:"state"`
	Reason string           `json:"reason,omitempty"`
	// Replicas is nil unless the worker is replicated. For a replicated worker, Node is the node of the most recent
	// leader.
	Replicas *status.Group `json:"replica_group,omitempty"`
	telemetry.Worker
}

func (a *apiRequest) workers() (any, error) {
	return a.workerReports(a.r.FormValue("module"), a.r.FormValue("node"))
}

// Topology holds a topology's backlog, and its counters since the workers started.
type Topology struct {
	telemetry.Topology
	Module string `json:"module"`
	// Reads lists the topology's source depots.
	Reads []string `json:"reads"`
	task.TopologyStats
	// Tasks holds the statistics of each task, summed over all topologies of the module.
	Tasks []task.TaskStats `json:"tasks"`
	// FailingRecords is set only for a stream topology, and Microbatch only for a microbatch topology.
	FailingRecords []status.Failing   `json:"failing_records"`
	Microbatch     *status.Microbatch `json:"microbatch,omitempty"`
	// Lags has the lag per partition for each depot that the topology reads.
	Lags []status.Lag `json:"partition_lag"`
	// Silent is the number of workers that did not respond and are missing from the totals.
	Silent int `json:"silent_workers"`
}

func (a *apiRequest) topology() (any, error) {
	p, err := a.program()
	if err != nil {
		return nil, err
	}
	name := a.r.PathValue("name")
	at := slices.IndexFunc(telemetry.Topologies(p), func(t telemetry.Topology) bool { return t.Name == name })
	if at < 0 {
		return nil, status.NoObject(p, "topology", name)
	}
	out := Topology{
		Topology: telemetry.Topologies(p)[at], Module: p.Name, Reads: sourceDepots(p, at),
		FailingRecords: []status.Failing{},
	}
	ws, err := a.workerReports(p.Name, "")
	if err != nil {
		return nil, err
	}
	for _, w := range ws {
		if w.Threads == nil {
			out.Silent++
			continue
		}
		if at < len(w.Topologies) {
			out.TopologyStats.Plus(&w.Sum().Topologies[at])
		}
		for _, t := range w.Threads {
			out.Tasks = append(out.Tasks, t.Tasks...)
		}
	}
	slices.SortFunc(out.Tasks, func(a, b task.TaskStats) int { return cmp.Compare(a.Task, b.Task) })
	m, err := status.Of(a.ctx, a.c, p.Name)
	if err != nil {
		return nil, err
	}
	out.Lags = status.TopologyLags(m.Lags, name)
	for _, f := range m.Failing {
		if f.Topology == name {
			out.FailingRecords = append(out.FailingRecords, f)
		}
	}
	for _, b := range m.Microbatches {
		if b.Topology == name {
			out.Microbatch = &b
		}
	}
	return out, nil
}

// sourceDepots returns the depots that a topology reads. Topologies are numbered in one sequence: first streams, then
// microbatches.
func sourceDepots(p *task.Program, topology int) []string {
	var sources []task.Source
	if topology < len(p.Streams) {
		sources = p.Streams[topology].Sources
	} else if i := topology - len(p.Streams); i < len(p.Microbatches) {
		sources = p.Microbatches[i].Sources
	}
	return status.Reads(p, sources)
}

// intParam parses the named query parameter as a non-negative integer. It returns fallback if the parameter is missing.
func (a *apiRequest) intParam(name string, fallback int) (int, error) {
	text := a.r.FormValue(name)
	if text == "" {
		return fallback, nil
	}
	n, err := strconv.Atoi(text)
	if err != nil || n < 0 {
		return 0, badf("%s must be a non-negative integer, but got %q", name, text)
	}
	return n, nil
}

func (a *apiRequest) nodes() (any, error) { return status.ListNodes(a.ctx, a.c.Node()) }

// Conductors is the status of the conductors.
type Conductors struct {
	// Leader identifies the leading conductor, or is "" if there is none. Without a leader, the metadata cannot change.
	Leader  string `json:"leader"`
	Cluster string `json:"cluster"` // the cluster's ID
	// Version is the version of the cluster state.
	Version uint64             `json:"version"`
	Nodes   []status.Conductor `json:"nodes"`
}

func (a *apiRequest) conductors() (any, error) {
	seen, err := a.state(false)
	if err != nil {
		return nil, err
	}
	nodes, err := a.c.Node().Nodes(a.ctx)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(a.ctx, status.Answers)
	defer cancel()
	return Conductors{seen.Leader, seen.State.Cluster, seen.State.Version, status.Conductors(ctx, nodes, a.dial)}, nil
}

func (a *apiRequest) operations() (any, error) {
	seen, err := a.state(true)
	if err != nil {
		return nil, err
	}
	out := []meta.Operation{}
	for _, o := range seen.State.Log {
		if m := a.r.FormValue("module"); m == "" || o.Module == m {
			out = append(out, o)
		}
	}
	slices.Reverse(out)
	return out, nil
}
