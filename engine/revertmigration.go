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

// This file lets an update remove a migration that failed before it converted anything. That requires all partitions
// in one store, because other workers could write between the check and the update.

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

// findRevertible sets storedTypes.revertible.
func (n *numbers) findRevertible(db *storage.DB) {
	n.types.revertible = map[string]*value.Map{}
	if n.declared == nil {
		return
	}
	for name, encoded := range n.types.Before {
		object, generation := n.objects[name], generationOf(n.shapes[name])
		shape := n.shapes[name].Delete("migration")
		unconverted := func(t int) bool { return depot.Unconverted(db, n.id, t, object, generation) }
		if strings.HasPrefix(name, "$$") {
			decoded, _ := value.Decode(encoded) // Reverted rejects a damaged shape
			before, _ := decoded.(*value.Map)
			owner := n.objects[n.declared.Of[name]["owner"]]
			var nodes []int
			shape, nodes = pstate.Reverted(n.shapes[name], before)
			unconverted = func(t int) bool { return pstate.Unconverted(db, n.id, t, object, owner, generation, nodes) }
		}
		failed, intact := false, shape != nil
		for t := 0; t < n.tasks && intact; t++ {
			m, err := pstate.ReadMoving(db, n.id, t, object, generation)
			failed, intact = failed || m.Err != "", err == nil && unconverted(t)
		}
		if failed && intact {
			n.types.revertible[name] = shape
		}
	}
}

// revert discards the progress of an object's failed migration.
func (u *evolution) revert(name string, b *storage.Batch) {
	u.reverted[name] = true
	for t := range u.prog.Tasks {
		b.Delete(pstate.MovingKey(u.prog.ID, t, u.old.objects[name]))
	}
}

// lateConversions refuses to revert the migrations whose objects have been written since the plan.
func (u *evolution) lateConversions() (err error) {
	for _, name := range slices.Sorted(maps.Keys(u.reverted)) {
		if u.old.types.revertible[name] == nil {
			err = pstate.Join(err, &UpdateError{
				Object: name, Was: "being migrated",
				Do: "data was written during the update, so the migration cannot be removed. " + pstate.FailedMigrationAdvice,
			})
		}
	}
	return err
}
