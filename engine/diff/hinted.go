package diff

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// places() diffs two collections by comparing only the elements that a path has written. The hints in hs identify those
// elements. If the hints are too imprecise, places() records nothing and returns false.
func (w *walker) places(old, new any, hs []hint) (ok bool) {
	switch x := old.(type) {
	case *value.Map:
		if y, ok := new.(*value.Map); ok && only(hs, "Key", "Must") {
			w.diffKeys(mapGuide(hs), x, y)
			return true
		}
	case *value.Set:
		if y, ok := new.(*value.Set); ok {
			return w.diffSetElement(x, y, hs)
		}
	case *value.List:
		if y, ok := new.(*value.List); ok && len(hs) == 1 {
			return w.diffListElement(listGuide(hs, x.Len()), x, y, hs[0])
		}
	}
	return false
}

func only(hs []hint, names ...string) bool {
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

// diffSetElement diffs the sets x and y for the case that a path has added or removed a single element. It returns
// false if the hints in hs do not identify that element.
func (w *walker) diffSetElement(x, y *value.Set, hs []hint) (ok bool) {
	if len(hs) != 1 {
		return false
	}
	var elem any
	switch h := hs[0]; h.name() {
	case "SetElem":
		if ends := expanded([]hint{h.next()}); !only(ends, "None") {
			return false
		}
		elem, ok = h.operand()
	case "NoneElem":
		ends := expanded([]hint{h.rest()})
		if len(ends) != 1 || !only(ends, "TermVal") {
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

// diffListElement diffs the lists x and y for the case that a path has appended or changed a single element. It returns
// false if the hint h does not identify that element.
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
