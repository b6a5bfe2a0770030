package app

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
	"github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// The PStates that the app reads. Only a module with the analytics topology has the last one.
const profiles, lists, telemetry = "$$profiles", "$$lists", "$$telemetry"

// The bounds of a snapshot.
const (
	maxLists        = 10 // of a user; those with the highest IDs, which are the newest
	maxItems        = 50 // the first of a list
	maxOwners       = 4
	activityMinutes = 5
)

// Snapshot is what the two users can read. It is not modified after Read returns.
type Snapshot struct {
	program *task.Program
	reads   map[entry]*read
	minutes []*read
	err     error // the reason why nothing could be read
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
	err    error
}

// Read takes a snapshot. Where a cluster does not answer, it keeps the data of previous, which may be nil.
func Read(ctx context.Context, c Client, previous *Snapshot) *Snapshot {
	if previous == nil {
		previous = &Snapshot{}
	}
	s := &Snapshot{reads: map[entry]*read{}}
	switch err := s.load(ctx, c, previous); {
	case errors.Is(err, errNoAnswer):
		return &Snapshot{program: previous.program, reads: previous.reads, err: err}
	case err != nil:
		return &Snapshot{err: err}
	}
	return s
}

func (s *Snapshot) load(ctx context.Context, c Client, previous *Snapshot) error {
	p, now, err := c.describe(ctx)
	if err != nil {
		return err
	}
	s.program = p
	err = errors.Join(checkSchema(p, profiles, "name", "location", "lists"),
		checkSchema(p, lists, "name", "owners", "items"))
	if err != nil {
		return err
	}
	run := func(reads []*read) error {
		err := c.run(ctx, reads)
		for _, r := range reads {
			if old := previous.reads[r.entry]; old != nil && errors.Is(r.err, errNoAnswer) {
				r.values = old.values
			}
		}
		return err
	}
	if checkSchema(p, telemetry) == nil {
		for ago := range int64(activityMinutes) {
			s.minutes = append(s.minutes, s.plan(entry{telemetry, now/time.Minute.Milliseconds() - ago}, countFields()...))
		}
	}
	var profileReads, listReads []*read
	for _, user := range users {
		profileReads = append(profileReads, s.plan(entry{profiles, user}, profileFields()...))
	}
	if err := run(slices.Concat(profileReads, s.minutes)); err != nil {
		return err
	}
	for _, r := range profileReads {
		for _, id := range elements(r.field(listsField)) {
			if id, ok := id.(uuid.UUID); ok && s.reads[entry{lists, id}] == nil {
				listReads = append(listReads, s.plan(entry{lists, id}, listFields()...))
			}
		}
	}
	return run(listReads)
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

func profileFields() [][]rama.Nav {
	return [][]rama.Nav{
		{rama.Key("name")},
		{rama.Key("location")},
		{rama.Key("lists"), rama.View(ops.Count)},
		{rama.Subselect(rama.Key("lists"), rama.SortedSetRangeToEnd(maxLists), rama.All)},
	}
}

func listFields() [][]rama.Nav {
	count := rama.View(ops.Count)
	isLong := rama.Path(count, rama.PredGt(maxItems))
	first := rama.IfPath(isLong, rama.Path(rama.SRange(0, maxItems)), rama.Path(rama.Stay))
	return [][]rama.Nav{
		{rama.Key("name")},
		{rama.Key("owners"), count},
		{rama.Subselect(rama.Key("owners"), rama.SortedSetRangeFromStart(maxOwners), rama.All)},
		{rama.Key("items"), count},
		{rama.Subselect(rama.Key("items"), first, rama.All)},
	}
}

// countFields selects the count of each of the commands.
func countFields() (fields [][]rama.Nav) {
	for _, c := range commands {
		fields = append(fields, rama.Path(rama.Key(c.name)))
	}
	return fields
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
