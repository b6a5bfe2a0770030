package engine

import (
	"fmt"
	"maps"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// As in Rama, a migration starts whenever its ID differs from that of the previous version. This file finds an ID
// that has run before, as when an older version is deployed again.

const maxPastMigrations = 64

// A migrationName identifies a migration of an object. Place is its position in a PState's schema.
type migrationName struct {
	Place string `json:"place,omitempty"`
	ID    string `json:"id"`
}

func migrationsIn(shape *value.Map) (names []migrationName) {
	ofDepot, _ := shape.Get("migration")
	if id, ok := ofDepot.(string); ok {
		return []migrationName{{ID: id}}
	}
	ids := pstate.MigrationIDs(shape)
	for _, place := range slices.Sorted(maps.Keys(ids)) {
		names = append(names, migrationName{place, ids[place]})
	}
	return names
}

func (u *evolution) recordPastMigrations() {
	u.num.types.Past = map[string][]migrationName{}
	for object, shape := range u.old.shapes {
		past, declared := slices.Clone(u.old.types.Past[object]), migrationsIn(u.num.shapes[object])
		past = append(past, migrationsIn(shape)...)
		past = slices.DeleteFunc(past, func(m migrationName) bool { // a migration and its undo cancel each other
			return slices.ContainsFunc(declared, func(d migrationName) bool {
				return d.Place == m.Place && (d.ID == pstate.UndoID(m.ID) || m.ID == pstate.UndoID(d.ID))
			})
		})
		past = slices.DeleteFunc(past, func(m migrationName) bool { return slices.Contains(declared, m) })
		if len(past) > 0 {
			u.num.types.Past[object] = past[max(0, len(past)-maxPastMigrations):]
		}
	}
}

// checkRepeated refuses a migration that has run before, unless it is known to change no value this time.
func (u *evolution) checkRepeated(c conversion) {
	if !c.Begins || !slices.Contains(u.old.types.Past[c.object], migrationName{c.Place, c.ID}) {
		return
	}
	sample, err := u.inputOf(c)
	t := tryOn(c.Convert, sample.Values)
	effect := fmt.Sprintf(", and change or fail for %d of %s", t.Values-t.Unchanged-t.Unfinished, describeSample(sample))
	w := u.confirmed.OneTimeWarning(c.object, "repeated migration "+c.ID, fmt.Sprintf("would run migration %q again, on "+
		"data that it has already converted%s: remove the migration and keep its new schema, or give it a new ID if you "+
		"intend to repeat it", c.ID, choose(err == nil, effect, "")))
	w.KeepsData = sample.Complete && t.Unchanged == t.Values
	u.note(w.DamagesIf(!w.KeepsData))
}
