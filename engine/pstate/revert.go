package pstate

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// UndoID returns the ID of the migration that undoes another one. It skips the rows that the other has not converted.
func UndoID(id string) string { return "undo " + id }

// FailedMigrationAdvice ends the refusal to remove an unfinished migration of a depot or PState.
func FailedMigrationAdvice(id string, undoable bool) string {
	const fix = "If the migration function fails or hangs, fix the function and keep the same migration ID. "
	if undoable {
		return fix + fmt.Sprintf("To return to the previous version, give that version a migration with the ID %q and a "+
			"function that converts back. It receives only the data that was converted or written since", UndoID(id))
	}
	return fix + "To undo the migration, let it finish, and then reverse it with a new ID"
}

// checkUndo refuses a schema that does not accept the rows that undoing a migration skips.
func (e *evolving) checkUndo(where, id string) {
	was, errWas := readShape(at(e.d.Before, "schema"))
	now, err := readShape(shapeOf(e.d.top)) // without its migrations
	skipped := evolving{d: e.d}
	if err = Join(errWas, err); err != nil {
		e.errs = append(e.errs, err)
		return
	}
	was.findBelow()
	now.findBelow()
	skipped.compare(was, now, nil, step{})
	if skipped.errs != nil {
		e.errs = append(e.errs, &UpdateError{e.d.Name, where, fmt.Sprintf("being migrated (migration %q)", id), "",
			fmt.Sprintf("%q skips the unconverted values, so it requires their schema, %s", UndoID(id), was.s)})
	}
}

// Reverted returns a Shape without the migrations that began after the shape before. The result is nil if one of them
// has deleted a subindexed structure.
func Reverted(shape, before *value.Map) *value.Map {
	now, err := readShape(at(shape, "schema"))
	was, errBefore := readShape(at(before, "schema"))
	if err != nil || errBefore != nil {
		return nil
	}
	now.findBelow()
	was.findBelow()
	ids, earlier := MigrationIDs(shape), MigrationIDs(before)
	var revert func(now, was *place, path []string) bool
	revert = func(now, was *place, path []string) bool {
		if now == nil || was == nil {
			return true
		}
		if id := ids[locate(path)]; id != "" && id != earlier[locate(path)] {
			deleted := slices.ContainsFunc(was.below, func(node int) bool { return !slices.Contains(now.below, node) })
			*now = *was
			return !deleted
		}
		ok := revert(now.elem, was.elem, append(slices.Clone(path), eachOf(now.s.Kind)))
		for key, field := range now.fields {
			ok = ok && revert(field, was.fields[key], append(slices.Clone(path), fmt.Sprintf("%q", key)))
		}
		return ok
	}
	if !revert(now, was, nil) {
		return nil
	}
	finished, since := value.EmptyMap, value.EmptyMap
	for where, id := range earlier {
		finished, since = finished.Set(where, id), since.Set(where, int64(0))
	}
	migration := value.MapOf("ids", finished, "since", since, "done", true)
	return shape.Set("schema", shapeOf(now)).Set("migration", migration)
}

// MigratesBeyond reports whether the definition has a migration that a Shape lacks.
func (d *Definition) MigratesBeyond(shape *value.Map) bool {
	ids := MigrationIDs(shape)
	return d.migration != nil &&
		slices.ContainsFunc(d.migration.parts, func(p part) bool { return ids[locate(p.at)] != p.pl.mig.ID })
}

// changedKey holds the last generation in which a partition has written to Definition.migratedNodes.
func changedKey(module uint32, task, object int) []byte {
	return append(MovingKey(module, task, object), 0xff, 0xfd)
}

// migratedNodes returns the structures at and below the places of the latest migrations, unless these have finished.
func (d *Definition) migratedNodes() (nodes []int) {
	if _, _, on := d.Migrates(); on {
		for _, p := range d.migration.parts {
			if p.since == d.gen {
				nodes = append(append(nodes, p.node()), p.pl.below...)
			}
		}
	}
	return nodes
}

// Unconverted reports whether the store shows that neither the migrations of a generation nor the topology have
// written to the migrated structures. owner is the number of that topology, which may have staged writes.
func Unconverted(db storage.Reader, module uint32, task, object, owner int, generation int64) bool {
	contains := func(prefix, part []byte) bool {
		it, err := db.Iter(prefix, storage.After(prefix))
		if err != nil {
			return true
		}
		found := it.First()
		for found && !bytes.Contains(it.Value(), part) {
			found = it.Next()
		}
		return it.Close() != nil || found
	}
	cursorKey := MovingKey(module, task, object) // it is also the prefix of the marks and of changedKey
	progress, stored, err := readCursor(db, cursorKey, generation)
	if at(stored, "tracked") != true && (progress.Rows > 0 || progress.Done) &&
		contains(storage.ObjectPrefix(module, task, storage.SpaceRows, object), nil) {
		return false
	}
	return err == nil && !contains(storage.ObjectPrefix(module, task, storage.SpaceStaged, owner), cursorKey) &&
		!contains(changedKey(module, task, object), value.Encode(nil, generation)) &&
		!contains(marksPrefix(module, task, object), nil)
}
