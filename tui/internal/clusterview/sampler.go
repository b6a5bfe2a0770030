package clusterview

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/browse"
	"github.com/ramaworkshop/ramaworkshop/internal/live/clustercmd"
)

// maxTasks limits the tasks that are sampled.
const maxTasks = 64

const (
	sampleInterval  = time.Second            // polling interval
	responseTimeout = 500 * time.Millisecond // response timeout for a worker
	connectTimeout  = 3 * time.Second        // timeout for the first response, which includes connecting
)

var (
	errSilent = errors.New("none of the module's workers is responding")
	errNoNode = errors.New("the cluster is not responding")
)

// Sample holds a small part of the data of a module.
type Sample struct {
	At time.Time
	// Module is the sampled module, and Modules lists all of them.
	Module  string
	Modules []string
	// LocalNodes names the nodes of a local cluster.
	LocalNodes []string
	Instance   *meta.Instance
	Program    *task.Program
	// Reader reads any part of the data while the watch lasts. It is nil if Err is set.
	Reader *browse.Reader
	// Problems is nil until the module has been checked.
	Problems []status.Problem
	// Tasks holds the samples of up to maxTasks tasks.
	Tasks []TaskSample
	// Err is the reason why there are no tasks, or nil.
	Err error

	awaitsHealth bool // set while the request for the problems is pending
}

// TaskSample holds a task's latest response.
type TaskSample struct {
	// Partitions is indexed by the name of the depot or PState. It is nil until the task has responded.
	Partitions map[string]Partition
	// Silent is how long a newer request has been unanswered, or 0.
	Silent time.Duration
	// IsOld is set if the task has not responded since the lanes were hidden.
	IsOld bool
}

// Err returns the error of the first partition that cannot be read, or nil.
func (t TaskSample) Err() error {
	for _, name := range slices.Sorted(maps.Keys(t.Partitions)) {
		if err := t.Partitions[name].Err; err != nil {
			return fmt.Errorf("cannot read %s: %w", name, err)
		}
	}
	return nil
}

// WatchModule implements Cluster.
func (f Real) WatchModule(ctx context.Context, module string, resized <-chan Lanes, report func(Sample)) {
	view := &lanesView{resized: resized}
	withNodes := func(s Sample) {
		s.LocalNodes, module = nodeNames(f.nodes()), s.Module
		report(s)
	}
	for ctx.Err() == nil {
		if err := f.pollModule(ctx, module, view, withNodes); ctx.Err() == nil {
			withNodes(Sample{Module: module, Err: err})
		}
		select {
		case <-ctx.Done():
		case <-time.After(reconnectDelay):
		}
	}
}

// A lanesView is the latest size of the lanes, and the source of the next one.
type lanesView struct {
	Lanes
	resized <-chan Lanes
}

// pollModule passes samples of a module to the callback, until the cluster stops responding.
func (f Real) pollModule(ctx context.Context, module string, view *lanesView, report func(Sample)) error {
	c, err := f.Open(ctx)
	if err != nil {
		return err
	}
	l := NewSampler(c, module)
	defer l.inFlight.Wait()
	defer c.Close() // also unblocks requests to unavailable workers
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var previous time.Duration
	for {
		began := time.Now()
		select {
		case view.Lanes = <-view.resized:
		default:
		}
		s, err := l.Sample(ctx, view.Lanes)
		if err == nil && l.state.pending != nil {
			_, _, err = f.Resolve() // reports a local cluster that has been stopped
		}
		if err != nil {
			return err
		}
		pause := sampleInterval
		// Back off after two slow samples, to limit the load. Waiting for an unavailable process causes no load.
		if took := time.Since(began); took < responseTimeout {
			pause, previous = max(pause, 10*min(took, previous)), took
		}
		report(s)
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case view.Lanes = <-view.resized:
		case <-time.After(pause):
		}
	}
}

// Read calls use with one sample of a module, whose Reader works until use returns.
func (f Real) Read(ctx context.Context, module string, use func(Sample) error) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	var result *error
	err := f.pollModule(ctx, module, &lanesView{}, func(s Sample) {
		if s.awaitsHealth {
			return
		}
		defer stop()
		if result = &s.Err; s.Err == nil {
			s.Reader.Timeouts.Usual = connectTimeout // there is no later read for a slow task
			s.Err = use(s)
		}
	})
	return *cmp.Or(result, &err)
}

// Sampler samples one module repeatedly. It does not repeat a request that is still in flight.
type Sampler struct {
	c           *engine.Router
	readState   func(context.Context) (*meta.State, error)
	readProgram func(module string) (*task.Program, error)
	readHealth  func(context.Context, *meta.Module) status.Health
	timeouts    *browse.Timeouts
	previews    browse.Previews
	module      string
	store       uint64         // identifies the data that tasks holds; see meta.Instance.Store
	inFlight    sync.WaitGroup // requests in flight

	state   asyncRequest[*meta.State]
	program asyncRequest[*task.Program]
	health  asyncRequest[*status.Health]
	tasks   []asyncRequest[TaskSample]
	// answers has the time of each task's latest answer. A sample takes several requests, so a slow task can answer some
	// of them long before its sample is complete.
	answers [maxTasks]atomic.Pointer[time.Time]
}

// NewSampler returns a Sampler for a module. If module is "", it stays with the one that was deployed last.
func NewSampler(c *client.Opened, module string) *Sampler {
	readState := func(ctx context.Context) (*meta.State, error) {
		seen, err := c.Node().State(ctx, api.StateQuery{})
		if err != nil {
			return nil, err
		}
		return seen.State, nil
	}
	return &Sampler{
		c: c.Router, module: module, readState: readState, readProgram: c.Program,
		readHealth: func(ctx context.Context, m *meta.Module) status.Health { return status.HealthOf(ctx, c, m) },
		timeouts:   &browse.Timeouts{Usual: responseTimeout},
	}
}

// Sample returns a new sample. It reads only the data that the lanes have room for.
func (l *Sampler) Sample(ctx context.Context, lanes Lanes) (Sample, error) {
	state, err := refresh(ctx, l, &l.state, errNoNode, func() (*meta.State, error) { return l.readState(ctx) })
	if err != nil {
		return Sample{}, err
	}
	modules := slices.DeleteFunc(slices.Sorted(maps.Keys(state.Modules)), func(name string) bool {
		return state.Modules[name].Now() == nil
	})
	l.module = cmp.Or(l.module, clustercmd.NewestModule(state))
	switch {
	case len(modules) == 0:
		return Sample{Module: l.module, Err: clustercmd.ErrNoModule}, nil
	case !slices.Contains(modules, l.module):
		return Sample{Module: l.module, Modules: modules, Err: clustercmd.ModuleGone(l.module, modules)}, nil
	}
	m := state.Modules[l.module]
	module, instance := l.module, m.Now()
	if l.tasks == nil || l.store != instance.Store {
		l.store, l.program = instance.Store, asyncRequest[*task.Program]{}
		l.health = asyncRequest[*status.Health]{}
		l.tasks = make([]asyncRequest[TaskSample], min(instance.Tasks, maxTasks))
	}
	p, err := refresh(ctx, l, &l.program, errSilent, func() (*task.Program, error) { return l.readProgram(module) })
	s := Sample{At: time.Now(), Module: module, Modules: modules, Instance: instance, Program: p, Err: err}
	s.Problems = status.Evidence{}.Problems(m, nil)
	if err != nil {
		return s, nil
	}
	r := browse.OfModule(l.c, p, l.timeouts)
	r.Previews, r.Version, r.Sources = &l.previews, instance.UniqueID(), browse.SourcesOf(p)
	if time.Since(l.health.began) >= healthInterval*time.Duration(max(1, p.Tasks/maxTasks)) { // it asks every task
		l.health.start(&l.inFlight, func() (*status.Health, error) { return new(l.readHealth(ctx, m)), nil })
	}
	for i := range l.tasks {
		if lanes == (Lanes{}) {
			l.tasks[i].last.IsOld = true
		} else {
			answered := func() { l.answers[i].Store(new(time.Now())) }
			l.tasks[i].start(&l.inFlight, func() (TaskSample, error) { return lanes.read(ctx, r, i, p.Tasks, answered), nil })
		}
	}
	waitCtx, cancel := context.WithTimeout(ctx, responseTimeout)
	defer cancel()
	s.awaitsHealth = !l.health.wait(waitCtx)
	s.Reader = r
	if h := l.health.last; h != nil && !h.Outdated(m) {
		s.Problems = h.Evidence(m, false).Problems(m, h)
	}
	for i := range l.tasks {
		responded := l.tasks[i].wait(waitCtx)
		s.Tasks = append(s.Tasks, l.tasks[i].last)
		if !responded {
			s.Tasks[i].Silent = time.Since(l.tasks[i].began)
			if at := l.answers[i].Load(); at != nil {
				s.Tasks[i].Silent = min(s.Tasks[i].Silent, time.Since(*at))
			}
		}
	}
	return s, nil
}

// refresh repeats a request, and returns its latest result. If there has never been one, the error is silent.
func refresh[A any](
	ctx context.Context, l *Sampler, r *asyncRequest[*A], silent error, request func() (*A, error),
) (*A, error) {
	timeout := responseTimeout
	if r.last == nil {
		timeout = connectTimeout
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	r.start(&l.inFlight, request)
	if !r.wait(ctx) && r.last == nil {
		return nil, silent
	}
	return r.last, r.err
}

// asyncRequest runs one request at a time in the background, and keeps the latest result.
type asyncRequest[A any] struct {
	pending chan func() (A, error) // nil if no request is in flight
	began   time.Time
	last    A
	err     error
}

// start runs the request in the background, unless the previous request is still pending.
func (l *asyncRequest[A]) start(wg *sync.WaitGroup, request func() (A, error)) {
	if l.pending != nil {
		return
	}
	result := make(chan func() (A, error), 1)
	l.pending, l.began = result, time.Now()
	wg.Go(func() {
		a, err := request()
		result <- func() (A, error) { return a, err }
	})
}

// wait waits for the request's result, and reports whether it arrived before the context was done.
func (l *asyncRequest[A]) wait(ctx context.Context) bool {
	if l.pending == nil {
		return true
	}
	select {
	case a := <-l.pending:
		l.last, l.err = a()
	case <-ctx.Done():
		select {
		case a := <-l.pending: // prefer a result that has already arrived
			l.last, l.err = a()
		default:
			return false
		}
	}
	l.pending = nil
	return true
}
