// Package history explains a value from a journal: which records changed it, and where the records that did not change
// it stopped. The stepper, the graders and the review show its results.
//
// A journal shows where a record stopped only if it was recorded with journal.Recorder.Steps.
package history

import (
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// Index groups the entries of a journal by the record, query or microbatch that caused them.
type Index struct {
	// Shorten, if not nil, abbreviates or names the IDs in a printed value.
	Shorten func(text string) string

	// recorded is the journal, and entries is the result of mergeRefills.
	recorded, entries []*journal.Entry

	trails  []*trail
	trailOf []*trail // by the index of an entry
	// undone has the writes that were rolled back, and faults the fault that each hop met.
	undone map[int64]bool
	faults map[int64]*journal.Entry
}

// A trail is one attempt of one topology to process a record, a query, or the part of a microbatch attempt that belongs
// to no single record.
type trail struct {
	start   *journal.Entry // an Event or Read for a record; otherwise an Ask, Phase, Run or Write
	source  location
	record  any
	attempt int
	first   *trail // the first attempt, if this is a stream's retry
	batch   *trail // the microbatch attempt of a record or of itself, or nil
	failed  bool   // of a microbatch attempt
	entries []*journal.Entry
}

// location identifies a record in a depot, or a query on its first task.
type location struct {
	module, object string
	partition      int
	offset         int64
}

type topologyOn struct {
	module, topology string
	task             int
}

// indexer holds the state of New.
type indexer struct {
	*Index
	queries     map[location]*trail
	batches     map[topologyOn]*trail
	attempts    map[string]map[attemptKey][]*trail // by module
	uncommitted map[topologyOn][]int64
}

type attemptKey struct {
	location
	topology, source string
}

// New indexes a journal, or the beginning of one.
func New(entries []*journal.Entry) *Index {
	x := indexer{
		Index: &Index{
			recorded: entries, entries: mergeRefills(entries), trailOf: make([]*trail, len(entries)),
			undone: map[int64]bool{}, faults: map[int64]*journal.Entry{},
		},
		queries: map[location]*trail{}, batches: map[topologyOn]*trail{},
		attempts: map[string]map[attemptKey][]*trail{}, uncommitted: map[topologyOn][]int64{},
	}
	for i, e := range x.entries {
		if e.ID == int64(i+1) {
			x.trailOf[i] = x.add(e)
		}
	}
	return x.Index
}

// mergeRefills returns the entries with one write for each replacement of a stored map, as by a Term on the root of a
// PState. The journal has the removal of the whole map, followed by a write for each key of the new one. The merged
// write takes the place of each of these entries, and has the ID of the first.
func mergeRefills(entries []*journal.Entry) []*journal.Entry {
	merged := slices.Clone(entries)
	for i, e := range entries {
		if !e.Removed || value.KindOf(e.Old) != value.KindMap {
			continue
		}
		write, contents := *e, value.NewMap()
		for j := i + 1; j < len(entries) && refills(entries[j], e); j++ {
			contents = contents.Set(entries[j].Path[len(e.Path)], entries[j].New)
			merged[i], merged[j] = &write, &write
		}
		write.New, write.Removed = contents, false
	}
	return merged
}

// refills reports whether e puts a key into a map that the same transform has removed.
func refills(e, removal *journal.Entry) bool {
	n := len(removal.Path)
	isPut := e.Kind == journal.Write && !e.Removed && len(e.Path) == n+1
	isSameStatement := e.Event == removal.Event && e.At == removal.At && e.Object == removal.Object
	isSameTransform := isSameStatement && e.Steps == nil // only the first write of a transform has them
	return isPut && isSameTransform && slices.EqualFunc(e.Path[:n], removal.Path, value.Equal)
}

// Entry returns the entry with an ID, or nil. For a part of a merged write, it returns that write.
func (x *Index) Entry(id int64) *journal.Entry {
	if id < 1 || id > int64(len(x.entries)) {
		return nil
	}
	return x.entries[id-1]
}

func (x *Index) trail(id int64) *trail {
	if x.Entry(id) == nil {
		return nil
	}
	return x.trailOf[id-1]
}

// add returns the trail of an entry, or nil.
func (x *indexer) add(e *journal.Entry) *trail {
	on := topologyOn{e.Module, e.Topology, e.Task}
	switch e.Kind {
	case journal.Launch:
		delete(x.attempts, e.Module)
	case journal.Run:
		return x.begin(&trail{start: e})
	case journal.Ask:
		r := x.trail(e.Cause) // a query that dataflow invokes continues the caller's trail
		if r == nil {
			r = x.begin(&trail{start: e})
		}
		x.queries[location{e.Module, e.Topology, e.Task, int64(e.To)}] = r
		return r
	case journal.Answer:
		return x.queries[location{e.Module, e.Topology, e.Task, int64(e.To)}]
	case journal.Phase:
		return x.phase(e)
	case journal.Event:
		return x.event(e)
	case journal.Read:
		r := x.beginRecord(e, e)
		if outer := x.trail(e.Event); outer != nil {
			r.batch = outer.batch
			if r.batch != nil { // one attempt can read a record twice, and all ticks have one offset
				r.attempt = r.batch.attempt
			}
			x.trailOf[e.Event-1] = r // the event's next entries belong to this record
		}
		return r
	case journal.Commit, journal.Discard:
		for _, id := range x.uncommitted[on] {
			if e.Kind == journal.Discard {
				x.undone[id] = true
			}
		}
		x.uncommitted[on] = x.uncommitted[on][:0]
	case journal.Fault:
		x.faults[e.Cause] = e
	case journal.Append:
		return x.extend(x.trail(e.Cause), e)
	case journal.Write:
		r := x.trail(e.Event)
		if r == nil { // by a migration, or in a TestPState
			r = x.begin(&trail{start: e})
		}
		on.topology = r.start.Topology
		x.uncommitted[on] = append(x.uncommitted[on], e.ID)
		return x.extend(r, e)
	case journal.Bind, journal.Branch, journal.Stop, journal.Row, journal.Unchanged, journal.Hop, journal.AckReturn,
		journal.Error:
		return x.extend(x.trail(e.Event), e)
	}
	return nil
}

func (x *indexer) begin(r *trail) *trail {
	x.trails = append(x.trails, r)
	return r
}

func (x *indexer) extend(r *trail, e *journal.Entry) *trail {
	if r != nil {
		r.entries = append(r.entries, e)
	}
	return r
}

// beginRecord starts the trail of the record that the entry of is about.
func (x *indexer) beginRecord(start, of *journal.Entry) *trail {
	r := &trail{start: start, source: locationOf(of), record: of.New}
	if x.attempts[start.Module] == nil {
		x.attempts[start.Module] = map[attemptKey][]*trail{}
	}
	key := attemptKey{r.source, start.Topology, start.At}
	earlier := x.attempts[start.Module][key]
	r.attempt, x.attempts[start.Module][key] = len(earlier)+1, append(earlier, r)
	if len(earlier) > 0 && start.Kind == journal.Event {
		r.first = earlier[0]
	}
	return x.begin(r)
}

func (x *indexer) phase(e *journal.Entry) *trail {
	key := topologyOn{module: e.Module, topology: e.Topology}
	switch e.Why {
	case journal.PhaseWorks:
		r := x.begin(&trail{start: e, attempt: e.To})
		r.batch, x.batches[key] = r, r
	case journal.PhaseFailed:
		if r := x.batches[key]; r != nil {
			r.failed = true
		}
	}
	return x.batches[key]
}

func (x *indexer) event(e *journal.Entry) *trail {
	if r := x.queries[location{e.Module, e.Topology, e.Partition, int64(e.To)}]; r != nil && e.Offset < 0 {
		return r
	}
	switch cause := x.Entry(e.Cause); {
	case cause != nil && cause.Kind == journal.Append:
		return x.beginRecord(e, cause)
	case cause != nil && cause.Kind == journal.Hop && x.trail(cause.ID) != nil:
		return x.trail(cause.ID)
	case e.Offset < 0:
		return x.batches[topologyOn{module: e.Module, topology: e.Topology}]
	}
	return x.beginRecord(e, e)
}

// isUndone reports whether a write was rolled back.
func (x *Index) isUndone(w *journal.Entry) bool {
	r := x.trail(w.ID)
	return x.undone[w.ID] || r != nil && r.batch != nil && r.batch.failed
}

// trailsOf returns the trails of a module since its last launch before the entry until.
func (x *Index) trailsOf(module string, until int64) (out []*trail) {
	launch := min(until, int64(len(x.entries)))
	for ; launch > 0; launch-- {
		if e := x.entries[launch-1]; e.Kind == journal.Launch && e.Module == module {
			break
		}
	}
	for _, r := range x.trails {
		if s := r.start; s.Module == module && s.ID > launch && s.ID <= until {
			out = append(out, r)
		}
	}
	return out
}

func (r *trail) isRecord() bool { return r.start.Kind == journal.Event || r.start.Kind == journal.Read }

// until returns the trail's entries up to an ID.
func (r *trail) until(id int64) []*journal.Entry {
	n := len(r.entries)
	for n > 0 && r.entries[n-1].ID > id {
		n--
	}
	return r.entries[:n]
}

// IsTestPState reports whether an entry is about a TestPState, which has no tasks and processes no records.
func IsTestPState(e *journal.Entry) bool { return strings.HasPrefix(e.Module, "TestPState ") }
