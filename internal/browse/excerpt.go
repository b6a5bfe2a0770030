package browse

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// This file builds the paths that read a part of a value. Such a path selects one excerpt, which is one of these lists:
//
//	[value]                    a whole value
//	[prefix size]              the start of a string
//	[empty size element ...]   a part of a collection; empty has its kind
//
// size is [count], or [true] if an uncounted value continues, or else []. An element is a set's key, the excerpt of a
// list's value, or a map's key followed by the excerpt of its value. A nil schema allows any value.

// summaryWidths has the number of elements that a summary keeps of each nested collection, outermost first. Fixed keys
// are all kept.
var summaryWidths = []int{10, 5, 0}

// maxSummaryText is the number of characters that a summary keeps of a string.
const maxSummaryText = 400

type navs = []path.Nav

func nav(name string, args ...any) path.Nav      { return path.Nav{Name: name, Args: args} }
func nested(name string, paths ...navs) path.Nav { return path.Nav{Name: name, Paths: paths} }

func call(name, op string, args ...any) path.Nav {
	return path.Nav{Name: name, Fn: dataflow.BuiltinFunc("ops." + op), Args: args}
}

// listOf selects one list with the results of all paths.
func listOf(paths ...navs) navs {
	return navs{nested("Subselect", navs{nested("MultiPath", paths...)})}
}

var (
	whole = navs{nested("Subselect", navs{nav("Stay")})}
	// unread replaces a value that is not needed with an arbitrary excerpt.
	unread = listOf(navs{call("View", "IsNil")})
	count  = call("View", "Count")
)

func is(kind value.Kind) navs { return navs{call("Pred", "Is"+kind.String())} }

var schemaKinds = map[pstate.SchemaKind]value.Kind{
	pstate.MapSchema: value.KindMap, pstate.FixedSchema: value.KindMap, pstate.SetSchema: value.KindSet,
	pstate.ListSchema: value.KindList,
}

func allows(s *pstate.Schema, kind value.Kind) bool {
	if s == nil || s.Kind == pstate.ClassSchema {
		return s == nil || s.Class == value.KindNone || s.Class == kind
	}
	return schemaKinds[s.Kind] == kind
}

// descend returns the path to the value under some keys. The path selects nothing if there is none.
func descend(keys []any) (p navs) {
	for _, key := range keys {
		hasKeys := navs{nested("MultiPath", is(value.KindMap), is(value.KindList), is(value.KindRecord))}
		p = append(p, nested("CondPath", is(value.KindSet), navs{nav("SetElem", key)}, hasKeys, navs{nav("Must", key)}))
	}
	return p
}

// A window chooses the elements of a collection around a position.
type window struct {
	at            Position
	before, after int
	// only replaces the range of a map with some keys, so that no other entry is read.
	only []any
	// keysOnly omits the values, and uncounted the size.
	keysOnly, uncounted bool
	// extraLevels is the number of nested subindexed collections that a summary enters after the first.
	extraLevels int
}

// indexes returns the range of a list that the window covers. It is empty for a position that needs the list's size.
func (w window) indexes() (from, to int64) {
	i, isIndex := w.at.Key.(int64)
	if w.at.Edge == End || w.at.Edge == AtKey && !isIndex {
		return 0, 0
	}
	i = max(i, 0)
	return max(0, i-int64(w.before)), i + int64(w.after)
}

// elements returns the path that visits the entries of a map, or the elements of a set or list, within the window.
func (w window) elements(kind value.Kind) navs {
	parts := []navs{{nav("Stop")}}
	add := func(form string, n int, args ...any) {
		if n > 0 {
			parts = append(parts, navs{sortedRange(kind, form, n, args...), nav("All")})
		}
	}
	switch {
	case kind == value.KindList: // unlike SRange, these need no size, and cannot be out of range
		for i, to := w.indexes(); i < to; i++ {
			parts = append(parts, navs{nav("Must", i)})
		}
	case w.only != nil && kind == value.KindMap:
		return navs{nav("Submap", w.only...), nav("All")}
	case w.at.Edge == Start:
		add("FromStart", w.after)
	case w.at.Edge == End:
		add("ToEnd", w.before)
	default:
		add("To", w.before, w.at.Key)
		add("From", w.after, w.at.Key)
	}
	return navs{nested("MultiPath", parts...)}
}

func sortedRange(kind value.Kind, form string, n int, args ...any) path.Nav {
	return path.Nav{Name: "Sorted" + kind.String() + "Range" + form, Args: args, Range: path.RangeOptions{Max: int64(n)}}
}

// excerptPath returns the path that reads the window of a collection, with a summary of each value, or any other value
// whole. If isSummary is set, it also shortens a string, and reports whether an uncounted collection continues.
func excerptPath(s *pstate.Schema, w window, widths []int, isSummary bool) navs {
	inner := func(s *pstate.Schema, widths []int) navs {
		if w.keysOnly || len(widths) == 0 {
			return unread
		}
		return summaryPath(s, widths, w.extraLevels)
	}
	var cases []navs
	for _, kind := range []value.Kind{value.KindMap, value.KindSet, value.KindList} {
		if !allows(s, kind) {
			continue
		}
		empty, elements, size := navs{sortedRange(kind, "FromStart", 0)}, w.elements(kind), listOf(navs{count})
		switch {
		case s != nil && s.Kind == pstate.FixedSchema:
			if isSummary {
				widths = slices.Insert(slices.Clone(widths), 0, w.after)
			}
			fields := []navs{{nav("Stop")}}
			for _, f := range s.Fields {
				fields = append(fields, navs{nav("MapKey", f.Key)}, append(navs{nav("Must", f.Key)}, inner(f.Schema, widths)...))
			}
			elements = navs{nested("MultiPath", fields...)}
		case kind == value.KindMap:
			values := append(navs{nav("Last")}, inner(pstate.Child(s, nil), widths)...)
			elements = append(elements, nested("MultiPath", navs{nav("First")}, values))
		case kind == value.KindList:
			empty, elements = listOf(navs{nav("Stop")}), append(elements, inner(pstate.Child(s, nil), widths)...)
		}
		if w.uncounted && isSummary {
			oneMore := append(window{after: w.after + 1}.elements(kind), call("View", "IsNil"))
			size = listOf(append(listOf(oneMore), count, nav("PredGt", int64(w.after)), call("View", "NotNil")))
		} else if w.uncounted {
			size = listOf(navs{nav("Stop")})
		}
		cases = append(cases, is(kind), listOf(empty, size, elements))
	}
	if isSummary && allows(s, value.KindString) {
		isLong := append(is(value.KindString), count, nav("PredGt", int64(maxSummaryText)))
		prefix := navs{call("View", "Slice", int64(0), int64(maxSummaryText))}
		cases = append(cases, isLong, listOf(prefix, listOf(navs{call("View", "NotNil")})))
	}
	return navs{nested("CondPath", append(cases, navs{nav("Stay")}, whole)...)}
}

// summaryPath returns the path that reads the beginning of a value. Each subindexed collection costs a seek, and a row
// has no room for those within another one, so it usually only counts them.
func summaryPath(s *pstate.Schema, widths []int, extraLevels int) navs {
	if s != nil && s.Subindexed {
		if extraLevels < 0 {
			widths = []int{0}
		}
		extraLevels--
	}
	w := window{after: widths[0], uncounted: s != nil && s.NoSize, extraLevels: extraLevels}
	return excerptPath(s, w, widths[1:], true)
}

// An excerpt is the decoded result of an excerptPath.
type excerpt struct {
	// value is a whole value or the start of a string. If isCollection is set, it is an empty collection.
	value        any
	isCollection bool
	entries      []value.Entry // the keys of a list count from 0
	size         int           // or value.Uncounted
	continues    bool
}

func decode(result any) excerpt {
	parts := value.ElemsOf(result.(*value.List))
	e := excerpt{value: parts[0], size: value.Uncounted}
	if len(parts) == 1 {
		return e
	}
	for size := range parts[1].(*value.List).All() {
		if n, isCount := size.(int64); isCount {
			e.size = int(n)
		}
		e.continues = size == true
	}
	kind := value.KindOf(e.value)
	e.isCollection = kind != value.KindString
	for rest := parts[2:]; len(rest) > 0; rest = rest[1:] {
		entry := value.Entry{K: rest[0], V: rest[0]}
		switch kind {
		case value.KindMap:
			rest = rest[1:]
			entry.V = decode(rest[0]).summary()
		case value.KindList:
			entry = value.Entry{K: int64(len(e.entries)), V: decode(rest[0]).summary()}
		}
		e.entries = append(e.entries, entry)
	}
	return e
}

// summary returns the beginning of a value, and marks what is omitted.
func (e excerpt) summary() any {
	v, values := e.value, make([]any, len(e.entries))
	for i, entry := range e.entries {
		values[i] = entry.V
	}
	switch kind := value.KindOf(v); {
	case !e.isCollection:
	case kind == value.KindMap:
		v = value.NewMap(e.entries...)
	case kind == value.KindSet:
		v = value.NewSet(values...)
	default:
		v = value.NewList(values...)
	}
	if e.continues {
		return value.Shortened(v, value.Uncounted)
	}
	return value.Shortened(v, max(0, e.size-len(e.entries)))
}
