package pstate

import (
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/diff"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// partOf is a range of keys that is being watched, such as SortedMapRange(1, 5). After a write, it is enough to test
// whether the written keys are in the range. That avoids rereading the whole range.
type partOf struct{ nav *path.Compiled }

// apply returns the part of the collection elems that the navigator selects.
func (t *partOf) apply(elems any) (part any) {
	if t.nav.Select(&path.Env{}, elems, func(v any) error { part = v; return nil }) != nil {
		return nil
	}
	return part
}

// partFor returns the key range that nav selects. It returns nil unless nav is a single range navigator, such as
// SortedMapRange(1, 5), without a Max option.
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

// noted lists the keys of the rows written since the watches were last notified. If more than maxNotedRows rows are
// written, the "many" flag is set instead, and all rows count as changed.
type noted struct {
	keys []string
	many bool
}

// maxNotedRows limits how many written rows are remembered by key. If more are written, watches assume that every row
// has changed. The value matches the number of changes that package diff always lists one by one.
const maxNotedRows = 8

func (n *noted) note(k string) {
	if k[0] != inRows {
		return
	}
	if n.many = n.many || len(n.keys) == maxNotedRows; !n.many {
		n.keys = append(n.keys, k)
	}
}

// partChanged brings a watched range of keys up to date by rereading only the rows that were written. It returns the
// range's new contents and the diff. ok is false if this fast path cannot be used.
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
	oldElem := func(k any) (any, bool) {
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
		if x, existed := oldElem(k); existed {
			olds = append(olds, value.Entry{K: k, V: x})
		}
		x, exists, err := c.Get(k)
		if _, deep := x.(path.Struct); deep || err != nil {
			return nil, d, false, false
		}
		if exists {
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
