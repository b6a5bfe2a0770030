package diff

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// The places method diffs two collections quickly, by comparing only the elements that were written to. Each hint is
// the path of one write. For example, given only Key("a"), it compares just the values under "a". If the hints do not
// name specific elements, it does nothing and returns false.
func (w *walker) places(old, new any, hints []hint) (ok bool) {
	switch x := old.(type) {
	case *value.Map:
		if y, ok := new.(*value.Map); ok && allNamed(hints, "Key", "Must") {
			w.diffKeys(mapGuide(hints), x, y)
			return true
		}
	case *value.Set:
		if y, ok := new.(*value.Set); ok {
			return w.diffSetElement(x, y, hints)
		}
	case *value.List:
		if y, ok := new.(*value.List); ok && len(hints) == 1 {
			return w.diffListElement(listGuide(hints, x.Len()), x, y, hints[0])
		}
	}
	return false
}

func allNamed(hs []hint, names ...string) bool {
	return len(hs) > 0 && !slices.ContainsFunc(hs, func(h hint) bool { return !slices.Contains(names, h.name()) })
}

// diffKeys compares two maps, but only at the keys that g lists.
func (w *walker) diffKeys(g guide, x, y *value.Map) {
	var cs []change
	for i, k := range g.at {
		if slices.ContainsFunc(g.at[:i], func(o keyed) bool { return value.Equal(o.key, k.key) }) {
			continue
		}
		c := change{key: k.key}
		c.old, c.had = x.Get(k.key)
		c.new, c.has = y.Get(k.key)
		if (c.had || c.has) && !(c.had && c.has && same(c.old, c.new)) {
			cs = append(cs, c)
		}
	}
	slices.SortFunc(cs, func(a, b change) int { return value.Compare(a.key, b.key) })
	w.entries(g, cs, max(x.Len(), y.Len()))
}

// diffSetElement is a fast path for diffing the sets x and y. It returns false unless the hints describe a write that
// adds or removes a single element.
func (w *walker) diffSetElement(x, y *value.Set, hints []hint) (ok bool) {
	if len(hints) != 1 {
		return false
	}
	var elem any
	switch h := hints[0]; h.name() {
	case "SetElem":
		if ends := expanded([]hint{h.next()}); !allNamed(ends, "None") {
			return false
		}
		elem, ok = h.operand()
	case "NoneElem":
		ends := expanded([]hint{h.rest()})
		if len(ends) != 1 || !allNamed(ends, "TermVal") {
			return false
		}
		elem, ok = ends[0].operand()
	}
	if !ok || y.Len() < x.Len()-1 || y.Len() > x.Len()+1 {
		return false
	}
	switch had, has := x.Has(elem), y.Has(elem); {
	case had && !has:
		w.tellAt(elem, KindSetRemove, nil)
	case has && !had:
		w.tellAt(elem, KindSetAdd, elem)
	}
	return true
}

// diffListElement is a fast path for diffing the lists x and y. It returns false unless h describes a write that
// appends or changes a single element.
func (w *walker) diffListElement(g guide, x, y *value.List, h hint) (ok bool) {
	switch n := x.Len(); {
	case y.Len() == n+1 && (h.name() == "AfterElem" || h.name() == "End"):
		w.tellInserted(y, n, 1)
		return true
	case y.Len() == n && len(g.at) == 1 && len(g.removes) == 0 && h.name() != "IndexedVals":
		i, isIndex := g.at[0].key.(int64)
		if !isIndex || i < 0 || i >= int64(n) {
			return false
		}
		w.under(i, KindIndexChange, x.At(int(i)), y.At(int(i)), []hint{g.at[0].hint})
		return true
	}
	return false
}
