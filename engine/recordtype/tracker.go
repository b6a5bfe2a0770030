package recordtype

import (
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// A Tracker derives facts from the values that one partition writes. It allocates only for a new fact. It does not
// read the stored facts, because storing one again is harmless.
type Tracker struct {
	Prefix []byte
	// Generation counts the migrations of the partition's object.
	Generation int64
	// MapKeys holds the keys that are tracked in Maps, in order.
	MapKeys []string

	seen    map[use][]slot // by field
	entries map[int][]slot // by node, and by index in MapKeys
	unsaved []Fact
}

type use struct {
	record *value.RecordType
	node   int32
	role   int32
}

// slot remembers what has been seen at one path of a field.
type slot struct {
	fact    Fact
	sizes   [value.KindNone + 1]uint32 // for each kind, a bit for each size
	records map[*value.RecordType]bool
	inside  [3]*slot
}

// step returns the slot for the contents of a collection, or nil if they are not tracked.
func (s *slot) step(i int, to rune) *slot {
	if s == nil || len(s.fact.Path) == maxPath {
		return nil
	}
	if s.inside[i] == nil {
		s.inside[i] = &slot{fact: s.fact}
		s.inside[i].fact.Path += string(to)
	}
	return s.inside[i]
}

// Note derives the facts about the records in v.
func (t *Tracker) Note(node int, role Role, v any) { t.walk(node, role, v, nil) }

// NoteKeys is Note for the concatenated, encoded keys of a row.
func (t *Tracker) NoteKeys(node int, keys []byte) {
	for value.KeyMayEncodeRecord(keys) {
		var k any
		k, keys, _ = value.ReadKey(keys) // an error returns no rest
		t.Note(node, RowKey, k)
	}
}

// walk visits v. The slot is nil outside of records.
func (t *Tracker) walk(node int, role Role, v any, s *slot) {
	kind := value.KindOf(v)
	if s != nil {
		t.observe(s, kind, v)
	}
	if kind < value.KindList {
		return
	}
	elems, entries := value.Parts(v)
	switch kind {
	case value.KindList:
		for _, e := range elems {
			t.walk(node, role, e, s.step(0, toElem))
		}
	case value.KindSet:
		for _, e := range entries {
			t.walk(node, max(role, Key), e.K, s.step(0, toElem))
		}
	case value.KindMap:
		for _, e := range entries {
			if t.MapKeys != nil && role < Key {
				t.noteEntry(node, e)
			}
			t.walk(node, max(role, Key), e.K, s.step(1, toKey))
			t.walk(node, role, e.V, s.step(2, toValue))
		}
	case value.KindRecord:
		slots := t.slots(node, role, value.TypeOf(v.(*value.Record)))
		for i, e := range elems {
			t.walk(node, max(role, Nested), e, &slots[i])
		}
	}
}

func (t *Tracker) slots(node int, role Role, r *value.RecordType) []slot {
	u := use{r, int32(node), int32(role)}
	slots, ok := t.seen[u]
	if ok {
		return slots
	}
	f := Fact{Node: node, Role: role, Record: r}
	t.unsaved = append(t.unsaved, f)
	for _, f.Field = range r.Fields {
		slots = append(slots, slot{fact: f})
	}
	if t.seen == nil {
		t.seen = map[use][]slot{}
	}
	t.seen[u] = slots
	return slots
}

func (t *Tracker) observe(s *slot, kind value.Kind, v any) {
	var inner *value.RecordType
	size := sizeOf(v)
	if kind == value.KindRecord {
		if inner = value.TypeOf(v.(*value.Record)); s.records[inner] {
			return
		}
		if s.records == nil {
			s.records = map[*value.RecordType]bool{}
		}
		s.records[inner] = true
	} else if s.sizes[kind]&(1<<size) != 0 {
		return
	}
	s.sizes[kind] |= 1 << size
	f := s.fact
	f.Kind, f.Size, f.Inner = kind, size, inner
	t.unsaved = append(t.unsaved, f)
}

// Drain passes the new facts to visit, and forgets that they are new.
func (t *Tracker) Drain(visit func(Fact)) {
	for _, f := range t.unsaved {
		visit(f)
	}
	t.unsaved = nil
}

// Save adds the new facts to a batch. If the batch is discarded, the caller must call Reset.
func (t *Tracker) Save(b *storage.Batch) {
	t.Drain(func(f Fact) {
		generation := t.Generation
		if f.Role >= RowKey {
			generation = permanent
		}
		b.Set(value.Encode(generationPrefix(t.Prefix, f.Node, generation), f.encode()), nil)
	})
}

// Reset makes the tracker treat every fact as new.
func (t *Tracker) Reset() { t.seen, t.entries, t.unsaved = nil, nil, nil }

// Migrated deletes the facts from before a generation, after its migration has noted all rows of a structure.
func (t *Tracker) Migrated(b *storage.Batch, node int, generation int64) {
	if generation > 0 {
		b.DeleteRange(generationPrefix(t.Prefix, node, 0), generationPrefix(t.Prefix, node, generation))
	}
}
