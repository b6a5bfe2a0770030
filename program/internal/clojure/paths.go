package clojure

import (
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// cursor is a position along a path.
type cursor struct {
	at        *shape
	collected []*shape
	recursive []*shape // where each enclosing RecursivePath starts, innermost last
	selecting bool     // the order of the visited values is observable
	reading   bool     // in a path that only reads, such as a condition
	missing   int      // how many of the enclosing values may be missing
	previous  string   // the name of the last navigator
	unsorted  *shape   // the latest Submap or Subset, which is not sorted even if its source is
}

// result returns the shape of what a select emits at c.
func (t *translator) result(c *cursor) *shape {
	if len(c.collected) == 0 {
		return c.at
	}
	tuple := t.place().mark(isList)
	for i, s := range append(slices.Clip(c.collected), c.at) {
		unify(tuple.nth(i), s)
	}
	return tuple
}

// path translates a path to a Clojure vector of navigators, and moves c to its end. A single navigator is not wrapped
// in a vector.
func (t *translator) path(navs []path.Nav, c *cursor) *form {
	fs := t.navigators(navs, c)
	switch len(fs) {
	case 0:
		return t.name("Stay")
	case 1:
		return fs[0]
	}
	return vector(fs...)
}

func (t *translator) navigators(navs []path.Nav, c *cursor) (out []*form) {
	for i, n := range navs {
		before, first := *c, len(out)
		switch n.Name {
		case "Key", "Must":
			var keys []*form
			for _, a := range n.Args {
				keys = append(keys, t.key(a, c.at))
				c.at = c.at.at(a)
			}
			out = append(out, t.keyPath(n.Name, keys)...)
			c.missing += len(keys)
		default:
			hasDefault := path.DefOf(c.previous).Has(path.Defaults) || c.at.has(sorted)
			if name := nilDefaults[n.Name]; name != "" && t.exact && !hasDefault {
				out = append(out, t.name(name))
			}
			out = append(out, annotate(t.navigator(n, c), n.Name, before.at, c.selecting))
		}
		c.previous = n.Name
		switch n.Name {
		case "Must", "All", "MapVals", "IndexedVals", "SetElem": // these visit only what exists
			c.missing = 0
		case "NilToVal", "NilToList", "NilToSet", "Submap", "SubmapOf", "Subset", "SubsetOf":
			c.missing = max(c.missing, 1)
		}
		if t.exact {
			for _, text := range pathDifferences(n, before, i == len(navs)-1) {
				out[first].withNote(text)
			}
		}
	}
	return out
}

// keyPath translates a Key or Must navigator. In Clojure, a keyword is a navigator by itself. So if the last arguments
// of Key are keywords, they move out of the call: "(keypath *k :name)" becomes "(keypath *k) :name".
func (t *translator) keyPath(name string, keys []*form) []*form {
	end := len(keys)
	for name == "Key" && end > 0 && strings.HasPrefix(keys[end-1].text, ":") {
		end--
	}
	if end == 0 {
		return keys
	}
	return append(forms(t.call(name, keys[:end]...)), keys[end:]...)
}

// annotate adds a note to f if the named navigator behaves differently in Rama on a value of shape s.
func annotate(f *form, name string, s *shape, selecting bool) *form {
	unsorted := s.has(isMap|isSet) && !s.has(sorted)
	switch {
	case path.DefOf(name).Has(path.Range):
		if rangeKeys(name, s).has(isList) {
			f.withNote(noteListKey)
		}
		if unsorted && s.has(stored) {
			f.withNote(noteUnsorted)
		}
	case (name == "MapKeys" || name == "All") && s.has(isRecord):
		s.part(anyKey).mark(isRecordKey)
		f.withNote(noteRecordKeys)
	case (name == "All" || name == "MapVals" || name == "MapKeys") && selecting && unsorted,
		name == "None" && s.has(holdsSubindexed), name == "IndexedVals" && !selecting:
		f.withDifference(name)
	}
	return f
}

// rangeKeys returns the shape of what a sorted range navigator compares.
func rangeKeys(name string, s *shape) *shape {
	if strings.HasPrefix(name, "SortedSet") {
		return s.mark(isSet).items()
	}
	return s.mark(isMap).keys()
}

// destination returns the shape of what n visits in a value of shape s, as far as its definition tells.
func (t *translator) destination(n path.Nav, s *shape) *shape {
	switch path.DefOf(n.Name).Move {
	case path.Stays, path.ToPart, path.Delegates, path.Writes:
		return s
	case path.ToKeys, path.ToIndexes:
		for _, a := range n.Args {
			s = s.at(a)
		}
		return s
	case path.ToElements:
		return s.items()
	case path.ToMapValues:
		return s.mark(isMap).values()
	case path.ToMapKeys:
		return s.mark(isMap).keys()
	}
	return t.place()
}

// move advances c over a navigator that has no function or subpath. It returns the shape of the navigator's arguments.
func (t *translator) move(n path.Nav, c *cursor) *shape {
	s, args := c.at, t.place()
	switch n.Name {
	case "First":
		c.at = s.nth(0)
	case "AfterElem", "BeforeElem", "BeforeIndex":
		c.at = s.mark(isList).items()
	case "SetElem", "NoneElem":
		c.at = s.mark(isSet).items()
		return c.at
	case "IndexedVals":
		c.at = t.place().mark(isList)
		unify(c.at.nth(1), s.items())
	case "Val":
		c.collected = append(slices.Clip(c.collected), s)
	case "PutVal":
		c.collected = append(slices.Clip(c.collected), args)
	case "Dispense":
		c.collected = nil
	case "Subset":
		c.unsorted = s
		return s.mark(isSet).items()
	case "SubsetOf":
		c.unsorted = s
		unify(args.items(), s.mark(isSet).items())
	case "TermVal", "NilToVal", "NoneToVal", "PredEq":
		return s
	default:
		c.at = t.destination(n, s)
	}
	if path.DefOf(n.Name).Has(path.Range) {
		return rangeKeys(n.Name, s)
	}
	return args
}

func (t *translator) navigator(n path.Nav, c *cursor) *form {
	s := c.at
	switch {
	case n.Name == "Submap", n.Name == "SubmapOf":
		var keys any = &dataflow.Template{Kind: value.KindList, Items: n.Args}
		if n.Name == "SubmapOf" {
			keys = n.Args[0]
		}
		f, _ := t.keyList(keys, s, false)
		c.unsorted = s
		return t.call(n.Name, f)
	case n.Name == "MapKey":
		c.at = s.keys()
		return t.call(n.Name, t.key(n.Args[0], s))
	case n.Name == "Self": // the self-reference of a RecursivePath
		depth := len(c.recursive) - 1 - n.Up
		unify(s, c.recursive[depth])
		return selfName(depth)
	case n.Name == "SRangeDynamic" && t.inClient:
		bound := func(f *path.Func, ins ...*shape) *form {
			callee, _ := f.Origin.(dataflow.Callee)
			return t.clientFunction(callee, ins, nil, t.place())
		}
		return t.call(n.Name, bound(n.Fn, s), bound(n.Fn2, s, t.place()))
	case n.Name == "SRangeDynamic":
		return t.call(n.Name, t.function(n.Fn.Origin), t.function(n.Fn2.Origin))
	case n.Fn != nil && n.Name != "CustomNav":
		return t.functionNavigator(n, c)
	case len(n.Paths) > 0:
		return t.nestedNavigator(n, c)
	}
	of := t.move(n, c)
	var args []*form
	for _, a := range n.Args {
		args = append(args, t.argument(a, of))
	}
	switch {
	case n.Name == "Subset":
		if keysMayRepeat(n.Args, 1) {
			return t.call(n.Name, list(atom("hash-set")).add(args...))
		}
		return t.call(n.Name, hashSet(args...))
	case n.Name == "SubsetOf" && !of.isOnly(isSet):
		return t.call(n.Name, t.operation("ToSet", args))
	case n.Name == "CustomNav":
		return list(t.noEquivalent(n.Name), str(n.Fn.Name)).add(args...)
	case strings.HasSuffix(n.Name, "FromStart") || strings.HasSuffix(n.Name, "ToEnd"):
		return t.call(n.Name, t.argument(n.Range.Max, t.place()))
	case len(args) == 0:
		return t.name(n.Name)
	case n.Name == "IndexedVals":
		return t.call("IndexedValsFrom", args...)
	}
	return withOptions(t.call(n.Name, args...), t.rangeOptions(n))
}

func selfName(depth int) *form { return atom("self" + strings.Repeat("'", depth)) }

// nestedNavigator translates a navigator that contains paths.
func (t *translator) nestedNavigator(n path.Nav, c *cursor) *form {
	f, inner := t.call(n.Name), *c
	switch n.Name {
	case "MultiPath", "IfPath", "CondPath":
		f.layout, f.head = stacked, 1
		start, end := *c, t.place()
		for i, p := range n.Paths {
			inner = start
			isCondition := path.IsCondition(n, i)
			inner.reading = start.reading || isCondition
			f.add(t.path(p, &inner))
			if !isCondition && !isTerminal(p) {
				unify(end, inner.at)
				c.collected, c.missing = inner.collected, max(c.missing, inner.missing)
			}
		}
		c.at = end
		return f
	case "RecursivePath":
		inner.recursive = append(slices.Clip(c.recursive), c.at)
		f.layout, f.head = stacked, 3
		if f.add(vector(), selfName(len(c.recursive)), t.path(n.Paths[0], &inner)); t.hoisted != nil {
			f.withNote(noteRecursive)
		}
		c.at = inner.at
		return f
	case "Filtered":
		inner.at, inner.reading = c.at.items(), true
	case "Selected", "NotSelected", "CollectOne":
		inner.reading = true
	case "Subselect", "Collect":
		inner.selecting = true
	case "Transformed":
		inner = cursor{at: c.at}
	}
	inner.collected = nil
	f.add(t.navigators(n.Paths[0], &inner)...)
	visited := t.result(&inner)
	if n.Name == "Subselect" || n.Name == "Collect" {
		all := t.place().mark(isList)
		unify(all.items(), visited)
		visited = all
	}
	switch n.Name {
	case "Subselect":
		c.at = visited
	case "Collect", "CollectOne":
		c.collected = append(slices.Clip(c.collected), visited)
	case "WithFreshCollected":
		c.at, c.missing = inner.at, inner.missing
	case "ContinueThenStay", "StayThenContinue":
		unify(c.at, inner.at)
	case "Transformed": // the result has the shape of the input
	default:
		c.at = t.destination(n, c.at)
	}
	return f
}

func isTerminal(p []path.Nav) bool { return len(p) > 0 && path.IsTerminal(p[len(p)-1].Name) }

// functionNavigator translates a navigator that calls a function, such as Term(ops.Plus, 1).
func (t *translator) functionNavigator(n path.Nav, c *cursor) *form {
	callee, _ := n.Fn.Origin.(dataflow.Callee)
	args := n.Args
	if n.Fn.Indirect {
		callee, args = dataflow.Frag{Var: n.Fn.Name}, args[:max(len(args)-1, 0)]
	}
	ins, out := []*shape{c.at}, t.place()
	switch n.Name {
	case "Term":
		ins, out = append(slices.Clip(c.collected), c.at), c.at
	case "View":
		c.at = out
	case "Walker":
		c.at = t.place()
		ins[0] = c.at
	case "ContinuousSubseqs":
		ins[0] = c.at.items()
	default:
		c.at = t.destination(n, c.at)
	}
	if t.inClient {
		return t.call(n.Name, t.clientFunction(callee, ins, args, out))
	}
	params, call := t.application(callee, ins, args, out)
	if n.Name == "View" && len(call.kids) > 1 && call.kids[1] == params[0] { // view passes on further arguments
		f := t.call(n.Name, call.kids[0]).add(call.kids[2:]...)
		f.notes = slices.Concat(call.notes, params[0].notes)
		return f
	}
	return t.call(n.Name, t.lambda(params, call))
}

// rangeOptions translates the options of a sorted range. Rama has different options for ranges with one bound and with
// two. For example, it supports Max only with one bound.
func (t *translator) rangeOptions(n path.Nav) (options []*form) {
	r, twoBounds := n.Range, len(n.Args) == 2
	if r.Max != nil {
		name := t.name("RangeOptions.Max")
		if twoBounds {
			name = t.noEquivalent(n.Name + ".Max")
		}
		options = append(options, group(name, t.argument(r.Max, t.place())))
	}
	inclusive := func(field string) {
		entry := flag(field)
		if !twoBounds {
			entry.kids[0] = atom(":inclusive?")
		}
		options = append(options, entry)
	}
	if r.ExcludeStart && !strings.HasSuffix(n.Name, "To") {
		inclusive("RangeOptions.ExcludeStart")
	}
	if r.IncludeEnd && !strings.HasSuffix(n.Name, "From") {
		inclusive("RangeOptions.IncludeEnd")
	}
	return options
}
