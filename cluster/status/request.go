package status

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
)

// Answers is the timeout for a status request to the workers. It can be short, because the cluster's metadata usually
// shows why a worker does not respond.
const Answers = 2 * time.Second

// A request says which of a module's workers to ask for their health, and how.
type request struct {
	// node limits the request to the workers on one node, unless it is "".
	node string
	// impatient ends the request as soon as a worker's process has missed a probe. A slow task is still awaited.
	impatient bool
}

func (q request) asks(w meta.Worker) bool { return Available(w) && (q.node == "" || q.node == w.Node) }

// If the tasks have not answered within probeAfter, a probe asks the workers' processes for their blocked threads. A
// process that is alive answers within probeTimeout.
const (
	probeAfter   = 100 * time.Millisecond
	probeTimeout = client.LongTurn + 100*time.Millisecond
)

// HealthOf asks a module's running workers for the status of the module's topologies. It stops waiting when ctx ends or
// the [Answers] timeout expires.
func HealthOf(ctx context.Context, c *client.Opened, m *meta.Module) Health {
	return request{}.health(ctx, c, m)
}

// HealthOn is like HealthOf, but asks only the workers on one node.
func HealthOn(ctx context.Context, c *client.Opened, m *meta.Module, node string) Health {
	return request{node: node}.health(ctx, c, m)
}

const noWorker = "no worker is available"

func (q request) health(ctx context.Context, c *client.Opened, m *meta.Module) Health {
	if m.Now() == nil {
		return emptyHealth(noWorker)
	}
	h := q.replicaHealth(ctx, c, m)
	h.request, h.queriedWorkers, h.superseded = q, m.Now().Workers, !Checkable(m)
	hasFailures := len(h.Failing) > 0 ||
		slices.ContainsFunc(h.Microbatches, func(b Microbatch) bool { return b.Failed > 0 })
	if !h.superseded && (hasFailures || !h.Complete()) {
		h.addOperations(ctx, c, m, hasFailures)
	}
	for i := range h.Microbatches {
		if b := &h.Microbatches[i]; b.Failed > 0 && !h.updated.IsZero() && h.Silent == "" && len(h.Missing) == 0 {
			b.oldestMillis = oldestUnprocessed(ctx, c, m.Name, b.Topology)
		}
	}
	h.reported = h.topologyProblems(m)
	return h
}

// addOperations looks for operations that explain a failure or a silence. It does nothing if the node does not answer.
func (h *Health) addOperations(ctx context.Context, c *client.Opened, m *meta.Module, withLog bool) {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	seen, err := c.Node().State(ctx, api.StateQuery{Log: withLog})
	if err != nil {
		return
	}
	now := seen.State.Modules[m.Name]
	h.superseded = now == nil || !Checkable(now) || now.Now().Number != m.Now().Number
	for _, o := range seen.State.Log {
		switch {
		case o.Module != m.Name || o.Ended == nil || o.Failed != "":
		case o.What == "update":
			h.updated = o.At
		case o.What == "destroy": // the earlier updates were those of another module with this name
			h.updated = time.Time{}
		}
	}
}

// timeout returns how long to wait for an answer that does not depend on the task threads.
func (q request) timeout() time.Duration {
	if q.impatient {
		return probeTimeout
	}
	return Answers
}

// replicaHealth is like workerHealth, but adds the status of the replicas, if the module has any.
func (q request) replicaHealth(ctx context.Context, c *client.Opened, m *meta.Module) Health {
	i := m.Now()
	if !i.Replicated() {
		return q.workerHealth(ctx, c, m)
	}
	reports := make(chan []telemetry.Worker, 1)
	go func() {
		ctx, cancel := context.WithTimeout(ctx, q.timeout())
		defer cancel()
		only := &meta.State{Modules: map[string]*meta.Module{m.Name: m}}
		reports <- c.Telemetry(ctx, only, func(_ *meta.Module, w meta.Worker) bool { return q.asks(w) })
	}()
	h := q.workerHealth(ctx, c, m)
	h.leaderReports = Leaders(i, <-reports)
	for at := range h.Missing {
		if w := &h.Missing[at]; leaderless(i, w.Worker) {
			w.Node, w.Why = "", Predicate(Evidence{}.workerCondition(i, w.Worker))
		}
	}
	return h
}

// workerHealth asks the tasks for their status. If they are slow, it also probes their processes.
func (q request) workerHealth(ctx context.Context, c *client.Opened, m *meta.Module) Health {
	if !slices.ContainsFunc(m.Now().Workers, q.asks) {
		return emptyHealth(noWorker)
	}
	probe := func(ctx context.Context, timeout time.Duration) ([]task.Busy, error) {
		ctx, cancel := context.WithTimeout(ctx, timeout)
		defer cancel()
		return c.Busy(ctx, m.Name)
	}
	start := time.Now()
	asking, cancel := context.WithTimeout(ctx, Answers)
	defer cancel()
	var first []task.Busy
	var err error
	var abandoned bool
	var probing sync.WaitGroup
	probing.Go(func() {
		select {
		case <-asking.Done():
		case <-time.After(probeAfter):
			first, err = probe(asking, q.timeout())
			if abandoned = err != nil && q.impatient && asking.Err() == nil; abandoned {
				cancel()
			}
		}
	})
	h := q.awaitHealth(asking, c, m, start)
	cancel()
	probing.Wait()
	last := first
	if err == nil && !h.Complete() {
		if again, err := probe(ctx, probeTimeout); err == nil {
			last = again
		}
	}
	h.abandoned = abandoned
	h.setBusy(m.Now().Layout(), first, last)
	h.assignBlame(m.Now())
	return h
}

// collectTimeout is how long awaitHealth waits for partial results after its deadline.
const collectTimeout = 50 * time.Millisecond

// awaitHealth asks m's workers for their health. It stops waiting when ctx ends.
func (q request) awaitHealth(ctx context.Context, c *client.Opened, m *meta.Module, start time.Time) Health {
	result := make(chan Health, 1)
	go func() {
		h := emptyHealth("")
		h.request = q
		if err := h.collect(ctx, c, m, start); err != nil {
			h.Silent = err.Error()
		}
		result <- h
	}()
	select {
	case h := <-result:
		return h
	case <-ctx.Done():
	}
	select {
	case h := <-result:
		return h
	case <-time.After(collectTimeout): // the request is still waiting for the module to become available
		return emptyHealth(timeoutMessage(start))
	}
}

func timeoutMessage(start time.Time) string {
	return fmt.Sprintf("no response within %v", time.Since(start).Round(100*time.Millisecond))
}

// emptyHealth returns the Health of a module whose workers have all failed to respond, for the given reason.
func emptyHealth(reason string) Health {
	return Health{
		Objects: []Object{}, Failing: []Failing{}, Microbatches: []Microbatch{}, Migrations: []Migration{},
		Busy: []task.Busy{}, Silent: reason, Missing: []Missing{},
	}
}

func (h *Health) collect(ctx context.Context, c *client.Opened, m *meta.Module, start time.Time) error {
	p, err := c.Program(m.Name)
	if err != nil {
		return err
	}
	h.Objects = Objects(p)
	workers := m.Now().Workers
	workerOf := p.Layout(len(workers)).WorkerOfTask
	// Query only the tasks of available workers, because requests to other workers would block.
	var available []int
	for t := range p.Tasks {
		if h.asks(workers[workerOf(t)]) {
			available = append(available, t)
		}
	}
	failing, progress := make([][]task.FailingRecord, len(p.Streams)), make([]*task.Progressed, len(p.Microbatches))
	var migrations []engine.Migrating
	reported := 0 // the tasks that migrations covers
	var mu sync.Mutex
	unanswered, lastErr := map[int]bool{}, error(nil) // unanswered is keyed by task
	recordErrors := func(tasks []int, errs []error) {
		mu.Lock()
		defer mu.Unlock()
		for i, err := range errs {
			if err != nil {
				unanswered[tasks[i]] = true
			}
			if err != nil && ctx.Err() == nil {
				lastErr = err
			}
		}
	}
	err = runConcurrently(len(failing)+len(progress)+1, func(i int) (err error) {
		var errs []error
		if i < len(failing) {
			failing[i], errs, err = c.FailingOn(ctx, m.Name, p.Streams[i].Name, available)
		} else if i -= len(failing); i < len(progress) {
			if !h.asks(workers[workerOf(0)]) { // task 0 coordinates the microbatches
				return nil
			}
			now, err := c.Leads(ctx, m.Name, p.Microbatches[i].Name)
			if err == nil {
				progress[i] = &now
			}
			recordErrors([]int{0}, []error{err})
			return nil
		} else {
			migrations, errs, err = c.MigrationsOn(ctx, m.Name, available)
			reported = len(lists.Filter(errs, func(err error) bool { return err == nil }))
		}
		recordErrors(available, errs)
		return err
	})
	h.unanswered = unanswered
	if err == nil && len(unanswered) == len(available) {
		err = cmp.Or(lastErr, errors.New(timeoutMessage(start)))
	}
	if err != nil {
		return err
	}
	h.Missing = append(h.Missing, missingWorkers(p, workers, unanswered, start)...)
	for _, records := range failing {
		for _, r := range records {
			f := Failing{Topology: r.Topology, Depot: r.Depot, Source: r.Source, Partition: r.Partition, Offset: r.Offset,
				Attempts: r.Attempts, GivenUp: r.GivenUp, failure: r.Why, batchFailures: r.BatchFailures,
				oldestMillis: r.OldestMillis}
			if r.NextMillis > 0 && !r.GivenUp {
				next := time.UnixMilli(r.NextMillis)
				f.Next = &next
			}
			if r.Why != nil {
				f.Why = r.Why.Error()
			}
			if r.OnlyWaits {
				h.delayed = append(h.delayed, f)
			} else {
				h.Failing = append(h.Failing, f)
			}
		}
	}
	for i, m := range p.Microbatches {
		now := progress[i]
		if now == nil {
			continue
		}
		b := Microbatch{Topology: m.Name, Paused: now.Paused, Records: now.Records, Failed: now.Tries}
		if b.Failed > 0 && now.Why != nil {
			b.Why, b.failure = now.Why.Error(), now.Why
		}
		h.Microbatches = append(h.Microbatches, b)
	}
	for _, m := range migrations {
		h.Migrations = append(h.Migrations, Migration{m.Object, m.Rows, m.Tasks, m.Done, m.Err, max(0, m.Tasks-reported)})
	}
	return nil
}

// missingWorkers returns the workers whose status is incomplete: either the worker is not running, or some of its tasks
// did not respond.
func missingWorkers(p *task.Program, workers []meta.Worker, unanswered map[int]bool, start time.Time) []Missing {
	silent, all := make([][]string, len(workers)), make([]int, len(workers))
	for t := range p.Tasks {
		w := p.Layout(len(workers)).WorkerOfTask(t)
		if all[w]++; unanswered[t] {
			silent[w] = append(silent[w], strconv.Itoa(t))
		}
	}
	var out []Missing
	for i, w := range workers {
		m := Missing{Worker: i, Node: w.Node, State: w.State, Unavailable: !Available(w)}
		switch {
		case isFrozen(w):
			m.Why = Predicate(NotResponding)
		case !isServing(w):
			if m.Why = Predicate(Condition(w.State)); w.Reason != "" {
				m.Why += " (" + w.Reason + ")"
			}
		case len(silent[i]) == all[i] && all[i] > 0:
			m.Why = "sent " + timeoutMessage(start)
		case len(silent[i]) > 0:
			of := "task " + silent[i][0]
			if n := len(silent[i]); n > 1 {
				of = fmt.Sprintf("%d of its tasks, including task %s", n, silent[i][0])
			}
			m.Why, m.Partial = fmt.Sprintf("sent %s for %s", timeoutMessage(start), of), true
		default:
			continue
		}
		out = append(out, m)
	}
	return out
}

// maxConcurrentRequests limits the concurrent requests to one module.
const maxConcurrentRequests = 16

// runConcurrently calls fn(i) for each i in [0, n), with limited concurrency, and waits for all calls. If any fail, it
// returns the error of the failed call with the lowest i.
func runConcurrently(n int, fn func(i int) error) error {
	errs, sem := make([]error, n), make(chan struct{}, maxConcurrentRequests)
	var wg sync.WaitGroup
	for i := range n {
		sem <- struct{}{}
		wg.Go(func() {
			defer func() { <-sem }()
			errs[i] = fn(i)
		})
	}
	wg.Wait()
	return cmp.Or(errs...)
}
