package differs

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// access is a statement that has a path. target is the PState that it writes, if any.
type access struct {
	flow
	at     dataflow.Pos
	target string
}

// navigate checks a path that starts at v, and describes the values that it reaches.
func (c *checker) navigate(a access, v fact, navs []path.Nav) fact {
	v = fact{schema: v.schema, stored: v.stored}
	for _, n := range navs {
		_, args := c.arguments(a.flow, n.Args, a.at)
		def := path.DefOf(n.Name)
		isList := func(v fact) bool { return kindOf(v.schema) == value.KindList }
		if (def.Has(path.Range) || n.Name == "First" || n.Name == "Last") && v.stored {
			if isList(v.keys()) || slices.ContainsFunc(args, isList) {
				c.warn(ListKeyRange, a.at, n.Name)
			} else {
				c.orderedReads = append(c.orderedReads, orderedRead{a.at, n.Name, v.keys().schema})
			}
		}
		if n.Name == "Filtered" {
			c.navigate(a, v.items(), slices.Concat(n.Paths...))
			continue
		}
		for _, p := range n.Paths {
			c.navigate(a, v, p)
		}
		result := c.pathFunction(n.Fn, v)
		switch {
		case def.Move == path.ToKeys, def.Move == path.ToIndexes:
			for i, key := range n.Args {
				c.store(a, args[i].schema, v.keys().schema)
				v = v.at(key)
			}
		case def.Move == path.ToMapValues: // the inferred schema of a literal has fields instead of Elem
			v = v.at(nil)
		case n.Name == "TermVal":
			c.store(a, nth(args, 0).schema, v.schema)
		case n.Name == "Term":
			c.store(a, result.schema, v.schema)
		case n.Name == "View":
			v = result
		default:
			isEntry := def.Move == path.ToElements && kindOf(v.schema) == value.KindMap
			v.stored = v.stored && !isEntry && def.Move != path.ToMapKeys
			v.schema = pstate.Navigate(v.schema, n)
		}
	}
	return v
}

// isWholeMap reports whether a path ends where it starts, at the top-level map of a PState.
func isWholeMap(s *pstate.Schema, navs []path.Nav) bool {
	moves := func(n path.Nav) bool { return path.DefOf(n.Name).Move != path.Stays }
	return s != nil && s.Kind == pstate.MapSchema && !slices.ContainsFunc(navs, moves)
}

func (c *checker) pathFunction(fn *path.Func, v fact) fact {
	if fn == nil {
		return fact{}
	}
	switch o := fn.Origin.(type) {
	case dataflow.Builtin:
		return nth(builtinResults(o.Name, nil, []fact{v}), 0)
	case *dataflow.Def:
		if e := c.invoke(o, nil, []fact{v}, flow{})[""]; e != nil {
			return nth(e.values, 0)
		}
	}
	return fact{}
}

// store checks a write of a value of type got to a location whose schema is want.
func (c *checker) store(a access, got, want *pstate.Schema) {
	if a.target == "" || got == nil || want == nil {
		return
	}
	if got == integer && kindOf(want) == value.KindLong {
		c.warn(CountAsLong, a.at, a.target)
	}
	if kindOf(got) == value.KindList {
		c.holdsLists[want] = true
	}
	c.store(a, got.Elem, want.Elem)
	for _, f := range got.Fields {
		c.store(a, f.Schema, fact{schema: want}.at(f.Key).schema)
	}
}

// template checks the aggregators of an Into, Compound or CompoundOf.
func (c *checker) template(a access, root fact, leaves []dataflow.Leaf) {
	for _, l := range leaves {
		_, args := c.arguments(a.flow, l.Args, a.at)
		input, location := nth(args, 0), c.navigate(a, root, l.Way)
		c.aggregator(a.at, l.Agg.Name, location.or(input))
		switch l.Agg.Name {
		case "aggs.Min", "aggs.Max", "aggs.First", "aggs.Last":
			c.store(a, input.schema, location.schema)
		case "aggs.SetAgg", "aggs.VecAgg":
			c.store(a, input.schema, location.items().schema)
		}
		if l.NewVal != "" && slices.ContainsFunc(leaves, func(o dataflow.Leaf) bool { return !sameMaps(l.Way, o.Way) }) {
			c.warn(branchingNewVal, a.at)
		}
	}
}

// sameMaps reports whether two aggregators of a template lie on one chain of map entries. The navigators of one entry
// share their Args.
func sameMaps(a, b []path.Nav) bool {
	keys := func(way []path.Nav) []path.Nav {
		return slices.DeleteFunc(slices.Clone(way), func(n path.Nav) bool { return n.Name != "Key" })
	}
	a, b = keys(a), keys(b)
	n := min(len(a), len(b))
	return n == 0 || &a[n-1].Args[0] == &b[n-1].Args[0]
}
