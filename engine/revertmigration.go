package engine

import (
	"maps"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/depot"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// This file lets an update remove a migration that failed before it converted anything.

// recordShapesBefore sets migrationRecords.Before.
func (u *evolution) recordShapesBefore() {
	u.num.types.Before = map[string][]byte{}
	for object, was := range u.old.shapes {
		begins := generationOf(u.num.shapes[object]) > generationOf(was)
		continues := u.unfinished[object] || !u.num.used[object]
		if before := u.old.types.Before[object]; continues && !begins && before != nil {
			u.num.types.Before[object] = before
		} else if begins && !continues {
			u.num.types.Before[object] = value.Encode(nil, was)
		}
	}
}

// shapeBefore returns nil unless an object has a migration that can be undone.
func (n *numbers) shapeBefore(object string) *value.Map {
	decoded, _ := value.Decode(n.types.Before[object]) // nil after an error
	shape, _ := decoded.(*value.Map)
	return shape
}

// unconverted implements storedProgress.Unconverted for one partition.
func (n *numbers) unconverted(db *storage.DB, name string, task int) bool {
	object, generation := n.objects[name], generationOf(n.shapes[name])
	if strings.HasPrefix(name, "*") {
		return depot.Unconverted(db, n.id, task, object, generation)
	}
	return pstate.Unconverted(db, n.id, task, object, n.objects[n.declared.Of[name]["owner"]], generation)
}

// revertible accepts the failure of any migration, because the others may be waiting for it.
func (n *numbers) revertible(object string) bool {
	return len(n.progress.Failed) > 0 && n.progress.Unconverted[n.objects[object]]
}

// revert discards the progress of an object's migration. shape is the object's shape without it.
func (u *evolution) revert(name string, shape *value.Map, b *storage.Batch) {
	u.reverted[name], u.old.shapes[name] = true, shape
	u.note(Change{Action: ActionChange, Object: name, Detail: "loses its unfinished migration, which has changed no data"})
	for t := range u.prog.Tasks {
		b.Delete(pstate.MovingKey(u.prog.ID, t, u.old.objects[name]))
	}
}

// lateConversions refuses to revert the migrations whose objects have been written since the plan. now describes
// the store after the old version has stopped, or after the new one has run if a worker is restarting.
func (u *evolution) lateConversions(now *numbers) (err error) {
	for _, name := range slices.Sorted(maps.Keys(u.reverted)) {
		if now.types.Before[name] != nil && generationOf(now.shapes[name]) == generationOf(u.old.shapes[name]) &&
			!now.progress.Unconverted[now.objects[name]] {
			err = pstate.Join(err, &UpdateError{
				Object: name, Was: "being migrated",
				Do: "data was written during the update, so the migration cannot be removed. Repeat the update to see " +
					"how to undo the migration",
			})
		}
	}
	return err
}
