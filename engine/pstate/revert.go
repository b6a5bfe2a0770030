package pstate

import (
	"fmt"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// Reverted returns a Shape without the migrations that began after the shape before, and the structures whose rows
// these rewrite. The result is nil if one of them wraps a subindexed structure, whose writes leave no marks.
func Reverted(shape, before *value.Map) (reverted *value.Map, nodes []int) {
	now, err := readShape(at(shape, "schema"))
	was, errBefore := readShape(at(before, "schema"))
	if err != nil || errBefore != nil {
		return nil, nil
	}
	now.findBelow()
	was.findBelow()
	ids, earlier := MigrationIDs(shape), MigrationIDs(before)
	var revert func(now, was *place, node int, path []string) bool
	revert = func(now, was *place, node int, path []string) bool {
		if now == nil || was == nil {
			return true
		}
		if id := ids[locate(path)]; id != "" && id != earlier[locate(path)] {
			plain := !now.deep() && !was.deep()
			*now, nodes = *was, append(nodes, node)
			return plain
		}
		if now.node >= 0 {
			node = now.node
		}
		ok := revert(now.elem, was.elem, node, append(slices.Clone(path), eachOf(now.s.Kind)))
		for key, field := range now.fields {
			ok = ok && revert(field, was.fields[key], node, append(slices.Clone(path), fmt.Sprintf("%q", key)))
		}
		return ok
	}
	if !revert(now, was, 0, nil) {
		return nil, nil
	}
	finished, since := value.EmptyMap, value.EmptyMap
	for where, id := range earlier {
		finished, since = finished.Set(where, id), since.Set(where, int64(0))
	}
	migration := value.MapOf("ids", finished, "since", since, "done", true)
	return shape.Set("schema", shapeOf(now)).Set("migration", migration), nodes
}

// MigratesBeyond reports whether the definition has a migration that a Shape lacks.
func (d *Definition) MigratesBeyond(shape *value.Map) bool {
	ids := MigrationIDs(shape)
	return d.migration != nil &&
		slices.ContainsFunc(d.migration.parts, func(p part) bool { return ids[locate(p.at)] != p.pl.mig.ID })
}

// Unconverted reports whether the store shows that no row of the given structures has been converted or written since
// a generation began. owner is the number of the PState's topology, which may have staged writes.
func Unconverted(db storage.Reader, module uint32, task, object, owner int, generation int64, nodes []int) bool {
	empty := func(prefix []byte) bool {
		it, err := db.Iter(prefix, storage.After(prefix))
		if err != nil {
			return false
		}
		found := it.First()
		return it.Close() == nil && !found
	}
	_, stored, err := readCursor(db, MovingKey(module, task, object), generation)
	byNode, _ := at(stored, "parts").(*value.Map)
	for _, node := range nodes {
		entry, _ := byNode.Get(int64(node))
		own, _ := entry.(*value.Map)
		key, _ := at(own, "key").([]byte)
		advanced := at(stored, "gen") == generation && (len(key) > 0 || at(own, "done") != false)
		if advanced && !empty(append(storage.ObjectPrefix(module, task, storage.SpaceRows, object), byte(node))) {
			return false
		}
	}
	return err == nil && empty(marksPrefix(module, task, object)) &&
		empty(storage.ObjectPrefix(module, task, storage.SpaceStaged, owner))
}
