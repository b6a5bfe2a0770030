package clusterview

import (
	"context"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/depot"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/browse"
)

// Limits for reading a partition.
const (
	maxRecords      = 5   // the newest records in a sample
	maxElements     = 50  // the first entries of a PState in a sample
	maxElementBytes = 500 // the size of one formatted record or entry in a sample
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

// A taskReader reads a sample of each of a task's partitions.
type taskReader struct {
	c    *engine.Router
	p    *task.Program
	task int
}

func (r taskReader) read(ctx context.Context) TaskSample {
	s := TaskSample{Partitions: map[string]Partition{}}
	for _, o := range browse.ObjectsOf(r.p) {
		switch {
		case o.Private || r.task >= o.Partitions:
		case o.IsDepot:
			s.Partitions[o.Name] = r.depot(ctx, o.Name)
		default:
			s.Partitions[o.Name] = r.pstate(ctx, o)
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
	count := min(maxRecords, at.End-at.Start)
	var page task.Followed
	for err == nil && count > 0 && page.Next < at.End {
		page, err = r.depotPage(ctx, name, at.End-count, at.End)
		count -= at.End - page.Next // if large records filled the page, ask for fewer in order to reach the newest
	}
	p := Partition{Records: slices.Clone(page.Records), Older: at.End - at.Start - count, Err: err}
	for i, record := range p.Records {
		if budget := maxElementBytes; record.Err != nil {
			p.Err = record.Err
		} else {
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

func (r taskReader) pstate(ctx context.Context, o browse.Object) Partition {
	preview, err := r.c.Preview(ctx, r.p.Name, o.Name, r.task, maxElements, maxElementBytes)
	p := Partition{More: preview.More, Err: err}
	for _, e := range preview.Elems {
		entry := pstate.Entry{Path: []any{e.Key}, Value: e.Value}
		if o.Schema != nil && o.Schema.Kind == pstate.ClassSchema {
			entry.Path = nil
		}
		if e.Unmarked() {
			entry.Value = value.Shortened(e.Value, value.Uncounted)
		}
		p.Entries = append(p.Entries, entry)
	}
	return p
}
