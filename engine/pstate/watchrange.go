package pstate

import (
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/diff"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// A partOf is the last navigator of a watched path, if that navigator selects a range of keys. Such a watch can be
// updated from the written rows alone, because an element's key determines whether it is in the range.
type partOf struct{ take *path.Compiled }

// apply returns the part of the collection elems that the navigator selects.
func (t *partOf) apply(elems any) (part any) {
	if t.take.Select(&path.Env{}, elems, func(v any) error { part = v; return nil }) != nil {
		return nil
	}
	return part
}

// partFor converts the end of a watched path to a partOf. It returns nil unless nav is one navigator that selects a key
// range, with no limit on the number of elements.
func partFor(nav []path.Nav) *partOf {
	if len(nav) != 1 || nav[0].Range.Max != nil {
		return nil
	}
	switch nav[0].Name {
	case "SortedMapRange", "SortedMapRangeFrom", "SortedMapRangeTo",
		"SortedSetRange", "SortedSetRangeFrom", "SortedSetRangeTo":
	default:
		return nil
	}
	c, err := path.Compile(nav)
	if err != nil {
		return nil
	}
	return &partOf{c}
}

// noted lists the rows written since the watches were last notified. If there were too many rows to list, all rows
// count as changed.
type noted struct {
	keys []string
	many bool
}

// maxNotedRows is the number of written rows that are remembered individually for updating watches. It matches package
// diff, which always lists up to this many changes one by one.
const maxNotedRows = 8

func (n *noted) note(k string) {
	if k[0] != inRows {
		return
	}
	if n.many = n.many || len(n.keys) == maxNotedRows; !n.many {
		n.keys = append(n.keys, k)
	}
}

// partChanged computes the new value and the diff of a watched range from the written rows alone.
// ok is false if that is not possible.
func (p *Partition) partChanged(w *Watch) (v any, d diff.Diff, changed, ok bool) {
	if w.part == nil || rowsOf(p).noted.many || p.cell() || p.mig != nil {
		return nil, d, false, false
	}
	var at path.Struct = p.tops[Pending.index()]
	for _, k := range w.keys {
		in, _, err := at.Get(k)
		if at, ok = in.(path.Struct); !ok || err != nil {
			return nil, d, false, false
		}
	}
	c, isColl := at.(*coll)
	if !isColl {
		return nil, d, false, false
	}
	prefix := string(append([]byte{inRows, byte(c.pl.node)}, c.key...))
	var olds, news []value.Entry
	had := func(k any) (any, bool) {
		switch now := w.now.(type) {
		case *value.Map:
			return now.Get(k)
		case *value.Set:
			return nil, now.Has(k)
		}
		return nil, false
	}
	for _, key := range rowsOf(p).noted.keys {
		if !strings.HasPrefix(key, prefix) {
			continue
		}
		k, _, err := value.ReadKey([]byte(key[len(prefix):]))
		if err != nil {
			return nil, d, false, false
		}
		if x, there := had(k); there {
			olds = append(olds, value.Entry{K: k, V: x})
		}
		x, there, err := c.Get(k)
		if _, deep := x.(path.Struct); deep || err != nil {
			return nil, d, false, false
		}
		if there {
			news = append(news, value.Entry{K: k, V: x})
		}
	}
	switch now := w.now.(type) {
	case *value.Map:
		old := value.NewMap(olds...)
		part, ok := w.part.apply(value.NewMap(news...)).(*value.Map)
		if !ok {
			break
		}
		for k := range old.All() {
			now = now.Delete(k)
		}
		for k, x := range part.All() {
			now = now.Set(k, x)
		}
		d, changed = diff.Between(old, part)
		return now, d, changed, true
	case *value.Set:
		old := keysOf(olds)
		part, ok := w.part.apply(keysOf(news)).(*value.Set)
		if !ok {
			break
		}
		for k := range old.All() {
			now = now.Delete(k)
		}
		for k := range part.All() {
			now = now.Add(k)
		}
		d, changed = diff.Between(old, part)
		return now, d, changed, true
	}
	return nil, d, false, false
}

func keysOf(es []value.Entry) *value.Set {
	ks := make([]any, len(es))
	for i, e := range es {
		ks[i] = e.K
	}
	return value.NewSet(ks...)
}
