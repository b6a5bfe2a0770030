package engine

import (
	"maps"
	"math"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/recordtype"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// A worker receives the metadata of the previous version with its code. Its store can be older than that, if it belongs
// to a replica that was down and has become the source of a rebuild. The store then holds a prefix of the history that
// the updates were checked with, so the checks still apply, except where they relied on a migration.
//
// Such an object is unreadable until an update migrates it. The worker still starts, so that the rebuild can finish and
// the other objects can serve.

// missedMigration is the problem of an object whose rows have not been through a migration that has finished elsewhere.
var missedMigration = recordtype.Problem{
	Change: "missed migration", Was: "recovered from a replica or a copy that missed a migration",
	Do: "its stored data would be misread. Restore a backup, or update the module with a migration that has a new ID " +
		"and converts the old values",
}

// findMissedMigrations notes the objects for which the store that n describes lacks a migration that is past according
// to after, a result of ModuleMetadata.
func (n *numbers) findMissedMigrations(db *storage.DB, module string, after []byte) error {
	metadata, finished, err := readMetadata(module, after)
	if err != nil {
		return err
	}
	for name, shape := range metadata.shapes {
		object := metadata.objects[name]
		if _, known := metadata.types.Missed[name]; known || n.shapes[name] == nil || n.objects[name] != object {
			continue
		}
		migration, space := pstate.StoredMigration, storage.SpaceRows
		if strings.HasPrefix(name, "*") {
			migration, space = storedDepotMigration, storage.SpaceDepot
		}
		past, running := migration(shape)
		for o := range finished.All() {
			running = running && o != int64(object)
		}
		local, unfinished := migration(n.shapes[name])
		if running { // the worker resumes or replaces this migration
			past--
		}
		if local > past || local == past && !unfinished {
			continue
		}
		for t := range n.tasks {
			progress, err := pstate.ReadMoving(db, n.id, t, object, past)
			if err != nil {
				return err
			}
			prefix := storage.ObjectPrefix(n.id, t, space, object)
			it, err := db.Iter(prefix, storage.After(prefix))
			if err != nil {
				return err
			}
			if !progress.Done && it.First() {
				n.types.Missed[name] = unresolvable
				n.types.Omitted[name] = n.types.catalogOf(name)
			}
			if err := it.Close(); err != nil {
				return err
			}
		}
	}
	return nil
}

// unresolvable is the value in storedTypes.Missed for the version that discovers the miss. Its own migration was
// written for rows that the store does not have.
const unresolvable = math.MaxInt64

// addMissed adds the missed migrations that another copy of the module's metadata has. It includes the catalog of the
// code that last ran on each object, and the facts that a migration had yet to eliminate.
func (n *numbers) addMissed(other *numbers) {
	for name, generation := range other.types.Missed {
		if object, ok := n.objects[name]; ok && object == other.objects[name] {
			n.types.Missed[name], n.types.Omitted[name] = generation, other.types.Omitted[name]
			maps.Copy(n.types.pending.Of(name), other.types.pending[name])
		}
	}
}

func generationOf(shape *value.Map) int64 {
	generation, _ := shape.Get("gen")
	n, _ := generation.(int64)
	return n
}

// blockMissed makes the objects unreadable whose missed migration the new version does not resolve, and records them in
// num.
func (c *typeCheck) blockMissed(num *numbers, r typeReport) {
	for name, reason := range r.unreadable {
		num.types.Missed[name], num.types.Omitted[name] = generationOf(num.shapes[name]), c.old.types.Omitted[name]
		r.pending[name] = c.old.types.pending[name]
		for _, p := range c.prog.PStates {
			if p.Name == name {
				p.Unreadable = reason
			}
		}
		for _, d := range c.prog.Depots {
			if d.Name == name {
				d.Unreadable = reason
			}
		}
	}
}
