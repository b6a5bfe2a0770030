package browse

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

const (
	// scanConcurrency is the number of partitions that one step reads.
	scanConcurrency = 4
	// maxScanRange is the number of offsets that a worker returns in one page of small records.
	maxScanRange = 2000
)

// A Scan searches depots for the records that contain some keys, from the end of each partition to its start.
// A copy can be changed while the original is in use.
type Scan struct {
	Keys    []any
	depots  []string
	version string // of the Reader
	// queue has all partitions, starting with the one that has waited longest for a step.
	queue []partitionScan
}

// A partitionScan has searched the offsets [to, end). Workers return pages in ascending order, so it reads the range
// [from, to) forward, and holds back its matches until next reaches to.
type partitionScan struct {
	depot string
	task  int
	// hasOffsets is set once start and end are known.
	hasOffsets                 bool
	start, from, next, to, end int64
	held                       []Record
	// unreadable is a record on which the depot's migration has failed, or nil.
	unreadable *Record
	err        error // of the last request
}

func (p partitionScan) isDone() bool  { return p.hasOffsets && p.to <= p.start }
func (p partitionScan) isReady() bool { return !p.isDone() && p.err == nil }

// NewScan prepares the search of the sources of a PState's topology. It looks for the keys of the place, except for
// the names of fields and the indexes of lists.
func (r *Reader) NewScan(ctx context.Context, p Place) (Scan, error) {
	o, _ := r.Object(p.Object)
	s := Scan{version: r.Version}
	for i, key := range p.Keys {
		in := o.SchemaAt(p.Keys[:i])
		isUntyped := in == nil || in.Kind == pstate.ClassSchema
		isTopLevel := i == 0 && !o.IsDepot
		inMapOrSet := in != nil && (in.Kind == pstate.MapSchema || in.Kind == pstate.SetSchema)
		if inMapOrSet || isUntyped && isTopLevel {
			s.Keys = append(s.Keys, key)
		}
	}
	switch {
	case len(s.Keys) == 0:
		return s, errors.New("choose a key of a PState to list the records that contain it")
	case len(r.Sources[p.Object]) == 0:
		return s, fmt.Errorf("the topology of %s reads no depot that stores records", p.Object)
	}
	for _, depot := range r.Sources[p.Object] {
		count := func(ctx context.Context, _ int) (int, error) { return r.Source.Partitions(ctx, depot) }
		a := ask(ctx, r.Timeouts, NoTask, count)
		if a.err != nil {
			return s, fmt.Errorf("cannot search %s: %w", depot, a.err)
		}
		for task := range a.value {
			s.queue = append(s.queue, partitionScan{depot: depot, task: task})
		}
		if !slices.ContainsFunc(r.Objects, func(o Object) bool { return o.Name == depot }) {
			depot += " (a mirror, with the other module's tasks)"
		}
		s.depots = append(s.depots, depot)
	}
	return s, nil
}

// Wider returns a new scan without the outermost of several keys, which the topology may have computed.
func (s Scan) Wider() *Scan {
	s.Keys, s.queue = s.Keys[1:], slices.Clone(s.queue)
	for i, p := range s.queue {
		s.queue[i] = partitionScan{depot: p.depot, task: p.task}
	}
	return &s
}

// Check returns an error if the scan's offsets may belong to other records than those of a Reader.
func (s Scan) Check(r *Reader) error {
	if s.version != r.Version {
		return errors.New("the module was deployed again or replaced during the search; start a new search")
	}
	return nil
}

// IsDone reports whether all records have been searched.
func (s Scan) IsDone() bool {
	return !slices.ContainsFunc(s.queue, func(p partitionScan) bool { return !p.isDone() })
}

// IsReady reports whether Step has a partition to read. One that has failed waits for Retry.
func (s Scan) IsReady() bool { return slices.ContainsFunc(s.queue, partitionScan.isReady) }

// Step reads a page from each of a few partitions, and returns up to limit further matches of each.
func (s *Scan) Step(ctx context.Context, r *Reader, limit int) []Row {
	return s.advance(ctx, r, limit, partitionScan.isReady)
}

// Retry is Step for the partitions that have failed.
func (s *Scan) Retry(ctx context.Context, r *Reader, limit int) []Row {
	return s.advance(ctx, r, limit, func(p partitionScan) bool { return p.err != nil })
}

func (s *Scan) advance(ctx context.Context, r *Reader, limit int, isDue func(partitionScan) bool) (rows []Row) {
	var due, others []partitionScan
	for _, p := range s.queue {
		if len(due) < scanConcurrency && isDue(p) {
			due = append(due, p)
		} else {
			others = append(others, p)
		}
	}
	var wg sync.WaitGroup
	parts := s.parts()
	for i, p := range due {
		wg.Go(func() {
			read := func(ctx context.Context, _ int) (partitionScan, error) { return p.read(ctx, r, parts, limit) }
			a := ask(ctx, r.Timeouts, p.task, read)
			if a.err == nil {
				due[i] = a.value
			}
			due[i].err = a.err
		})
	}
	wg.Wait()
	for i, p := range due {
		if p.next > p.from { // the range has further pages
			continue
		}
		for _, record := range slices.Backward(p.held) {
			e := Element{Key: record.Offset, Value: record.Value, Task: p.task, Home: p.task}
			place := Place{Object: p.depot}.Of(e)
			rows = append(rows, Row{Element: e, Place: place, In: value.KindList, Millis: record.Millis})
		}
		due[i].held = nil
	}
	s.queue = append(others, due...)
	return rows
}

// parts returns the values that a record must contain. A topology usually builds a composite key from several fields.
func (s Scan) parts() (parts []any) {
	for _, key := range s.Keys {
		if brief.Len(key) == 0 {
			parts = append(parts, key)
		}
		for e := range brief.Elements(key) {
			parts = append(parts, e.Value)
		}
	}
	return parts
}

func containsAll(record any, parts []any) bool {
	return !slices.ContainsFunc(parts, func(part any) bool { return !brief.Contains(record, part) })
}

// read returns the state after one more page.
func (p partitionScan) read(ctx context.Context, r *Reader, parts []any, limit int) (partitionScan, error) {
	offsets, err := r.Source.Offsets(ctx, p.depot, p.task)
	if err != nil {
		return p, err
	}
	if !p.hasOffsets {
		p.hasOffsets, p.end, p.to = true, offsets.End, offsets.End
		p.from, p.next = p.to-minBatch, p.to-minBatch
	}
	p.start = min(offsets.Start, p.to) // the depot can be trimmed during the search
	p.from, p.next = max(p.from, p.start), max(p.next, p.start)
	records, next, err := r.Source.RecordPage(ctx, p.depot, p.task, p.next, p.to)
	if err != nil {
		return p, err
	}
	p.held = slices.Clip(p.held)
	for i, record := range records {
		if record.Why != "" {
			p.unreadable = new(records[i])
		} else if !record.Dropped && containsAll(record.Value, parts) {
			p.held = append(p.held, record.preview())
		}
	}
	if excess := len(p.held) - limit; excess > 0 { // a later range finds these again
		p.from, p.held = p.held[excess-1].Offset+1, p.held[excess:]
	}
	if next < p.to {
		p.next = next
		return p, nil
	}
	p.to, p.from = p.from, p.from-min(minBatch*(next-p.next), maxScanRange)
	p.next = p.from
	return p, nil
}

// Title says what the matches have in common, with about w cells for the keys.
func (s Scan) Title(printer brief.Printer, w int) string {
	parts := s.parts()
	format := func(part any) string { return printer.Value(part, max(w/len(parts), w/2)) }
	return "Records that contain " + lists.Join(parts, " and ", format)
}

// Progress says how far back the scan has looked, and then which records it cannot search. The texts are not escaped.
func (s Scan) Progress() (extent string, gaps []string) {
	var searched, stored, trimmed int64
	missing, atLeast := Missing{}, ""
	for _, p := range s.queue {
		searched, stored, trimmed = searched+p.end-p.to, stored+p.end-p.start, trimmed+p.start
		if !p.hasOffsets {
			atLeast = "at least "
		}
		if p.err != nil {
			missing[p.task] = p.err
		}
		if p.unreadable != nil {
			const format = "cannot search unreadable records, such as %s #%d on task %d: %s"
			gaps = []string{fmt.Sprintf(format, p.depot, p.unreadable.Offset, p.task, p.unreadable.Why)}
		}
	}
	if trimmed > 0 {
		gaps = slices.Insert(gaps, 0, "cannot search "+plural.Count(int(trimmed), "older record")+" that trimming removed")
	}
	if len(missing) > 0 {
		gaps = slices.Insert(gaps, 0, "matches may be missing from "+missing.String())
	}
	records := plural.Count(int(stored), "record") + " in " + strings.Join(s.depots, ", ")
	if s.IsDone() {
		return "searched back to the start: " + records, gaps
	}
	return fmt.Sprintf("searched %d of %s%s, from the end of each partition", searched, atLeast, records), gaps
}
