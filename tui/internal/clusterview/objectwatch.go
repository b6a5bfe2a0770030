package clusterview

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/local"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// Limits for sampling the contents of a depot or PState.
const (
	maxPartitions   = 64
	maxRecords      = 5   // the number of recent records to read from each depot partition
	maxElements     = 50  // how many elements are sampled from the start of a PState partition
	maxElementBytes = 500 // the size limit of one formatted element
)

const (
	sampleInterval  = time.Second            // polling interval
	responseTimeout = 500 * time.Millisecond // response timeout for a worker
	connectTimeout  = 3 * time.Second        // timeout for the first response, which includes connecting
)

var (
	errNoObject = errors.New("no running module has a depot or a PState")
	errSilent   = errors.New("none of the module's workers is responding")
)

// moduleClient lists the methods of a cluster client that objectSampler uses.
type moduleClient interface {
	Modules(ctx context.Context) ([]string, error)
	Program(module string) (*task.Program, error)
	PartitionInfo(ctx context.Context, module, depot string, partition int) (task.Offsets, error)
	Read(ctx context.Context, module, depot string, partition int, from, to int64) ([]any, error)
	Failing(ctx context.Context, module, topology string) ([]task.FailingRecord, error)
	Preview(ctx context.Context, module, name string, partition, maxElems, maxBytes int) (pstate.Preview, error)
}

var _ moduleClient = (*client.Opened)(nil)

// WatchObject implements Cluster.
func (f Local) WatchObject(ctx context.Context, n int, report func(Object)) {
	for ctx.Err() == nil {
		if err := f.pollObject(ctx, n, report); ctx.Err() == nil {
			report(Object{Err: err})
		}
		select {
		case <-ctx.Done():
		case <-time.After(reconnectDelay):
		}
	}
}

// pollObject polls the cluster's nth depot or PState, and passes each sample to the callback. It returns when the
// cluster stops responding.
func (f Local) pollObject(ctx context.Context, n int, report func(Object)) error {
	address, err := f.address()
	if err != nil {
		return err
	}
	c, err := client.Open(ctx, address, nil)
	if err != nil {
		return err
	}
	l := objectSampler{c: c, n: n}
	defer l.inFlight.Wait()
	defer c.Close() // also unblocks requests to unavailable workers
	for {
		began := time.Now()
		o, err := l.sample(ctx)
		// After an unanswered request or an empty result, check that the cluster is still up. f.address returns an
		// error if it is not.
		if err == nil && (l.names.pending != nil || o.Err == errNoObject) {
			_, err = f.address()
		}
		if err != nil {
			return err
		}
		report(o)
		pause := sampleInterval
		if !slices.ContainsFunc(o.Partitions, func(p Partition) bool { return p.Silent }) {
			pause = max(pause, 10*time.Since(began)) // back off after a slow sample, to limit the load
		}
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-time.After(pause):
		}
	}
}

// objectSampler samples one depot or PState repeatedly. It does not repeat a request that is still in flight.
type objectSampler struct {
	c        moduleClient
	n        int            // index of the object to sample, in the list of all depots and PStates
	inFlight sync.WaitGroup // requests in flight

	names      asyncRequest[[]string]
	programs   map[string]*asyncRequest[*task.Program]
	object     *Object // the sampled object; nil before the first sample
	partitions []asyncRequest[Partition]
	failing    asyncRequest[[]task.FailingRecord] // the failing records of the whole module
}

// asyncRequest runs one request at a time in the background, and keeps the latest result.
type asyncRequest[A any] struct {
	pending chan func() (A, error) // nil if no request is in flight
	last    A
	err     error
}

// start runs the request in the background, unless the previous request is still pending.
func (l *asyncRequest[A]) start(wg *sync.WaitGroup, request func() (A, error)) {
	if l.pending != nil {
		return
	}
	result := make(chan func() (A, error), 1)
	l.pending = result
	wg.Go(func() {
		a, err := request()
		result <- func() (A, error) { return a, err }
	})
}

// wait waits for the request's result, and reports whether it arrived before the context was done.
func (l *asyncRequest[A]) wait(ctx context.Context) bool {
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

// sample returns a new sample of the object.
func (l *objectSampler) sample(ctx context.Context) (Object, error) {
	all, err := l.objects(ctx)
	if err == nil && len(all) == 0 {
		return Object{Err: errNoObject}, nil
	}
	if err != nil {
		return Object{}, err
	}
	n := -1
	if l.object != nil {
		n = slices.IndexFunc(all, func(o Object) bool { return o.Module == l.object.Module && o.Name == l.object.Name })
	}
	if n < 0 {
		n, l.partitions = l.n%len(all), nil
	}
	o := all[n]
	o.Nth, o.Of = n, len(all)
	l.object = &o
	if o.Err != nil {
		return o, nil
	}
	if l.partitions == nil {
		l.partitions = make([]asyncRequest[Partition], min(o.All, maxPartitions))
	}
	for i := range l.partitions {
		l.partitions[i].start(&l.inFlight, func() (Partition, error) { return l.partition(ctx, &o, i) })
	}
	if o.Schema == "" {
		l.failing.start(&l.inFlight, func() ([]task.FailingRecord, error) { return l.failingRecords(ctx, o.Module) })
	}
	waitCtx, cancel := context.WithTimeout(ctx, responseTimeout)
	defer cancel()
	for i := range l.partitions {
		p := &l.partitions[i]
		responded := p.wait(waitCtx)
		if p.err != nil && o.Err == nil {
			o.Err = p.err
		}
		now := p.last
		now.Silent = !responded
		o.Partitions = append(o.Partitions, now)
	}
	if o.Schema == "" && l.failing.wait(waitCtx) {
		for _, r := range l.failing.last {
			if r.Depot == o.Name && r.Partition < len(o.Partitions) {
				o.Partitions[r.Partition].Failing = append(o.Partitions[r.Partition].Failing, r)
			}
		}
	}
	return o, nil
}

// failingRecords lists the records that a module's stream topologies are retrying.
func (l *objectSampler) failingRecords(ctx context.Context, module string) (all []task.FailingRecord, err error) {
	p, err := l.c.Program(module)
	for i := 0; err == nil && i < len(p.Streams); i++ {
		var some []task.FailingRecord
		some, err = l.c.Failing(ctx, module, p.Streams[i].Name)
		all = append(all, some...)
	}
	return all, err
}

// partition reads a sample of partition i of the depot or PState o.
func (l *objectSampler) partition(ctx context.Context, o *Object, i int) (p Partition, err error) {
	if o.Schema != "" {
		p.Preview, err = l.c.Preview(ctx, o.Module, o.Name, i, maxElements, maxElementBytes)
		return p, err
	}
	at, err := l.c.PartitionInfo(ctx, o.Module, o.Name, i)
	p.Start, p.End = at.Start, at.End
	if err == nil && p.Start < p.End {
		p.Records, err = l.c.Read(ctx, o.Module, o.Name, i, max(p.Start, p.End-maxRecords), p.End)
	}
	return p, err
}

// objects lists the depots and PStates of all modules.
func (l *objectSampler) objects(ctx context.Context) ([]Object, error) {
	l.names.start(&l.inFlight, func() ([]string, error) { return l.c.Modules(ctx) })
	timeout := responseTimeout
	if l.object == nil {
		timeout = connectTimeout
	}
	waitCtx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	if l.names.wait(waitCtx); l.names.err != nil {
		return nil, l.names.err
	}
	names := slices.Sorted(slices.Values(l.names.last))
	if l.programs == nil {
		l.programs = map[string]*asyncRequest[*task.Program]{}
	}
	for _, m := range names {
		if l.programs[m] == nil {
			l.programs[m] = &asyncRequest[*task.Program]{}
		}
		l.programs[m].start(&l.inFlight, func() (*task.Program, error) { return l.c.Program(m) })
	}
	var all []Object
	for _, m := range names {
		p := l.programs[m]
		p.wait(waitCtx)
		switch {
		case errors.Is(p.err, engine.ErrModuleNotFound): // the module was destroyed after it was listed
		case p.err != nil:
			all = append(all, Object{Module: m, Err: p.err})
		case p.last == nil:
			all = append(all, Object{Module: m, Err: errSilent})
		default:
			all = append(all, objectsOf(p.last)...)
		}
	}
	return all, nil
}

// objectsOf returns a module's depots and PStates, except for mirrors and tick depots, which store no data.
func objectsOf(p *task.Program) []Object {
	var all []Object
	for _, d := range p.Depots {
		if d.Mirror == nil && d.Every == 0 {
			all = append(all, Object{Module: p.Name, Name: d.Name, All: p.Partitions(d.Global)})
		}
	}
	for _, s := range p.PStates {
		if s.Mirror != nil {
			continue
		}
		o := Object{Module: p.Name, Name: s.Name, All: p.Partitions(s.Global), Schema: "unknown schema"}
		if s.Schema != nil {
			o.Schema, o.Single = s.Schema.String(), s.Schema.Kind == pstate.ClassSchema
		}
		if s.Private {
			o.Err = fmt.Errorf("%s is private: only topologies of %s can read it", s.Name, p.Name)
		}
		all = append(all, o)
	}
	return all
}

// address returns the address of a reachable node.
func (f Local) address() (string, error) {
	c, err := local.At(f.Dir)
	if err != nil {
		return "", err
	}
	address, err := c.Address()
	if err == nil && address == "" {
		err = ErrNoCluster
	}
	return address, err
}
