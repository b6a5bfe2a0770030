package webui

import (
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry"
	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry/monitoring"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

const (
	// maxSurveyed limits the number of processes that one page asks for metrics. The limit is checked only between
	// modules.
	maxSurveyed = 500
	// maxLookups is the maximum number of modules whose metric history or lag a page fetches concurrently.
	maxLookups = 8
	// A rate is normally computed from the difference between two metrics reports. If a worker is younger than
	// newWorkerUptime, one report is enough, because its counters were zero only a moment ago.
	newWorkerUptime = 20 * time.Second
)

// vital is one of a module's key metrics, such as throughput or lag.
type vital struct {
	Name, Text, Note string
	Unknown, Bad     bool
	Spark            *spark
}

// readings holds the metrics that a module's processes have reported. The zero value means that no process was queried.
type readings struct {
	workers   []worker // the available workers
	followers []telemetry.Usage
	troubles  []telemetry.Trouble
	// lags holds the lag of the module's topologies. It is fetched only if they read another module's depot, because
	// the workers' metrics omit that lag.
	lags []status.Lag
}

// survey fetches metrics from the workers and followers of the given modules, and returns the metrics by module name.
// To limit the work, it skips the remaining modules once it has reached maxSurveyed processes.
func (a *pageRequest) survey(modules []*meta.Module) map[string]*readings {
	out := map[string]*readings{}
	var ws []worker
	followers, processes := map[string][]client.Follower{}, 0 // followers is keyed by node name
	for _, m := range modules {
		if processes >= maxSurveyed {
			break
		}
		out[m.Name] = &readings{}
		if m.Now() == nil {
			continue
		}
		for n, w := range m.Now().Workers {
			if status.Available(w) {
				ws, processes = append(ws, a.workerOf(m.Name, m.Now(), n)), processes+1
			}
		}
		for _, f := range client.Followers(m) {
			if status.Available(f.Worker) {
				followers[f.Node], processes = append(followers[f.Node], f), processes+1
			}
		}
	}
	var wg sync.WaitGroup
	var mu sync.Mutex
	// If Open fails, the page shows only the state that is recorded in the cluster's metadata.
	c, err := a.Open(a.ctx)
	if err == nil {
		// Make one call per node, so that a frozen node does not delay the requests to the others.
		for _, onNode := range followers {
			wg.Go(func() {
				usage := c.Usage(a.ctx, onNode)
				mu.Lock()
				defer mu.Unlock()
				for _, u := range usage {
					out[u.Module].followers = append(out[u.Module].followers, u)
				}
			})
		}
	}
	// Ignore the error, which occurs only if a.Open fails. The page then shows only the cluster's metadata.
	found, _ := a.troubles(ws)
	for _, t := range found {
		out[t.Module].troubles = append(out[t.Module].troubles, t)
	}
	for _, w := range ws {
		out[w.Module].workers = append(out[w.Module].workers, w)
	}
	sem := make(chan struct{}, maxLookups)
	for name, r := range out {
		if err == nil && r.readsMirror() {
			wg.Go(func() {
				sem <- struct{}{}
				defer func() { <-sem }()
				if p, err := status.Within(a.ctx, func() (*task.Program, error) { return c.Program(name) }); err == nil {
					r.lags = status.LagsOf(a.ctx, c, p, reportsOf(r.workers))
				}
			})
		}
	}
	wg.Wait()
	return out
}

func reportsOf(ws []worker) (out []telemetry.Worker) {
	for _, w := range ws {
		out = append(out, w.Told)
	}
	return out
}

func (r *readings) readsMirror() bool {
	for _, w := range r.workers {
		for _, th := range w.Told.Threads {
			if slices.ContainsFunc(th.Lags, func(l task.SourceLag) bool { return l.Mirror }) {
				return true
			}
		}
	}
	return false
}

// totals is the sum of the metrics that a module's processes have reported.
type totals struct {
	monitoring.Summary
	failing int64
	// These fields count processes:
	//  - responded: workers that sent metrics.
	//  - rated: workers whose rates could be computed.
	//  - followers: follower replicas that sent metrics.
	responded, rated, followers int
	// lagPartial is set if part of the lag could not be measured, so the total may be too low.
	lagPartial bool
}

func (r *readings) totals() (t totals) {
	for _, w := range r.workers {
		if w.Told.Threads == nil {
			continue
		}
		t.responded++
		t.Memory, t.Disk = t.Memory+float64(w.Told.Memory), t.Disk+float64(w.Told.Disk)
		sum := w.Told.Sum()
		t.lagPartial = t.lagPartial || sum.Late
		for _, s := range sum.Topologies {
			t.Behind, t.failing = t.Behind+float64(s.Behind), t.failing+int64(s.Failing)
		}
		if w.Before == nil && w.Told.Up > newWorkerUptime {
			continue
		}
		// Compute the rates of this worker alone. Without this line, the Since method would divide the elapsed time
		// among all workers.
		w.Told.Workers = 1
		s := monitoring.SummaryAt(time.Time{}, w.Told.Since(w.Before, "")[telemetry.OfSummary(w.Told.Module)])
		t.rated++
		t.Appended, t.Processed = t.Appended+s.Appended, t.Processed+s.Processed
		t.Queries, t.Failed = t.Queries+s.Queries, t.Failed+s.Failed
	}
	for _, u := range r.followers {
		if u.Memory > 0 {
			t.followers++
			t.Memory, t.Disk = t.Memory+float64(u.Memory), t.Disk+float64(u.Disk)
		}
	}
	if r.readsMirror() {
		t.Behind, t.lagPartial = 0, r.lags == nil
		for _, l := range r.lags {
			t.Behind, t.lagPartial = t.Behind+float64(l.Total), t.lagPartial || l.Partial
		}
	}
	return t
}

// vitals returns a module's throughput, lag, failures, disk usage and memory. The history argument supplies the data
// for their sparklines, and may be empty.
func (r *readings) vitals(m *meta.Module, history monitoring.Series[monitoring.Summary]) []vital {
	type point = monitoring.Summary
	t, workers, processes := r.totals(), 0, 0
	if i := m.Now(); i != nil {
		for n := range i.Workers {
			workers, processes = workers+1, processes+len(i.Processes(n))
		}
	}
	newVital := func(name string, u unit, complete bool, value func(point) float64) vital {
		v := vital{Name: name, Text: u.format(value(t.Summary)), Spark: sparkOf(history, u, value)}
		if !complete || workers == 0 {
			if v.Text = "≥ " + v.Text; value(t.Summary) == 0 {
				v.Text, v.Unknown = "unknown", true
			}
		}
		return v
	}
	throughput := newVital("Throughput", perSecond, t.rated == workers, func(p point) float64 { return p.Processed })
	lag := newVital("Lag", inItems, t.responded == workers && !t.lagPartial, func(p point) float64 { return p.Behind })
	failures := newVital("Failures", perSecond, t.rated == workers, func(p point) float64 { return p.Failed })
	disk := newVital("Disk", inBytes, t.responded+t.followers == processes, func(p point) float64 { return p.Disk })
	memory := newVital("Memory", inBytes, t.responded+t.followers == processes,
		func(p point) float64 { return p.Memory })
	if t.rated == 0 && t.responded > 0 { // rates are unknown until a worker has reported twice
		throughput.Text, failures.Text = "measuring…", "measuring…"
	}
	var notes []string
	if t.Appended > 0 {
		notes = append(notes, rate(t.Appended)+" appended")
	}
	if t.Queries > 0 {
		notes = append(notes, rate(t.Queries)+" queries")
	}
	throughput.Note = strings.Join(notes, ", ")
	if failures.Bad = t.Failed > 0 || t.failing > 0; t.failing > 0 {
		// Retries back off, so the failure rate can be 0 even though records are stuck. Show the number of failing
		// records too.
		if !failures.Unknown {
			failures.Note = failures.Text + " failed attempts"
		}
		failures.Text = groupDigits(t.failing) + " failing"
	}
	lag.Bad = t.Behind > 0 && slices.ContainsFunc(r.troubles, func(t telemetry.Trouble) bool { return t.Lagging })
	if answered := t.responded + t.followers; processes > workers && answered > 0 {
		disk.Note = countNoun(int64(processes), "replica")
		if answered < processes {
			disk.Note = groupDigits(int64(answered)) + " of " + disk.Note
		}
		memory.Note = disk.Note
	}
	return []vital{throughput, lag, failures, disk, memory}
}
