package engine

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/recordtype"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// storedTypes is the part of a module's metadata that describes its record types.
type storedTypes struct {
	// Catalog describes the code that last ran on the data. It is nil if that release did not describe types.
	Catalog *recordtype.Catalog `json:"catalog"`
	// Omitted holds the catalog of each object that a later launch did not declare, or could not read. An entry can
	// be nil, like Catalog.
	Omitted map[string]*recordtype.Catalog `json:"omitted,omitempty"`
	// Provisional holds the Marshaled of the previous catalog, while an update that changes it can be rolled back.
	Provisional *recordtype.Catalog `json:"provisional,omitempty"`
	// TrackedFrom is the number of the first object whose facts are complete. Earlier objects are sampled.
	TrackedFrom int `json:"tracked_from,omitempty"`
	// Retired holds, for each object, the last structs of the stored types that the code no longer has.
	Retired map[string]map[string][]*recordtype.Struct `json:"retired,omitempty"`
	// Rehashed holds the depots whose records no longer hash to the partitions that hold them.
	Rehashed map[string]bool `json:"rehashed,omitempty"`
	migrationRecords
	// MapsTracked holds the objects whose facts cover every key in Catalog.MapKeys for all rows. Others are sampled.
	MapsTracked map[string]bool `json:"maps_tracked,omitempty"`
	// Confirmed is Module.Confirmed.
	Confirmed map[string][]string `json:"confirmed,omitempty"`
	// Missed holds the objects whose rows have missed a migration, with the generation that a new migration must exceed.
	Missed map[string]int64 `json:"missed,omitempty"`

	// pending holds the facts that migrations must eliminate.
	pending recordtype.Inventory
	// held holds the facts of all partitions. It is sent to other processes, but each task stores its own facts.
	held recordtype.Inventory
	// sampled is set once held includes the samples, which the pause of an update need not repeat.
	sampled bool
}

// catalogOf returns the catalog of the code that last ran on an object, or nil if that release did not describe types.
func (s *storedTypes) catalogOf(object string) *recordtype.Catalog {
	if c, omitted := s.Omitted[object]; omitted {
		return c
	}
	return s.Catalog
}

// forget deletes what is known about a deleted object.
func (s *storedTypes) forget(object string) {
	delete(s.Omitted, object)
	delete(s.Retired, object)
	delete(s.Rehashed, object)
	delete(s.Missed, object)
	delete(s.Past, object)
	delete(s.Before, object)
	delete(s.pending, object)
}

func newStoredTypes() storedTypes {
	return storedTypes{
		Omitted: map[string]*recordtype.Catalog{}, Missed: map[string]int64{},
		pending: recordtype.Inventory{}, held: recordtype.Inventory{},
	}
}

func (s *storedTypes) encode(metadata *value.Map) *value.Map {
	if s.Catalog != nil {
		b, _ := json.Marshal(s) // plain fields cannot fail to encode
		metadata = metadata.Set("types", b).Set("pending", s.pending.Encode())
	}
	if len(s.held) > 0 {
		metadata = metadata.Set("held", s.held.Encode())
	}
	return metadata
}

func (s *storedTypes) decode(metadata *value.Map, nextObject int) (err error) {
	types, _ := metadata.Get("types")
	if b, ok := types.([]byte); ok {
		err = json.Unmarshal(b, s)
	} else {
		s.TrackedFrom = nextObject
	}
	pending, _ := metadata.Get("pending")
	held, _ := metadata.Get("held")
	return errors.Join(err, s.pending.Merge(pending), s.held.Merge(held))
}

// readFacts reads the facts of the partitions in db. Its cost does not depend on the number of rows.
func (n *numbers) readFacts(db *storage.DB) error {
	for name, object := range n.objects {
		if strings.HasPrefix(name, "query ") || strings.Contains(name, " source *") {
			continue
		}
		facts := n.types.held.Of(name)
		sampled := recordtype.Tracker{MapKeys: n.types.catalogOf(name).MapKeys(name)}
		untracked := object < n.types.TrackedFrom || sampled.MapKeys != nil && !n.types.MapsTracked[name]
		initial, _ := n.shapes[name].Get("born") // the value of a partition that has never been written
		sampled.Note(0, recordtype.Value, initial)
		for t := range n.tasks {
			if err := facts.Read(db, recordtype.Prefix(n.id, t, object)); err != nil {
				return fmt.Errorf("read the record types of %s on task %d: %w", name, t, err)
			}
			if untracked && !n.types.sampled && isObject(name) {
				n.sample(db, name, t, &sampled)
			}
		}
		sampled.Drain(facts.Add)
	}
	n.types.sampled = true
	return nil
}

// readFactsFor is readFacts before m takes over the data.
func (n *numbers) readFactsFor(m *Module, db *storage.DB) error {
	if err := n.readFacts(db); err != nil {
		return err
	}
	n.scanKeys(m, db)
	return nil
}

// scanKeys reads the PStates that were written without facts, if m changes which unexported fields distinguish the keys
// of a type. A sample could miss such a key.
func (n *numbers) scanKeys(m *Module, db *storage.DB) {
	if n.types.TrackedFrom == 0 {
		return
	}
	catalog := m.types().catalog
	for _, topology := range slices.Concat(m.Streams, m.Microbatches) {
		for _, p := range topology.PStates {
			changed := catalog.MarshaledChanges(n.types.catalogOf(p.Name))
			if object, ok := n.objects[p.Name]; !ok || object >= n.types.TrackedFrom || len(changed) == 0 {
				continue
			}
			for t := range n.tasks {
				n.scan(db, p.Name, t, changed)
			}
		}
	}
}

// scan adds the facts about those rows of a PState's partition that may contain one of the named record types. Like
// sample, it ignores rows that it cannot read.
func (n *numbers) scan(db *storage.DB, name string, partition int, types []string) {
	var t recordtype.Tracker
	for _, node := range pstate.StoredNodes(n.shapes[name]) {
		prefix := append(storage.ObjectPrefix(n.id, partition, storage.SpaceRows, n.objects[name]), byte(node))
		it, err := db.Iter(prefix, storage.After(prefix))
		if err != nil {
			continue
		}
		for ok := it.First(); ok; ok = it.Next() {
			row := it.Value()
			if !slices.ContainsFunc(types, func(record string) bool { return bytes.Contains(row, []byte(record)) }) {
				continue
			}
			if v, err := value.Decode(row); err == nil {
				t.Note(node, recordtype.Value, v)
			}
		}
		_ = it.Close() // the store reports its damage
	}
	t.Drain(n.types.held.Of(name).Add)
}

// sampleRows is how many rows numbers.sample reads from each end of a structure, over all tasks.
const sampleRows = 1024

// sample notes the first and last rows of a partition that was written without facts. It ignores rows that it cannot
// read, because they must not prevent a launch.
func (n *numbers) sample(db *storage.DB, name string, partition int, t *recordtype.Tracker) {
	ends := func(prefix []byte, note func(key, row []byte)) {
		rows := max(1, sampleRows/n.tasks)
		task.SampleEnds(db, prefix, storage.After(prefix), rows, rows, n.tasks, func(key, row []byte) {
			note(key[len(prefix):], row)
		})
	}
	noteValue := func(node int, encoded []byte) {
		if t.Concerns(encoded) {
			if v, err := value.Decode(encoded); err == nil {
				t.Note(node, recordtype.Value, v)
			}
		}
	}
	if strings.HasPrefix(name, "*") {
		ends(storage.ObjectPrefix(n.id, partition, storage.SpaceDepot, n.objects[name]), func(_, row []byte) {
			noteValue(0, row[min(8, len(row)):]) // after the time of the append
		})
		return
	}
	for _, node := range pstate.StoredNodes(n.shapes[name]) {
		prefix := storage.ObjectPrefix(n.id, partition, storage.SpaceRows, n.objects[name])
		ends(append(prefix, byte(node)), func(key, row []byte) {
			t.NoteKeys(node, key)
			noteValue(node, row)
		})
	}
}

// addFacts adds the facts that another copy of the module's metadata has about the same objects.
func (n *numbers) addFacts(other *numbers) {
	for name, facts := range other.types.held {
		if object, ok := n.objects[name]; ok && object == other.objects[name] {
			maps.Copy(n.types.held.Of(name), facts)
		}
	}
	n.addMissed(other)
}

// AdoptTypeNames makes the process use the names that a module's data has for generic structs; see value.AdoptNames.
// metadata is Launch.After. If it is nil or malformed, no names are adopted.
func AdoptTypeNames(metadata []byte) {
	var names []string
	// A version that followed a catalog of format 0 may have stored its own names.
	if num, _, err := readMetadata("", metadata); err == nil && num.types.Catalog != nil && num.types.Catalog.Format > 0 {
		for object, shape := range num.shapes {
			for _, f := range slices.AppendSeq(pstate.Classes(shape), maps.Keys(num.types.held[object])) {
				names = append(names, f.Record.Name)
			}
		}
		names = slices.DeleteFunc(names, func(name string) bool { return num.types.Catalog.Structs[name] == nil })
	}
	value.AdoptNames(slices.Compact(slices.Sorted(slices.Values(names))))
}

// MergeMetadata combines the results of Cluster.ModuleMetadata from two workers. Each knows only the record types of
// its own tasks.
func MergeMetadata(module string, a, b []byte) ([]byte, error) {
	num, finished, err := readMetadata(module, a)
	if err != nil {
		return nil, err
	}
	other, _, err := readMetadata(module, b)
	if err != nil {
		return nil, err
	}
	num.addFacts(other)
	num.progress.merge(other.progress)
	return value.Encode(nil, value.NewList(num.bytes(), finished)), nil
}
