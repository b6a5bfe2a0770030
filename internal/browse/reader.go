package browse

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"unicode/utf8"

	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// A Reader reads the depots and PStates of one module. It is safe for concurrent use.
type Reader struct {
	Objects  []Object
	Source   Source
	Timeouts *Timeouts
	// Previews may be shared by readers. Version identifies the module's data and code in it, because an update can
	// migrate the records.
	Previews *Previews
	Version  string
	// Sources has, for each PState, the depots that its topology reads. Mirrors among them are not in Objects.
	Sources map[string][]string
}

// Object returns a depot or PState that clients may read.
func (r *Reader) Object(name string) (Object, error) {
	switch i := slices.IndexFunc(r.Objects, func(o Object) bool { return o.Name == name }); {
	case i < 0 && slices.Contains(slices.Concat(slices.Collect(maps.Values(r.Sources))...), name):
		return Object{Name: name, IsDepot: true, Partitions: math.MaxInt}, nil // the other module checks the partition
	case i < 0:
		return Object{}, fmt.Errorf("the module has no depot or PState %s", name)
	case r.Objects[i].Private:
		return r.Objects[i], fmt.Errorf("%s is private: only its module can read it", name)
	default:
		return r.Objects[i], nil
	}
}

// Page reads up to the given numbers of elements before and after a position. The errors of single tasks are in
// Page.Missing.
func (r *Reader) Page(ctx context.Context, p Place, at Position, before, after int) (Page, error) {
	o, err := r.Object(p.Object)
	if err != nil {
		return Page{}, err
	}
	// Most of what the tasks return falls outside the merged page, so the values are read in a second round.
	merges := p.Task == NoTask && o.Partitions > 1 && o.Keyed && pstate.Keys(o.Schema) == nil
	page, err := r.read(ctx, o, p, window{at: at, before: before, after: after, keysOnly: merges})
	if err == nil && merges {
		r.addValues(ctx, o, &page)
	}
	// The error may belong to a neighboring entry, as when a migration fails on that.
	if failed := page.Missing[at.Task]; at.Edge == AtKey && o.Keyed && failed != nil && !errors.Is(failed, ErrSilent) {
		w := window{at: at, after: min(after, 1), only: []any{at.Key}}
		if one := r.merge(ctx, o, p, []int{at.Task}, w, w); len(one.Elements) == 1 {
			page.Exists, page.Kind, page.alone = true, one.Kind, at
			page.Elements = append(page.Elements, one.Elements...)
			page.sort()
		}
	}
	for i := range page.Elements {
		e := &page.Elements[i]
		e.Home = e.Task
		if i > 0 && len(p.Keys) > 0 {
			e.Home = page.Elements[0].Home
		} else if o.Keyed {
			e.Home = r.Home(ctx, o, p.Of(*e).Keys[0], e.Task)
		}
	}
	return page, err
}

// Head reads the first n entries of a PState's partition, or its only value if it is not Keyed. For a depot, it reads
// the last n records. It waits until the context ends.
func (r *Reader) Head(ctx context.Context, o Object, task, n int) (Page, error) {
	switch {
	case o.IsDepot:
		page, err := r.readDepot(ctx, o, task, window{at: Position{Edge: End}, before: n})
		for _, e := range page.Elements {
			if e.Problem != "" && e.Problem != droppedProblem {
				err = errors.New(e.Problem)
			}
		}
		return page, err
	case !o.Keyed:
		return r.readPartition(ctx, o, task)
	}
	page, err := r.readValue(ctx, o, Place{Task: task}, window{after: n + 1})
	page.trim(window{after: n})
	return page, err
}

// readPartition reads the summary of a task's value in a PState that is not Keyed.
func (r *Reader) readPartition(ctx context.Context, o Object, task int) (Page, error) {
	e, _, err := r.excerpt(ctx, o, Place{Task: task}, summaryPath(o.Schema, summaryWidths, 0))
	if err != nil || e.value == nil {
		return Page{}, err
	}
	return Page{Elements: []Element{{Value: e.summary(), Task: task, IsPartition: true}}}, nil
}

// Home returns the task that clients ask for a key, or otherwise if that is unknown.
func (r *Reader) Home(ctx context.Context, o Object, key any, otherwise int) int {
	if o.Hashed || o.Partitions == 1 {
		return value.TaskOf(key, o.Partitions)
	}
	locate := func(ctx context.Context, _ int) (int, error) { return r.Source.Locate(ctx, o.Name, key) }
	if a := ask(ctx, r.Timeouts, NoTask, locate); a.err == nil && a.value != NoTask {
		return a.value
	}
	return otherwise
}

// read reads a window of the value at a place.
func (r *Reader) read(ctx context.Context, o Object, p Place, w window) (Page, error) {
	tasks := []int{p.Task}
	switch {
	case p.Task == NoTask && !o.IsDepot && len(p.Keys) == 0:
		tasks = make([]int, o.Partitions)
		for i := range tasks {
			tasks[i] = i
		}
	case p.Task < 0 || p.Task >= o.Partitions:
		return Page{}, fmt.Errorf("%s has no partition %d: its partitions are 0 to %d", o.Name, p.Task, o.Partitions-1)
	}
	if len(tasks) <= w.before+w.after || max(w.before, w.after) <= 1 || !o.Keyed {
		return r.merge(ctx, o, p, tasks, w, w), nil
	}
	// Of many tasks, only those whose nearest keys are in the window can have others in it.
	nearest := r.merge(ctx, o, p, tasks, window{at: w.at, keysOnly: true}, w)
	tasks = slices.DeleteFunc(tasks, func(task int) bool {
		return !slices.ContainsFunc(nearest.Elements, func(e Element) bool { return e.Task == task })
	})
	page := r.merge(ctx, o, p, tasks, w, w)
	// If keys were deleted between the reads, the page can extend past keys of the tasks that were left out.
	page.Elements = slices.DeleteFunc(page.Elements, func(e Element) bool { return !nearest.covers(e) })
	maps.Copy(page.Missing, nearest.Missing)
	page.Exists, page.Kind = nearest.Exists, nearest.Kind
	page.MoreBefore, page.MoreAfter = page.MoreBefore || nearest.MoreBefore, page.MoreAfter || nearest.MoreAfter
	return page, nil
}

// merge reads the window asked from each task, and returns the window w of their elements.
func (r *Reader) merge(ctx context.Context, o Object, p Place, tasks []int, asked, w window) Page {
	// A further element on each side shows whether there are more. The position's own key may sort before it.
	asked.before, asked.after = asked.before+1, asked.after+2
	readTask := func(ctx context.Context, task int) (Page, error) {
		switch {
		case o.IsDepot && len(p.Keys) == 0:
			return r.readDepot(ctx, o, task, asked)
		case p.Task == NoTask && !o.Keyed:
			return r.readPartition(ctx, o, task)
		}
		return r.readValue(ctx, o, Place{o.Name, task, p.Keys}, asked)
	}
	page, missing := Page{Size: value.Uncounted}, Missing{}
	for _, a := range askAll(ctx, r.Timeouts, tasks, readTask) {
		switch {
		case a.err != nil:
			missing[a.task] = a.err
		case p.Task == NoTask:
			page.Exists, page.Kind, page.Elements = true, value.KindMap, append(page.Elements, a.value.Elements...)
		default:
			page, w.at.Task = a.value, p.Task
		}
	}
	page.Missing = missing
	page.trim(w)
	return page
}

// addValues reads the values of a page of top-level keys.
func (r *Reader) addValues(ctx context.Context, o Object, page *Page) {
	keys := map[int][]any{}
	for _, e := range page.Elements {
		keys[e.Task] = append(keys[e.Task], e.Key)
	}
	readTask := func(ctx context.Context, task int) (Page, error) {
		return r.readValue(ctx, o, Place{Task: task}, window{only: keys[task]})
	}
	page.Elements = nil
	for _, a := range askAll(ctx, r.Timeouts, slices.Collect(maps.Keys(keys)), readTask) {
		if a.err != nil {
			page.Missing[a.task] = a.err
		}
		page.Elements = append(page.Elements, a.value.Elements...)
	}
	page.sort()
}

// deepen reads more of the entries of a page that have the key of a position, because their parts get their own rows.
func (r *Reader) deepen(ctx context.Context, o Object, p Place, page *Page, at Position) {
	if at.Edge != AtKey || o.Schema == nil || page.Kind != value.KindMap {
		return
	}
	readTask := func(ctx context.Context, task int) (Page, error) {
		return r.readValue(ctx, o, Place{o.Name, task, p.Keys}, window{only: []any{at.Key}, extraLevels: 1})
	}
	for _, e := range slices.Clone(page.Elements) {
		if !value.Equal(e.Key, at.Key) || e.IsPartition || !e.CanOpen() {
			continue
		}
		a := ask(ctx, r.Timeouts, e.Task, readTask)
		i, _ := page.search(e.Position())
		a.value.sort()
		if j, found := a.value.search(e.Position()); found {
			page.Elements[i].Value = a.value.Elements[j].Value
		} else if a.err != nil { // the shallow value would look like a change
			page.Missing[e.Task], page.alone = a.err, Position{}
			page.Elements = slices.DeleteFunc(page.Elements, func(other Element) bool { return other.Task == e.Task })
		}
	}
}

// excerpt runs an excerptPath on the value at a place, and reports whether that exists.
func (r *Reader) excerpt(ctx context.Context, o Object, p Place, rest navs) (e excerpt, exists bool, err error) {
	compiled, err := path.Compile(append(descend(p.Keys), rest...))
	var results []any
	switch {
	case err != nil:
	case o.IsDepot:
		results, err = r.selectInRecord(ctx, o, p, compiled)
	default:
		results, err = r.Source.Select(ctx, o.Name, p.Task, compiled)
	}
	if err != nil || len(results) == 0 {
		return e, false, err
	}
	return decode(results[0]), true, nil
}

// readValue reads at least a window of the value at a place on one task.
func (r *Reader) readValue(ctx context.Context, o Object, p Place, w window) (Page, error) {
	s := o.SchemaAt(p.Keys)
	// The engine would have to scan these collections to count them.
	w.uncounted = len(p.Keys) == 0 && o.Keyed || s != nil && s.NoSize
	e, exists, err := r.excerpt(ctx, o, p, excerptPath(s, w, summaryWidths, false))
	kind := value.KindOf(e.value)
	if kind == value.KindList && w.at.Edge != Start && len(e.entries) < w.before {
		e, w, err = r.readListEnd(ctx, o, p, w, e)
	}
	if err != nil || !exists {
		return Page{}, err
	}
	page := Page{Exists: true, Kind: kind, Size: e.size}
	if !e.isCollection {
		page.Value = e.value
		e.entries, page.Size = partsOf(e.value, w)
	}
	first, _ := w.indexes()
	for i, entry := range e.entries {
		if kind == value.KindList {
			entry.K = first + int64(i)
		}
		page.Elements = append(page.Elements, Element{Key: entry.K, Value: entry.V, Task: p.Task})
	}
	return page, nil
}

// readListEnd repeats the read of a list if its window starts too far beyond the last element.
func (r *Reader) readListEnd(ctx context.Context, o Object, p Place, w window, e excerpt) (excerpt, window, error) {
	if from, to := w.indexes(); from == 0 && to > 0 {
		return e, w, nil
	}
	s := o.SchemaAt(p.Keys)
	e, _, err := r.excerpt(ctx, o, p, excerptPath(s, window{}, nil, false))
	if err == nil {
		w.at = Position{Edge: AtKey, Key: int64(e.size)}
		e, _, err = r.excerpt(ctx, o, p, excerptPath(s, w, summaryWidths, false))
	}
	return e, w, err
}

// within returns the indexes that a window covers in a sequence that has the indexes [start, end).
func (w window) within(start, end int64) (from, to int64) {
	i, _ := w.at.Key.(int64)
	if w.at.Edge == End {
		i = end
	}
	i = max(start, min(i, end))
	return max(start, i-int64(w.before)), min(end, i+int64(w.after))
}

// pieceBytes is the approximate size of the elements into which a string is divided.
const pieceBytes = 48

// partsOf returns the fields of a record, or the pieces of a string within a window, and the number of all of them.
func partsOf(v any, w window) (parts []value.Entry, size int) {
	var piece func(i int) any
	switch v := v.(type) {
	case *value.Record:
		for i, name := range value.TypeOf(v).Fields {
			parts = append(parts, value.Entry{K: name, V: v.At(i)})
		}
		return parts, len(parts)
	case []byte:
		const n = pieceBytes / 2
		size, piece = (len(v)+n-1)/n, func(i int) any { return v[i*n : min(len(v), (i+1)*n)] }
	case string:
		start := func(i int) int {
			at := min(len(v), i*pieceBytes)
			for at < len(v) && at > max(0, i*pieceBytes-utf8.UTFMax) && !utf8.RuneStart(v[at]) {
				at--
			}
			return at
		}
		size, piece = (len(v)+pieceBytes-1)/pieceBytes, func(i int) any { return v[start(i):start(i+1)] }
	}
	for i, to := w.within(0, int64(size)); i < to; i++ {
		parts = append(parts, value.Entry{K: i, V: piece(int(i))})
	}
	return parts, size
}

// readDepot reads a window of a depot partition. The keys are offsets.
func (r *Reader) readDepot(ctx context.Context, o Object, task int, w window) (Page, error) {
	offsets, err := r.Source.Offsets(ctx, o.Name, task)
	if err != nil {
		return Page{}, err
	}
	from, to := w.within(offsets.Start, offsets.End)
	page := Page{Exists: true, Kind: value.KindList, Size: int(offsets.End - offsets.Start)}
	if w.keysOnly {
		for offset := from; offset < to; offset++ {
			page.Elements = append(page.Elements, Element{Key: offset, Task: task})
		}
		return page, nil
	}
	records, err := r.Preview(ctx, o.Name, task, from, to)
	for _, record := range records {
		page.Elements = append(page.Elements, Element{
			Key: record.Offset, Value: record.Value, Task: task, Problem: record.Problem(), isPreview: record.isShortened,
		})
	}
	return page, err
}

// selectInRecord reads the whole depot record at a place, and runs a path that starts with its offset.
func (r *Reader) selectInRecord(ctx context.Context, o Object, p Place, in *path.Compiled) ([]any, error) {
	offset, isOffset := p.Keys[0].(int64)
	offsets, err := r.Source.Offsets(ctx, o.Name, p.Task)
	if err != nil || !isOffset || offset < offsets.Start || offset >= offsets.End {
		return nil, err
	}
	records, err := r.Source.Records(ctx, o.Name, p.Task, offset, offset+1)
	if err != nil {
		return nil, err
	}
	if problem := records[0].Problem(); problem != "" {
		return nil, errors.New(problem)
	}
	return selectFrom(value.MapOf(offset, records[0].Value), in)
}
