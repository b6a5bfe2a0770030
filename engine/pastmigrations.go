package engine

import (
	"fmt"
	"maps"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// As in Rama, a migration starts whenever its ID differs from that of the previous version. This file warns if the ID
// has run before, as when an older version is deployed again.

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

func (u *evolution) checkRepeatedMigrations() {
	for _, object := range slices.Sorted(maps.Keys(u.old.types.Past)) {
		shape := u.num.shapes[object]
		for _, m := range migrationsIn(shape) {
			if generationOf(shape) > generationOf(u.old.shapes[object]) && slices.Contains(u.old.types.Past[object], m) {
				u.note(u.confirmed.OneTimeWarning(object, "repeated migration "+m.ID, fmt.Sprintf("would run migration %q "+
					"again, on data that it has already converted: remove the migration, or give it a new ID if you intend to "+
					"repeat it", m.ID)))
			}
		}
	}
}
