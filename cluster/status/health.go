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

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
)

// Health is the status of a module's topologies, as reported by its workers.
type Health struct {
	Objects      []Object     `json:"objects"`
	Failing      []Failing    `json:"failing"`
	Microbatches []Microbatch `json:"microbatches"`
	Migrations   []Migration  `json:"migrations"`
	// Busy lists the blocked task threads.
	Busy []task.Busy `json:"busy"`
	// Silent explains why no worker responded. It is empty if at least one worker responded.
	Silent string `json:"silent,omitempty"`
	// Missing lists the workers that did not report the status of all their tasks.
	Missing []Missing `json:"missing"`

	blocked map[int]bool // the numbers of the workers that have a blocked task thread (see Busy)
	// These fields are set only for a replicated module. leaderReports holds the report of each worker's leading
	// replica. queriedWorkers is the value of Instance.Workers at the time of the request.
	leaderReports  map[int]*telemetry.Group
	queriedWorkers []meta.Worker
}

// Outdated reports whether the workers of a replicated module have changed since h was collected, for example by
// electing a new leader.
func (h *Health) Outdated(m *meta.Module) bool {
	return h.queriedWorkers != nil && (m.Now() == nil || !slices.Equal(h.queriedWorkers, m.Now().Workers))
}

// A Missing value describes a worker that has not reported the status of all its tasks.
type Missing struct {
	Worker int              `json:"worker"`
	Node   string           `json:"node"` // "" for a replicated worker without a leader
	State  meta.WorkerState `json:"state"`
	Why    string           `json:"why"`
	// Unavailable means that the worker was not queried, because it is known to be stopped or unresponsive.
	Unavailable bool `json:"unavailable,omitempty"`
	// Partial means that the worker has answered for only some of its tasks.
	Partial bool `json:"partial,omitempty"`
}

func (m Missing) String() string { return Named(m.Worker, m.Node) + " " + m.Why }

// A Failing value describes a record that a stream topology is retrying.
type Failing struct {
	Topology  string     `json:"topology"`
	Depot     string     `json:"depot"`
	Source    string     `json:"source,omitempty"`
	Partition int        `json:"partition"`
	Offset    int64      `json:"offset"`
	Attempts  int        `json:"attempts"`
	Next      *time.Time `json:"next,omitempty"` // the time of the next attempt
	GivenUp   bool       `json:"given_up"`
	Why       string     `json:"why"`
	Blame     Blame      `json:"blame"`

	failure *task.Failure
}

// Microbatch is the status of a microbatch topology.
type Microbatch struct {
	Topology string `json:"topology"`
	Paused   bool   `json:"paused"`
	Records  int64  `json:"records"` // records processed
	Failed   int    `json:"failed"`  // failed attempts of the current microbatch
	Why      string `json:"why,omitempty"`
	Blame    Blame  `json:"blame,omitempty"`

	failure *task.Failure
}

// Migration is the progress of the migration of a depot or a PState.
type Migration struct {
	Object string `json:"object"`
	Rows   int64  `json:"rows"`
	Tasks  int    `json:"tasks"`
	Done   int    `json:"done"` // tasks that have finished
	Error  string `json:"error,omitempty"`
	// Unreported counts the tasks that did not respond. They may or may not have finished.
	Unreported int `json:"unreported,omitempty"`
}

// Answers is the timeout for a status request to the workers. It can be short, because the cluster's metadata usually
// shows why a worker does not respond.
const Answers = 2 * time.Second

// HealthOf asks a module's running workers for the status of the module's topologies. It stops waiting when ctx ends or
// the [Answers] timeout expires.
func HealthOf(ctx context.Context, c *client.Opened, m *meta.Module) Health {
	i := m.Now()
	if i == nil || !i.Replicated() {
		return workerHealth(ctx, c, m)
	}
	reports := make(chan []telemetry.Worker, 1)
	go func() {
		ctx, cancel := context.WithTimeout(ctx, Answers)
		defer cancel()
		only := &meta.State{Modules: map[string]*meta.Module{m.Name: m}}
		reports <- c.Telemetry(ctx, only, func(_ *meta.Module, w meta.Worker) bool { return Available(w) })
	}()
	h := workerHealth(ctx, c, m)
	h.leaderReports, h.queriedWorkers = Leaders(i, <-reports), i.Workers
	for at := range h.Missing {
		if w := &h.Missing[at]; leaderless(i, w.Worker) {
			w.Node, w.Why = "", Predicate(Evidence{}.workerCondition(i, w.Worker))
		}
	}
	return h
}

// workerHealth is like HealthOf, but omits the status of replicas.
func workerHealth(ctx context.Context, c *client.Opened, m *meta.Module) Health {
	if i := m.Now(); i == nil || !slices.ContainsFunc(i.Workers, Available) {
		return emptyHealth("no worker is available")
	}
	start := time.Now()
	ctx, cancel := context.WithTimeout(ctx, Answers)
	defer cancel()
	busyCh := make(chan []task.Busy, 1)
	go func() {
		// Ignore the error, because an unresponsive worker is reported in Health.Missing.
		busy, _ := c.Busy(ctx, m.Name)
		busyCh <- append([]task.Busy{}, busy...)
	}()
	h := awaitHealth(ctx, c, m, start)
	h.Busy = <-busyCh
	h.assignBlame(m.Now())
	return h
}

// assignBlame sets the Blame (probable cause) of each failure in h.
func (h *Health) assignBlame(in *meta.Instance) {
	h.blocked = map[int]bool{}
	for _, b := range h.Busy {
		h.blocked[in.Layout().WorkerOfTask(b.Task)] = true
	}
	for i := range h.Failing {
		h.Failing[i].Blame = h.blame(h.Failing[i].failure)
	}
	for i := range h.Microbatches {
		if b := &h.Microbatches[i]; b.Failed > 0 {
			b.Blame = h.blame(b.failure)
		}
	}
}

// collectTimeout is how long awaitHealth waits for partial results after its deadline.
const collectTimeout = 50 * time.Millisecond

// awaitHealth asks m's workers for their health. It stops waiting when ctx ends.
func awaitHealth(ctx context.Context, c *client.Opened, m *meta.Module, start time.Time) Health {
	result := make(chan Health, 1)
	go func() {
		h := emptyHealth("")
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
		if Available(workers[workerOf(t)]) {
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
			if !Available(workers[workerOf(0)]) { // task 0 coordinates the microbatches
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
				Attempts: r.Attempts, GivenUp: r.GivenUp, failure: r.Why}
			if r.NextMillis > 0 && !r.GivenUp {
				next := time.UnixMilli(r.NextMillis)
				f.Next = &next
			}
			if r.Why != nil {
				f.Why = r.Why.Error()
			}
			h.Failing = append(h.Failing, f)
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
