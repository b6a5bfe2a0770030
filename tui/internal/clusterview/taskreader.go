package clusterview

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/depot"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// Limits for reading a partition.
const (
	maxRecords       = 5   // the newest records in a sample
	maxDetailRecords = 200 // the newest records in the detail view
	maxElements      = 50  // the first entries of a PState in a sample
	maxElementBytes  = 500 // the size of one formatted record or entry in a sample
)

// Partition is a part of one partition of a depot or PState.
type Partition struct {
	// Records holds a depot's newest records, and Older counts the offsets before them.
	Records []depot.Record
	Older   int64
	// Entries holds a PState's first entries. More is set if there are others.
	Entries []pstate.Entry
	More    bool
	// Err is the reason why the partition cannot be read, or nil.
	Err error
}

// ReadTask implements Cluster.
func (f Real) ReadTask(ctx context.Context, p *task.Program, n int) (TaskSample, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, connectTimeout, fmt.Errorf("task %d is not responding", n))
	defer cancel()
	c, err := f.Open(ctx)
	if err != nil {
		return TaskSample{}, err
	}
	context.AfterFunc(ctx, func() { _ = c.Close() }) // also unblocks the lookup of an unavailable module
	s := taskReader{c.Router, p, n, true}.read(ctx)
	return s, cmp.Or(context.Cause(ctx), s.Err())
}

// A taskReader reads a sample of each of a task's partitions. With detail, it reads a page of whole values instead.
type taskReader struct {
	c      *engine.Router
	p      *task.Program
	task   int
	detail bool
}

func (r taskReader) read(ctx context.Context) TaskSample {
	s := TaskSample{Partitions: map[string]Partition{}}
	for _, o := range objectsOf(r.p) {
		switch {
		case o.private || r.task >= o.partitions:
		case o.isDepot:
			s.Partitions[o.name] = r.depot(ctx, o.name)
		default:
			s.Partitions[o.name] = r.pstate(ctx, o)
		}
	}
	for _, stream := range r.p.Streams {
		// The errors of an unavailable task are already reported for its partitions.
		failing, _, _ := r.c.FailingOn(ctx, r.p.Name, stream.Name, []int{r.task})
		s.Failing = append(s.Failing, failing...)
	}
	return s
}

func (r taskReader) depot(ctx context.Context, name string) Partition {
	at, err := r.c.PartitionInfo(ctx, r.p.Name, name, r.task)
	count := int64(maxRecords)
	if r.detail {
		count = maxDetailRecords
	}
	count = min(count, at.End-at.Start)
	var page task.Followed
	for err == nil && count > 0 && page.Next < at.End {
		page, err = r.depotPage(ctx, name, at.End-count, at.End)
		count -= at.End - page.Next // if large records filled the page, ask for fewer in order to reach the newest
	}
	p := Partition{Records: slices.Clone(page.Records), Older: at.End - at.Start - count, Err: err}
	for i, record := range p.Records {
		if budget := maxElementBytes; record.Err != nil {
			p.Err = record.Err
		} else if !r.detail {
			p.Records[i].Value = value.Beginning(record.Value, &budget)
		}
	}
	return p
}

// depotPage is like Router.DepotPage, but also works with the workers of releases that have no pages.
func (r taskReader) depotPage(ctx context.Context, name string, from, to int64) (task.Followed, error) {
	if r.p.Exports {
		return r.c.DepotPage(ctx, r.p.Name, name, r.task, from, to)
	}
	values, err := r.c.Read(ctx, r.p.Name, name, r.task, from, to)
	page := task.Followed{Next: to}
	for i, v := range values {
		page.Records = append(page.Records, depot.Record{Offset: to - int64(len(values)-i), Value: v})
	}
	return page, err
}

func (r taskReader) pstate(ctx context.Context, o object) Partition {
	if r.detail && r.p.Exports {
		page, err := r.c.PStatePage(ctx, r.p.Name, o.name, r.task, nil)
		return Partition{Entries: page.Entries, More: page.More, Err: err}
	}
	preview, err := r.c.Preview(ctx, r.p.Name, o.name, r.task, maxElements, maxElementBytes)
	p := Partition{More: preview.More, Err: err}
	for _, e := range preview.Elems {
		entry := pstate.Entry{Path: []any{e.Key}, Value: e.Value}
		if o.schema != nil && o.schema.Kind == pstate.ClassSchema {
			entry.Path = nil
		}
		if e.Unmarked() {
			entry.Value = value.Shortened(e.Value, value.Uncounted)
		}
		p.Entries = append(p.Entries, entry)
	}
	return p
}

// An object is a depot or a PState.
type object struct {
	name             string
	partitions       int
	isDepot, private bool
	schema           *pstate.Schema // nil if it is unknown
}

// objectsOf returns a module's depots and PStates, except for mirrors and tick depots, which store no data.
func objectsOf(p *task.Program) (all []object) {
	for _, d := range p.Depots {
		if d.Mirror == nil && d.Every == 0 {
			all = append(all, object{name: d.Name, partitions: p.Partitions(d.Global), isDepot: true})
		}
	}
	for _, s := range p.PStates {
		if s.Mirror == nil {
			all = append(all, object{name: s.Name, partitions: p.Partitions(s.Global), private: s.Private, schema: s.Schema})
		}
	}
	return all
}
