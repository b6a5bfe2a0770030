package webui

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry"
)

// worker is the template data for one worker, including its metrics.
type worker struct {
	Module   string
	Instance uint64
	Nth      int
	meta.Worker
	Condition status.Condition
	// The worker's latest metrics report. Its Threads field is nil if the worker did not respond.
	Told telemetry.Worker
	// Before is an earlier metrics report that serves as the baseline for rates. It is nil if there is none.
	Before *telemetry.Worker
	// Busy is the percentage of time that the threads are busy, or "" if it is not known yet.
	Busy string
	// Group describes the worker's replicas. It is nil at replication factor 1.
	Group *status.Group

	module   *meta.Module
	instance *meta.Instance
}

// Host is the node that runs the worker's threads, or "" if the worker is replicated and has no leader.
func (w worker) Host() string { return status.NodeOf(w.instance, w.Nth) }

// Shown returns the condition to display for the worker. For a replicated worker, that is the condition of its replica
// group, such as status.UnderReplicated.
func (w worker) Shown() status.Condition {
	if w.Group != nil {
		return w.Group.Condition
	}
	return w.Condition
}

// Groups returns the worker's replica group as a list, for the table of its replicas.
func (w worker) Groups() []status.Group { return []status.Group{*w.Group} }

// assess sets the health condition of the worker and of its replicas.
func (w *worker) assess(e status.Evidence) {
	w.Condition = e.WorkerOf(w.module, w.instance, w.Nth)
	if w.instance.Replicated() {
		e.Leaders = map[int]*telemetry.Group{w.Nth: w.Told.Group}
		w.Group = new(e.Group(w.module, w.instance, w.Nth))
	}
}

// replicaTable is the data of the template "replicas".
type replicaTable struct {
	Module string
	Groups []status.Group
	Advice []string
}

func replicasOf(v view, groups []status.Group) replicaTable {
	var problems []status.Problem
	for _, r := range v.Problems.Modules {
		problems = append(problems, r.Problems...)
	}
	return replicaTable{v.Module, groups, status.Advice(groups, problems)}
}

// workersOf returns the cluster's workers that match a filter.
func (a *pageRequest) workersOf(match func(w worker) bool) []worker {
	var out []worker
	for _, m := range slices.Sorted(maps.Keys(a.snapshot.State.Modules)) {
		for _, in := range a.snapshot.State.Modules[m].Instances {
			for n := range in.Workers {
				if one := a.workerOf(m, in, n); match(one) {
					out = append(out, one)
				}
			}
		}
	}
	return out
}

// workerOf describes worker n of a module instance, using only the cluster's metadata. It fetches no metrics.
func (a *pageRequest) workerOf(module string, in *meta.Instance, n int) worker {
	w := worker{Module: module, Instance: in.Number, Nth: n, Worker: in.Workers[n]}
	w.module, w.instance = a.snapshot.State.Modules[module], in
	w.assess(status.Evidence{NoLeader: a.snapshot.Leader == ""})
	return w
}

// fetchMetrics fetches the workers' metrics and stores them in ws.
func (a *pageRequest) fetchMetrics(ws []worker) error {
	c, err := a.Open(a.ctx)
	if err != nil {
		return err
	}
	type key struct {
		module      string
		incarnation uint64
	}
	byNode := map[string]map[key]bool{}
	for _, w := range ws {
		if byNode[w.Node] == nil {
			byNode[w.Node] = map[key]bool{}
		}
		byNode[w.Node][key{w.Module, w.Incarnation}] = true
	}
	// Call Telemetry once per node, so that a frozen node cannot delay the others. A single call would allow only a few
	// concurrent requests.
	var reports []telemetry.Worker
	var mu sync.Mutex
	var wg sync.WaitGroup
	for node, shown := range byNode {
		only := &meta.State{Modules: map[string]*meta.Module{}}
		for k := range shown {
			only.Modules[k.module] = a.snapshot.State.Modules[k.module]
		}
		wg.Go(func() {
			fromNode := c.Telemetry(a.ctx, only, func(m *meta.Module, w meta.Worker) bool {
				return w.Node == node && shown[key{m.Name, w.Incarnation}] && status.Available(w)
			})
			mu.Lock()
			defer mu.Unlock()
			reports = append(reports, fromNode...)
		})
	}
	wg.Wait()
	for i := range ws {
		w := &ws[i]
		at := slices.IndexFunc(reports, func(t telemetry.Worker) bool {
			return t.Module == w.Module && t.Instance == w.Instance && t.Worker == w.Nth
		})
		if at >= 0 && reports[at].Threads != nil {
			w.Told = reports[at]
			w.Before = a.reports.baseline(&reports[at])
			w.Busy = busyPercent(&w.Told, w.Before)
			w.assess(status.Evidence{Asked: true})
		} else if at >= 0 {
			w.assess(status.Evidence{Asked: true, Silent: []int{w.Nth}})
		}
	}
	return nil
}

// troubles fetches the metrics of the workers in ws, and returns the warnings about their load.
func (a *pageRequest) troubles(ws []worker) ([]telemetry.Trouble, error) {
	if err := a.fetchMetrics(ws); err != nil {
		return nil, err
	}
	var changes []telemetry.Change
	for i := range ws {
		changes = append(changes, telemetry.Change{Now: &ws[i].Told, Before: ws[i].Before})
	}
	paused := func(module, topology string) bool { return isPaused(a.health(module), topology) }
	return telemetry.Troubles(changes, paused), nil
}

// readingsOf fetches the metrics of one module.
func (a *pageRequest) readingsOf(module string) *readings {
	return a.survey([]*meta.Module{a.snapshot.State.Modules[module]})[module]
}

func (a *pageRequest) allWorkers() (string, any, error) {
	all := a.workersOf(func(worker) bool { return true })
	b := filterRows(a.r.FormValue("find"), all, func(w worker) string {
		return fmt.Sprint(w.Module, " ", w.Host(), " ", w.Shown())
	})
	return "Workers", b, a.fetchMetrics(b.Rows)
}

type workerBody struct {
	logBody
	Of       int // the number of workers in the module
	Charts   charts
	Profiles []string
}

// requestedWorker returns the worker named in the URL, and the module's number of workers.
func (a *pageRequest) requestedWorker() (w worker, total int, err error) {
	m, err := a.snapshot.State.Module(a.r.PathValue("module"))
	if err != nil {
		return w, 0, err
	}
	in := m.Now()
	if in == nil {
		return w, 0, fmt.Errorf("module %s is not running: %s", m.Name, m.Reason)
	}
	n, err := strconv.Atoi(a.r.PathValue("worker"))
	if err != nil || n < 0 || n >= len(in.Workers) {
		return w, 0, fmt.Errorf("%w: %s has no worker %s", errNoPage, m.Name, a.r.PathValue("worker"))
	}
	return a.workerOf(m.Name, in, n), len(in.Workers), nil
}

func (a *pageRequest) worker() (string, any, error) {
	w, total, err := a.requestedWorker()
	if err != nil {
		return "", nil, err
	}
	ws := []worker{w}
	if err := a.fetchMetrics(ws); err != nil {
		return "", nil, err
	}
	b := workerBody{logBody: a.logOf(ws[0]), Of: total, Profiles: telemetry.Profiles}
	c, err := a.Open(a.ctx)
	if err != nil {
		return "", nil, err
	}
	b.Charts = a.loadCharts(c, telemetry.OfWorker(w.Module, w.Nth))
	return fmt.Sprintf("Worker %d of %s", w.Nth, w.Module), b, nil
}

// nodeNamed returns an API client for the node with the given name.
func (a *pageRequest) nodeNamed(name string) (*api.Client, error) {
	i := slices.IndexFunc(a.nodes, func(n api.Node) bool { return n.Name == name && n.State != api.NodeMissing })
	if i < 0 {
		return nil, fmt.Errorf("%w: the cluster has no node %q", errNoPage, name)
	}
	if n := a.nodes[i]; n.State == api.NodeFailed || n.State == api.NodeLeft {
		return nil, fmt.Errorf("node %s is not responding", name)
	}
	return a.Dial(a.nodes[i].Address)
}

// reportHistory keeps earlier metrics reports of each worker. Pages compute rates by comparing the current report with
// an earlier one.
type reportHistory struct {
	mu       sync.Mutex
	byWorker map[string]*reportPair
}

// reportPair holds two past metrics reports from one worker. Rates are computed by comparing the current report with
// one of them.
type reportPair struct {
	// older and newer are reports taken about baselineInterval apart. During the first interval, older is nil.
	older, newer *telemetry.Worker
	at           time.Time
}

const (
	// The web UI computes rates by comparing a worker's current report with an earlier one, the baseline.
	//  - minRateInterval is the minimum time between the two reports.
	//  - baselineInterval is how often the baseline is replaced.
	//  - cacheTTL is how long the web UI's caches keep an unused entry.
	minRateInterval, baselineInterval, cacheTTL = time.Second, 10 * time.Second, time.Minute
)

// baseline saves the metrics report w, and returns an earlier report of the same worker, or nil if there is none. The
// caller computes rates from the difference between the two reports.
func (p *reportHistory) baseline(w *telemetry.Worker) *telemetry.Worker {
	now := time.Now()
	key := fmt.Sprint(w.Module, "/", w.Instance, "/", w.Worker, "/", w.Incarnation)
	p.mu.Lock()
	defer p.mu.Unlock()
	maps.DeleteFunc(p.byWorker, func(_ string, o *reportPair) bool { return now.Sub(o.at) > cacheTTL })
	if p.byWorker == nil {
		p.byWorker = map[string]*reportPair{}
	}
	o := p.byWorker[key]
	if o == nil {
		o = &reportPair{newer: w}
		p.byWorker[key] = o
	}
	o.at = now
	before := o.older
	if before == nil && w.Up-o.newer.Up >= minRateInterval {
		before = o.newer
	}
	if w.Up-o.newer.Up >= baselineInterval {
		o.older, o.newer = o.newer, w
	}
	return before
}

// busyPercent formats the percentage of time that a worker's threads were busy between an earlier report and the
// current report, w. It returns "" if there is no earlier report, or if the uptime has not increased.
func busyPercent(w, before *telemetry.Worker) string {
	if before == nil || w.Up <= before.Up {
		return ""
	}
	now, prev := w.Sum(), before.Sum()
	return percent(float64(now.Ran.Sum-prev.Ran.Sum) / float64(w.Up-before.Up) / float64(max(1, len(w.Threads))))
}
