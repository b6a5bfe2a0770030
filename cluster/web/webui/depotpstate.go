package webui

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// Limits on how much of a depot or PState one page reads.
const (
	maxPartitions      = 64
	maxRecords         = 10  // records per depot partition
	maxElements        = 50  // elements per PState partition; fewer if there are many partitions
	maxElementBytes    = 500 // printed size of an element, in bytes
	maxConcurrentReads = 256

	maxPageElements = 1000   // elements on a page
	maxPageBytes    = 80_000 // total size of the values on a page
)

// partition is a partition of a depot or a PState.
type partition struct {
	Task    int
	Silent  bool // true if the partition's worker has not responded yet
	Offsets task.Offsets
	Records []record
	pstate.Preview
}

// Len returns the number of records in the partition.
func (p partition) Len() int64 { return p.Offsets.End - p.Offsets.Start }

type record struct {
	Offset int64
	// Value is the record's data. A large value is truncated for display.
	Value any
	// Text explains why the record has no Value, for example "dropped by a migration".
	Text string
}

type objectBody struct {
	Module, Name string
	Is           string // a depot's partitioner, or a PState's schema
	Single       bool   // true if each partition of the PState holds a single value
	Private      bool
	// These fields support lookup by key. Keyed is true if the PState allows such a lookup. Key is the user's input,
	// and Misfit is the error message if the lookup failed.
	Keyed       bool
	Key, Misfit string
	// Task selects a single partition to show. If Task is -1, the non-empty partitions are shown.
	Task       int
	Partitions []partition
	Total      int64 // number of records
	Partial    bool  // true if Total is incomplete because some partitions did not respond
	All        int   // number of partitions
	// For a depot, Holding counts the non-empty partitions. For a PState, Looked counts the partitions that were read.
	Holding, Looked int
	// Room is the maximum printed size of each value, in bytes.
	Room int
	Bars bars
	// Uneven is a warning that one partition received too many of the recent records. Spread is the same warning for
	// all stored records, used when there are too few recent ones.
	Uneven, Spread string
	Charts         charts
	Lags           []lag
}

// readPartitions reads n partitions by calling read(i) for each, with limited concurrency. A partition is marked Silent
// if it has not responded when ctx is done.
func readPartitions(ctx context.Context, n int, read func(i int) (partition, error)) ([]partition, error) {
	out := make([]partition, n)
	for i := range out {
		out[i] = partition{Task: i, Silent: true}
	}
	// The mutex and the flag below keep a slow read from changing the results after this function has returned.
	var mu sync.Mutex
	var readErr error
	returned := false
	sem := make(chan struct{}, maxConcurrentReads)
	var wg sync.WaitGroup
	for i := range n {
		select {
		case sem <- struct{}{}:
		case <-ctx.Done():
		}
		if ctx.Err() != nil {
			break
		}
		wg.Go(func() {
			defer func() { <-sem }()
			p, err := read(i)
			mu.Lock()
			defer mu.Unlock()
			if returned || ctx.Err() != nil {
				return
			}
			if err != nil {
				readErr = err
				return
			}
			p.Task = i
			out[i] = p
		})
	}
	done := make(chan struct{})
	go func() {
		wg.Wait()
		close(done)
	}()
	select {
	case <-done:
	case <-ctx.Done():
	}
	mu.Lock()
	defer mu.Unlock()
	returned = true
	return out, readErr
}

func (a *pageRequest) depot() (string, any, error) {
	c, p, err := a.program()
	if err != nil {
		return "", nil, err
	}
	name := a.r.PathValue("name")
	i := slices.IndexFunc(p.Depots, func(d task.Depot) bool { return d.Name == name && d.Mirror == nil })
	if i < 0 {
		return "", nil, status.NoObject(p, "depot", name)
	}
	d := p.Depots[i]
	b := objectBody{Module: p.Name, Name: name, Is: d.By, Task: a.task(), All: p.Partitions(d.Global)}
	if d.Every > 0 {
		b.Is = "tick depot (stores no records)"
		return name, b, nil
	}
	// Send the requests concurrently, so that a slow worker does not delay the other requests.
	var wg sync.WaitGroup
	wg.Go(func() { b.Charts = a.depotCharts(c, p.Name, name) })
	wg.Go(func() {
		_, lags := status.Backlog(a.ctx, c, a.snapshot.State.Modules[p.Name])
		b.Lags = lagsOf(p.Name, status.DepotLags(lags, name))
	})
	all, complete, err := a.partitions(c, p.Name, name)
	if err != nil {
		return "", nil, err
	}
	b.Partial = !complete
	var parts, drawn []float64
	for _, q := range all {
		parts, drawn = append(parts, float64(q.Len())), append(drawn, float64(q.Len()))
		if q.Silent {
			drawn[q.Task] = math.NaN()
		}
		b.Total += q.Len()
	}
	b.Bars = barsOf(drawn, "Records per task", "Task", inRecords)
	var recent []float64
	// Growth is measured by comparing the partition sizes between page views. Skip this view if a partition did not
	// respond. Its size could be saved as 0, and all of its records would then look new next time.
	if complete {
		recent = a.depots.recentGrowth(fmt.Sprint(p.Name, "/", name), parts)
	}
	if recent != nil {
		b.Uneven = skewWarning(recent, "the recent records")
	} else if at, share := telemetry.Uneven(parts); at >= 0 && b.Total > 4*int64(b.All) {
		b.Spread = fmt.Sprintf("Task %d has %s of all stored records.", at, percent(share))
	}
	from := int64(-1)
	_, _ = fmt.Sscan(a.r.FormValue("from"), &from) // a missing or invalid offset selects the latest records
	chosen := b.selectPartitions(all)
	b.Partitions, err = readPartitions(a.ctx, len(chosen), func(i int) (partition, error) {
		return a.records(c, p.Name, name, chosen[i], from)
	})
	for i := range b.Partitions {
		b.Partitions[i].Task = chosen[i].Task
	}
	wg.Wait()
	b.fit()
	return name, b, err
}

// partitions returns the offsets of a depot's partitions, and reports whether all partitions responded. It waits for at
// most half of the request's remaining time, so that the caller can still read records.
func (a *pageRequest) partitions(c *client.Opened, module, depot string) (all []partition, complete bool, err error) {
	ctx, cancel := context.WithCancel(a.ctx)
	defer cancel()
	if end, ok := a.ctx.Deadline(); ok {
		defer time.AfterFunc(time.Until(end)/2, cancel).Stop()
	}
	ps, err := status.Within(a.ctx, func() ([]engine.Partition, error) { return c.Partitions(ctx, module, depot) })
	complete = true
	for i, p := range ps {
		all = append(all, partition{Task: i, Silent: p.Err != nil, Offsets: p.Offsets})
		complete = complete && p.Err == nil
	}
	return all, complete, err
}

// task returns the value of the request's "task" parameter, or -1 for all tasks.
func (a *pageRequest) task() int {
	n := -1
	_, _ = fmt.Sscan(a.r.FormValue("task"), &n) // a missing or invalid number selects all tasks
	return n
}

// selectPartitions returns the partitions to show in detail. If the user has selected a partition, it returns only that
// one. Otherwise it returns the first few non-empty partitions and the largest partition.
func (b *objectBody) selectPartitions(all []partition) []partition {
	if b.Task >= 0 && b.Task < len(all) {
		return all[b.Task : b.Task+1]
	}
	b.Task = -1
	var out []partition
	for _, q := range all {
		if q.Silent || q.Len() > 0 {
			out = append(out, q)
		}
	}
	if b.Holding = len(out); b.Holding <= maxPartitions {
		return out
	}
	largest := slices.MaxFunc(out, func(p, q partition) int { return cmp.Compare(p.Len(), q.Len()) })
	out = out[:maxPartitions]
	if largest.Task > out[len(out)-1].Task {
		out = append([]partition{largest}, out[:len(out)-1]...)
	}
	return out
}

func (a *pageRequest) pstate() (string, any, error) {
	c, p, err := a.program()
	if err != nil {
		return "", nil, err
	}
	name := a.r.PathValue("name")
	i := slices.IndexFunc(p.PStates, func(s task.PState) bool { return s.Name == name && s.Mirror == nil })
	if i < 0 {
		return "", nil, status.NoObject(p, "PState", name)
	}
	s := p.PStates[i]
	b := objectBody{Module: p.Name, Name: name, Task: a.task(), All: p.Partitions(s.Global), Private: s.Private}
	if s.Schema != nil { // workers of an earlier release do not report the schema
		b.Is, b.Single = s.Schema.String(), s.Schema.Kind == pstate.ClassSchema
	}
	if s.Private {
		return name, b, nil
	}
	if b.Keyed = isKeyed(s.Schema); b.Keyed {
		b.Key = strings.TrimSpace(a.r.FormValue("key"))
	}
	if b.Key != "" {
		if err := a.lookUpKey(c, p, &s, &b); err != nil {
			b.Misfit = err.Error()
		}
		b.Task, b.Looked = -1, b.All
		b.fit()
		return name, b, nil
	}
	readRange := func(from, n int) (all []partition, err error) {
		all, err = readPartitions(a.ctx, n, func(i int) (q partition, err error) {
			q.Preview, err = c.Preview(a.ctx, p.Name, name, from+i, maxElements, maxElementBytes)
			return q, err
		})
		for i := range all {
			all[i].Task = from + i
		}
		return all, err
	}
	if b.Task >= 0 && b.Task < b.All {
		b.Partitions, err = readRange(b.Task, 1)
		b.fit()
		return name, b, err
	}
	b.Task = -1
	// Most partitions may be empty, for example if a PState has few keys and thousands of tasks. Keep reading until
	// enough non-empty ones are found. Each round reads twice as many partitions as the one before.
	for n := maxPartitions; b.Looked < b.All && len(b.Partitions) < maxPartitions; n *= 2 {
		all, err := readRange(b.Looked, min(n, b.All-b.Looked))
		if err != nil {
			return "", nil, err
		}
		for _, q := range all {
			if len(b.Partitions) == maxPartitions {
				break
			}
			if b.Looked++; len(q.Elems) > 0 || q.Silent {
				b.Partitions = append(b.Partitions, q)
			}
		}
	}
	b.fit()
	return name, b, nil
}

// fit trims the page to its size limits. It divides maxPageElements equally among the partitions, and drops the
// elements that do not fit. It also sets b.Room, the number of bytes to show of each record, key or value.
func (b *objectBody) fit() {
	texts := 1
	for i := range b.Partitions {
		p := &b.Partitions[i]
		if limit := max(1, maxPageElements/len(b.Partitions)); len(p.Elems) > limit {
			p.Elems, p.More = p.Elems[:limit], true
		}
		texts += len(p.Records) + 2*len(p.Elems)
	}
	b.Room = min(maxShownBytes, maxPageBytes/texts)
}
