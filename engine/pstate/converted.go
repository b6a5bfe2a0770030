package pstate

import (
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// This file records which rows a migration has converted, so that its function receives each row only in its old form.
// A row is converted if the cursor of its structure has passed it, or if it has a mark. A write ahead of the cursor
// sets the mark. Marks are rows of their own, so they are committed, staged and aborted together with the write.

// A position is the progress of one part of a migration.
type position struct {
	// key is the last row that has been visited.
	key  string
	done bool
	// since is part.since, and therefore the value of the part's marks.
	since int64
	// undone is where the migration stopped that this one undoes, or nil.
	undone *position
}

func (p position) passed(key string) bool { return p.done || key <= p.key }

// skips reports whether a row ahead of the cursor already has its new form, given its mark or nil.
func (p position) skips(key string, mark any) bool {
	return mark == any(p.since) || p.undone != nil && !p.undone.passed(key) && !p.undone.skips(key, mark)
}

func (p position) encode() *value.Map {
	m := value.MapOf("since", p.since, "key", []byte(p.key), "done", p.done)
	if p.undone != nil {
		m = m.Set("undone", p.undone.encode())
	}
	return m
}

// marksPrefix starts the keys of a partition's marks. The value of a mark is part.since.
func marksPrefix(module uint32, task, object int) []byte {
	return append(MovingKey(module, task, object), 0xff, 0xfe)
}

func markKey(rowKey string) string { return string(rune(inMarks)) + rowKey[1:] }

// positionOf returns the progress in the structure of a row. g may be nil.
func (g *moving) positionOf(key string, v View) position {
	if g == nil {
		return position{done: true}
	}
	c := &g.now
	if v == Pending {
		c = &g.next
	}
	for i, part := range g.m.parts {
		// A collection that becomes subindexed needs no mark, because it leaves its row when it is converted.
		if part.node() == int(key[1]) && !part.pl.indexed() {
			return c.parts[i]
		}
	}
	return position{done: true}
}

// mark records that a row is being written in its new form.
func (r *rows) mark(key string) {
	at := r.mig.positionOf(key, Pending)
	if at.passed(key) {
		return
	}
	meter, noting := r.meter, r.noting
	r.meter, r.noting = nil, 0
	r.put([]byte(markKey(key)), at.since)
	r.meter, r.noting = meter, noting
}

// converted reports whether a row has its new form.
func (r *rows) converted(key string, v View) (bool, error) {
	at := r.mig.positionOf(key, v)
	if at.passed(key) {
		return true, nil
	}
	meter := r.meter
	r.meter = nil
	mark, _, err := r.get([]byte(markKey(key)), v)
	r.meter = meter
	return at.skips(key, mark), err
}

// Frontier returns the key at which the migration of a structure continues, and a test for the keys of the rows that it
// will not convert. Keys omit the prefix of the structure. Both results are nil if no migration is running there.
func (p *Partition) Frontier(node int) (next []byte, converted func(key []byte) bool) {
	if p.mig == nil {
		return nil, nil
	}
	prefix := string([]byte{inRows, byte(node)})
	for i, part := range p.mig.m.parts {
		if at := p.mig.now.parts[i]; part.node() == node && !at.done {
			next = []byte{}
			if at.key != "" {
				next = append([]byte(at.key[len(prefix):]), 0)
			}
			return next, func(key []byte) bool {
				marked, _ := rowsOf(p).converted(prefix+string(key), Committed) // the migration reports an error
				return marked && !part.pl.indexed()
			}
		}
	}
	return nil, nil
}

// A markScan is rows.converted for the rows of a scan. Like that scan, it ignores the writes that follow its start.
type markScan struct {
	*scan
	at position
	// markKey and mark are the latest mark that was read. ended is set if no more marks follow.
	markKey string
	mark    any
	ended   bool
}

// scanMarks returns nil if all rows of the structure are converted. Otherwise, the caller must close the result.
func (r *rows) scanMarks(lo, hi string, backward bool, v View) (*markScan, error) {
	at := r.mig.positionOf(lo, v)
	if at.done {
		return nil, nil
	}
	s, err := r.newScan(markKey(lo), markKey(hi), backward, v)
	return &markScan{scan: s, at: at}, err
}

// converted must be called in the order of the scan.
func (s *markScan) converted(key string) (_ bool, err error) {
	if s == nil || s.at.passed(key) {
		return true, nil
	}
	want := markKey(key)
	behind := func() bool { return s.markKey == "" || s.markKey != want && (s.markKey > want) == s.backward }
	for err == nil && !s.ended && behind() {
		var ok bool
		s.markKey, s.mark, ok, err = s.next()
		s.ended = !ok
	}
	if s.ended || s.markKey != want {
		return s.at.skips(key, nil), err
	}
	return s.at.skips(key, s.mark), err
}

// positions returns the progress of each part, given the stored cursor, which may belong to an earlier generation.
func (m *migration) positions(stored *value.Map, generation int64) []position {
	out := make([]position, len(m.parts))
	for i, part := range m.parts {
		out[i] = storedPosition(stored, generation, i, part)
		if part.undoes > 0 {
			part.since = part.undoes
			undone := storedPosition(stored, part.undoes, i, part)
			out[i].undone = &undone
		}
	}
	return out
}

func storedPosition(stored *value.Map, generation int64, i int, part part) (p position) {
	byNode, _ := at(stored, "parts").(*value.Map)
	entry, _ := byNode.Get(int64(part.node()))
	own, _ := entry.(*value.Map)
	if at(own, "since") != any(part.since) {
		own, _ = at(own, "undone").(*value.Map)
	}
	switch {
	case part.since == 0:
		p.done = true
	case byNode == nil:
		p = sharedPosition(stored, generation, i, part)
	case at(own, "since") == any(part.since):
		key, _ := at(own, "key").([]byte)
		p.key, p.done = string(key), at(own, "done") == true
	}
	p.since = part.since
	return p
}

// sharedPosition reads the position of part i from a cursor of v0.6.0 or earlier, which went through all parts in
// order.
func sharedPosition(stored *value.Map, generation int64, i int, part part) position {
	storedGeneration, _ := at(stored, "gen").(int64)
	current, _ := at(stored, "part").(int64)
	key, _ := at(stored, "key").([]byte)
	switch {
	case storedGeneration < part.since:
	case at(stored, "done") == true, storedGeneration == generation && int64(i) < current:
		return position{done: true}
	case len(key) > 1 && int(key[1]) == part.node():
		return position{key: string(key)}
	}
	return position{}
}

// flush writes the cursor if it has moved, and deletes the marks when the migration finishes.
func (g *moving) flush(b *storage.Batch) {
	if g == nil || !g.advanced {
		return
	}
	c := g.next
	byNode := value.EmptyMap
	for i, p := range c.parts {
		byNode = byNode.Set(int64(g.m.parts[i].node()), p.encode())
	}
	b.Set(g.stored, value.Encode(nil, value.MapOf("gen", g.gen, "parts", byNode, "rows", c.Rows, "done", c.Done,
		"err", c.Err, "tracked", g.tracked)))
	if c.Done {
		b.DeleteRange(g.marks, storage.After(g.marks))
	}
}
