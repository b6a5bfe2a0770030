package app

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/idnames"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
	"github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// The PStates that the app reads. Only a module with the analytics topology has the last one.
const profiles, lists, telemetry = "$$profiles", "$$lists", "$$telemetry"

// The bounds of a snapshot.
const (
	maxLists        = 10 // on a page; the first page has the highest IDs, which are the newest
	maxItems        = 50 // on a page
	maxOwners       = 4
	maxCounts       = 50 // of one minute
	activityMinutes = 5
)

// Snapshot is what the two users can read. Only its pages are modified after Read returns.
type Snapshot struct {
	// Began and Ended enclose all reads.
	Began, Ended time.Time

	program *task.Program
	sources []string // the Go files that declare the commands
	reads   map[entry]*read
	minutes []*read
	err     error     // the reason why nothing could be read
	lastID  uuid.UUID // see program.Peeked.LastUUID
	// pages maps an entry to the page to read next: the ID that follows a profile's lists, or the index of a list's
	// first item. Successive snapshots share it.
	pages *sync.Map
}

func (s *Snapshot) simulated() bool { return s.lastID != uuid.Nil }

// NameIDs adds the IDs that the snapshot has read to a table.
func (s *Snapshot) NameIDs(names *idnames.Table) {
	for _, r := range s.reads {
		names.Add(r.values...)
	}
}

// entry identifies a top-level entry of a PState.
type entry struct {
	pstate string
	key    any
}

// read is a select and its outcome. If err is set, values are those of an earlier snapshot, or nil.
type read struct {
	entry
	path   *path.Compiled
	values []any
	from   int // the index of the first item in values
	before any // the ID that follows the lists in values, or nil on the first page
	err    error
}

// Read takes a snapshot. It keeps the pages of previous, which may be nil, and its data where a cluster is silent.
func Read(ctx context.Context, c Client, previous *Snapshot) *Snapshot {
	if previous == nil {
		previous = &Snapshot{pages: new(sync.Map)}
	}
	began := time.Now()
	s := &Snapshot{sources: previous.sources, reads: map[entry]*read{}, pages: previous.pages}
	switch err := s.load(ctx, c, previous); {
	case errors.Is(err, errNoAnswer):
		s = &Snapshot{
			program: previous.program, sources: previous.sources, reads: previous.reads, err: err, pages: s.pages,
		}
	case err != nil:
		s = &Snapshot{err: err, pages: s.pages}
	}
	s.Began, s.Ended = began, time.Now()
	return s
}

func (s *Snapshot) load(ctx context.Context, c Client, previous *Snapshot) error {
	now, err := c.describe(ctx, s)
	if err != nil {
		return err
	}
	p := s.program
	err = errors.Join(checkSchema(p, profiles, "name", "location", "lists"),
		checkSchema(p, lists, "name", "owners", "items"))
	if err != nil {
		return err
	}
	run := func(reads []*read) error {
		err := c.run(ctx, reads)
		for _, r := range reads {
			if old := previous.reads[r.entry]; old != nil && errors.Is(r.err, errNoAnswer) {
				r.values, r.from = old.values, old.from
			}
		}
		return err
	}
	if checkSchema(p, telemetry) == nil {
		counts := rama.Path(rama.SortedMapRangeFromStart(maxCounts), rama.All)
		for ago := range int64(activityMinutes) {
			s.minutes = append(s.minutes, s.plan(entry{telemetry, now/time.Minute.Milliseconds() - ago}, counts))
		}
	}
	var profileReads, listReads, pageReads []*read
	for _, user := range users {
		before, _ := s.pages.Load(entry{profiles, user})
		r := s.plan(entry{profiles, user}, profileFields(before)...)
		r.before = before
		profileReads = append(profileReads, r)
	}
	if err := run(slices.Concat(profileReads, s.minutes)); err != nil {
		return err
	}
	for _, r := range profileReads {
		for _, id := range elements(r.field(listsField)) {
			if id, ok := id.(uuid.UUID); ok && s.reads[entry{lists, id}] == nil {
				listReads = append(listReads, s.plan(entry{lists, id}, listFields(0)...))
			}
		}
	}
	if err := run(listReads); err != nil {
		return err
	}
	for _, r := range listReads { // the range of a later page depends on the length
		page, _ := s.pages.Load(r.entry)
		from, _ := page.(int)
		if from = min(from, r.count(itemCountField)-maxItems); from > 0 && r.err == nil {
			r = s.plan(r.entry, listFields(from)...)
			r.from, pageReads = from, append(pageReads, r)
		}
	}
	if pageReads == nil {
		return nil
	}
	return run(pageReads)
}

// plan adds a read that selects one value for each field, or nothing if the entry does not exist.
func (s *Snapshot) plan(e entry, fields ...[]rama.Nav) *read {
	exists := rama.NotSelected(rama.Pred(ops.IsNil))
	p, err := ramabridge.Path(rama.Path(rama.Key(e.key), exists, rama.MultiPath(fields...)))
	if err != nil {
		panic(err) // the paths are constant but for a key
	}
	s.reads[e] = &read{entry: e, path: p}
	return s.reads[e]
}

// The indexes of the values that profileFields and listFields select.
const (
	nameField                                                = 0
	locationField, listCountField, listsField                = 1, 2, 3
	ownerCountField, ownersField, itemCountField, itemsField = 1, 2, 3, 4
)

// profileFields selects the lists that precede the ID before, or the newest ones if it is nil or none precede it.
func profileFields(before any) [][]rama.Nav {
	page := rama.SortedSetRangeToEnd(maxLists)
	if before != nil {
		older := rama.SortedSetRangeTo(before, rama.RangeOptions{Max: maxLists})
		page = rama.IfPath(rama.Path(older, rama.All), rama.Path(older), rama.Path(page))
	}
	return [][]rama.Nav{
		{rama.Key("name")},
		{rama.Key("location")},
		{rama.Key("lists"), rama.View(ops.Count)},
		{rama.Subselect(rama.Key("lists"), page, rama.All)},
	}
}

func listFields(from int) [][]rama.Nav {
	count := rama.View(ops.Count)
	isLong := rama.Path(count, rama.PredGt(maxItems))
	page := rama.IfPath(isLong, rama.Path(rama.SRange(from, from+maxItems)), rama.Path(rama.Stay))
	return [][]rama.Nav{
		{rama.Key("name")},
		{rama.Key("owners"), count},
		{rama.Subselect(rama.Key("owners"), rama.SortedSetRangeFromStart(maxOwners), rama.All)},
		{rama.Key("items"), count},
		{rama.Subselect(rama.Key("items"), page, rama.All)},
	}
}

func (r *read) field(i int) any {
	if i < len(r.values) {
		return r.values[i]
	}
	return nil
}

func (r *read) count(i int) int {
	n, _ := r.field(i).(int64)
	return int(n)
}

func elements(v any) []any {
	if l, ok := v.(*value.List); ok {
		return value.ElemsOf(l)
	}
	return nil
}

// checkSchema checks that a PState exists, and that its schema does not rule out any of the fields.
func checkSchema(p *task.Program, name string, fields ...string) error {
	i := slices.IndexFunc(p.PStates, func(s task.PState) bool { return s.Name == name })
	if i < 0 {
		return fmt.Errorf("the module has no PState %s; declare it as the start file does", name)
	}
	schema := p.PStates[i].Schema
	for _, field := range fields {
		if schema != nil && schema.Kind == pstate.MapSchema && !schema.Elem.MayHave(field) {
			return fmt.Errorf("the entries of %s have no field %q; declare it as the start file does", name, field)
		}
	}
	return nil
}
