package clojure

import (
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// path translates a path to a Clojure vector of navigators. A single navigator is not wrapped in a vector. s is the
// schema of the value that the path navigates, or nil if the schema is unknown.
func (t *translator) path(navs []path.Nav, s *pstate.Schema) *form {
	fs := t.navigators(navs, s)
	switch len(fs) {
	case 0:
		return t.name("Stay")
	case 1:
		return fs[0]
	}
	return vector(fs...)
}

func (t *translator) navigators(navs []path.Nav, s *pstate.Schema) (out []*form) {
	for _, n := range navs {
		switch n.Name {
		case "Key", "Must":
			var keys []*form
			for _, a := range n.Args {
				keys, s = append(keys, t.key(a, s)), childSchema(s, a)
			}
			out = append(out, t.keyPath(n.Name, keys)...)
		default:
			out, s = append(out, t.navigator(n, s)), schemaAfter(n, s)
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

// schemaAfter returns the schema that results from applying navigator n to schema s, or nil if unknown. For example,
// applying All to a list of strings gives a string.
func schemaAfter(n path.Nav, s *pstate.Schema) *pstate.Schema {
	switch n.Name {
	case "All", "First", "Last":
		if s != nil && s.Kind == pstate.MapSchema {
			return nil // a map entry has no schema
		}
		return childSchema(s, nil)
	case "MapVals", "Nth", "AfterElem", "BeforeElem", "BeforeIndex":
		return childSchema(s, nil)
	case "MapKeys", "MapKey", "View", "Subselect", "MultiPath", "IfPath", "CondPath", "IndexedVals", "Walker":
		return nil
	}
	return s
}

func (t *translator) navigator(n path.Nav, s *pstate.Schema) *form {
	switch n.Name {
	case "Submap":
		return t.call(n.Name, t.keys(&dataflow.Template{Kind: value.KindList, Items: n.Args}, s))
	case "SubmapOf":
		return t.call(n.Name, t.keys(n.Args[0], s))
	case "Subset":
		return t.call(n.Name, hashSet(t.arguments(n.Args)...))
	case "MapKey":
		return t.call(n.Name, t.key(n.Args[0], s))
	case "TermVal", "NilToVal":
		return t.call(n.Name, t.argument(n.Args[0], s))
	case "IndexedVals":
		if len(n.Args) > 0 {
			return t.call("IndexedValsFrom", t.arguments(n.Args)...)
		}
	case "Self": // the self-reference of a RecursivePath
		return t.noEquivalent("RecursivePath.self")
	case "CustomNav":
		return list(t.noEquivalent(n.Name), str(n.Fn.Name)).add(t.arguments(n.Args)...)
	case "SRangeDynamic":
		return t.call(n.Name, t.pathFunction(n.Fn, nil), t.pathFunction(n.Fn2, nil))
	case "View":
		callee, args := calleeOf(n.Fn, n.Args)
		if op, ok := callee.(dataflow.Builtin); !ok || op.Name != "IsA" && !isReordered("ops."+op.Name) {
			return t.call(n.Name, t.function(callee)).add(t.extraArgs(callee, args)...)
		}
	case "MultiPath", "IfPath", "CondPath":
		f := t.call(n.Name)
		f.layout, f.head = stacked, 1
		for _, p := range n.Paths {
			f.add(t.path(p, s))
		}
		return f
	}
	switch {
	case n.Fn != nil:
		return t.call(n.Name, t.pathFunction(n.Fn, n.Args))
	case len(n.Paths) > 0:
		return t.call(n.Name, t.navigators(n.Paths[0], s)...)
	case strings.HasSuffix(n.Name, "FromStart") || strings.HasSuffix(n.Name, "ToEnd"):
		return t.call(n.Name, t.argument(n.Range.Max, nil))
	case len(n.Args) == 0:
		return t.name(n.Name)
	}
	return withOptions(t.call(n.Name, t.arguments(n.Args)...), t.rangeOptions(n))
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
		options = append(options, group(name, t.argument(r.Max, nil)))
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
