package webui

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"net/url"
	"slices"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/browse"
)

// Limits on how much of a depot one page reads.
const (
	maxPartitions = 64
	maxRecords    = 10 // records per partition
	// maxLinkedPartitions limits the size of a page: with more partitions, its records have no links.
	maxLinkedPartitions = 16
)

// partition is a partition of a depot.
type partition struct {
	Task    int
	Silent  bool // true if the partition's worker has not responded yet
	Offsets task.Offsets
	Records []browse.Record
	// Older and Newer are the offsets at which the adjacent pages start.
	Older, Newer int64
	HasOlder     bool
}

// Len returns the number of records in the partition.
func (p partition) Len() int64 { return p.Offsets.End - p.Offsets.Start }

type depotBody struct {
	Module, Name string
	Is           string // the partitioner
	// From is the offset at which the records start, or negative for the latest records.
	From int64
	// IsMarked is set if the URL names the record at From. That record is then listed first, above the older ones.
	IsMarked bool
	// Task selects a single partition to show. If Task is -1, the non-empty partitions are shown.
	Task       int
	Partitions []partition
	Total      int64 // number of records
	Partial    bool  // true if Total is incomplete because some partitions did not respond
	All        int   // number of partitions
	Holding    int   // number of non-empty partitions
	// Room is the maximum printed size of each value, in bytes.
	Room int
	Bars bars
	// Uneven is a warning that one partition received too many of the recent records. Spread is the same warning for
	// all stored records, used when there are too few recent ones.
	Uneven, Spread string
	Charts         charts
	Lags           []lag
}

// Link returns the route of a record's page, or "".
func (b depotBody) Link(task int, r browse.Record) string {
	if len(b.Partitions) > maxLinkedPartitions || r.Problem() != "" {
		return ""
	}
	return recordRoute(b.Module, b.Name) + placeQuery(browse.Place{Task: task, Keys: []any{r.Offset}})
}

// records reads one page of a partition's records, starting at b.From, or ending there if that record is marked. If
// the offset is out of range, it reads the latest records.
func (a *pageRequest) records(r *browse.Reader, b *depotBody, q partition) (partition, error) {
	if q.Silent || q.Len() == 0 {
		return q, nil
	}
	from, to := b.From, min(b.From+maxRecords, q.Offsets.End)
	if from < q.Offsets.Start || from >= q.Offsets.End {
		from, to = max(q.Offsets.Start, q.Offsets.End-maxRecords), q.Offsets.End
	} else if b.IsMarked {
		from, to = max(q.Offsets.Start, from+1-maxRecords), from+1
	}
	q.Older, q.Newer, q.HasOlder = max(q.Offsets.Start, from-maxRecords), to, from > q.Offsets.Start
	records, err := r.Preview(a.ctx, b.Name, q.Task, from, to)
	slices.Reverse(records) // the latest first
	q.Records = records
	return q, err
}

// readRecords adds the records to b.Partitions. A partition is marked Silent if it does not respond in time.
func (a *pageRequest) readRecords(c *client.Opened, p *task.Program, b *depotBody) error {
	r := browse.OfModule(c.Router, p, nil)
	r.Previews, r.Version = &a.depots.previews, a.snapshot.State.Modules[p.Name].Now().UniqueID()
	errs := make([]error, len(b.Partitions))
	var wg sync.WaitGroup
	for i, q := range b.Partitions {
		wg.Go(func() {
			read, err := status.Within(a.ctx, func() (partition, error) { return a.records(r, b, q) })
			if err != nil && a.ctx.Err() != nil {
				read, err = partition{Task: q.Task, Silent: true}, nil
			}
			b.Partitions[i], errs[i] = read, err
		})
	}
	wg.Wait()
	records := 1
	for _, q := range b.Partitions {
		records += len(q.Records)
	}
	b.Room = min(maxShownBytes, maxPageBytes/records)
	return cmp.Or(errs...)
}

func (a *pageRequest) depot() (string, any, error) {
	c, p, err := a.program()
	if err != nil {
		return "", nil, err
	}
	name := a.r.PathValue("name")
	i := slices.IndexFunc(p.Depots, func(d task.Depot) bool { return d.Name == name })
	if i < 0 {
		return "", nil, status.NoObject(p, "depot", name)
	}
	d := p.Depots[i]
	if d.Mirror != nil {
		return "", nil, movedTo(objectLink(d.Mirror.Module, "depots", d.Mirror.Object))
	}
	b := depotBody{Module: p.Name, Name: name, Is: d.By, All: p.Partitions(d.Global)}
	b.Task, b.From = int(number(a.r.URL.Query(), "task")), number(a.r.URL.Query(), "from")
	if offset := number(a.r.URL.Query(), "offset"); offset >= 0 {
		b.From, b.IsMarked = offset, true
	}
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
	b.Bars = barsOf(drawn, "Records per task", "Task", inItems)
	var recent []float64
	// Growth is measured by comparing the partition sizes between page views. Skip this view if a partition did not
	// respond. Its size could be saved as 0, and all of its records would then look new next time.
	if complete {
		recent = a.depots.recentGrowth(fmt.Sprint(p.Name, "/", name), parts)
	}
	if recent != nil {
		b.Uneven = skewWarning(recent, "the recent records")
	} else if at, share := telemetry.Uneven(parts); complete && at >= 0 && b.Total > 4*int64(b.All) {
		b.Spread = fmt.Sprintf("Task %d has %s of all stored records.", at, percent(share))
	}
	b.Partitions = b.selectPartitions(all)
	err = a.readRecords(c, p, &b)
	wg.Wait()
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

// number returns the value of a numeric parameter, or -1 if it is missing or invalid.
func number(q url.Values, name string) int64 {
	n := int64(-1)
	_, _ = fmt.Sscan(q.Get(name), &n) // an error leaves n unchanged
	return n
}

// selectPartitions returns the partitions to show in detail. If the user has selected a partition, it returns only that
// one. Otherwise it returns the first few non-empty partitions and the largest partition.
func (b *depotBody) selectPartitions(all []partition) []partition {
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
	b.Holding = len(out)
	if b.Holding <= maxPartitions {
		return out
	}
	largest := slices.MaxFunc(out, func(p, q partition) int { return cmp.Compare(p.Len(), q.Len()) })
	out = out[:maxPartitions]
	if largest.Task > out[len(out)-1].Task {
		out = append([]partition{largest}, out[:len(out)-1]...)
	}
	return out
}
