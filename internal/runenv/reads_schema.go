package runenv

import (
	"fmt"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/near"
)

// explainPath returns the reason why a path can find nothing in a value of schema s, or "". It stops at the first
// navigator whose result has no known schema. For a failed transform, it only adds what the error does not say.
func (r *Reads) explainPath(name string, s *pstate.Schema, navs []path.Nav, v task.Visit) string {
	for i, n := range navs {
		if s == nil {
			break
		}
		if v.Failed && s.Record != nil && n.Name == "Key" && len(navs) > i+2 && navs[len(navs)-1].Name == "None" {
			return "None would remove only a field of the record; to remove the record, test the field inside Selected(...)"
		}
		switch n.Name {
		case "Term", "TermVal":
			if v.Failed {
				return explainTerminal(s, n, v.Args)
			}
		case "AfterElem", "BeforeElem", "NoneElem":
			if v.Failed && s.Kind == pstate.SetSchema && n.Name != "NoneElem" {
				return "this statement adds to a list, but the schema has a set here; use NoneElem in a path, or aggs.SetAgg " +
					"in a Compound"
			} else if v.Failed && s.Kind == pstate.ListSchema && n.Name == "NoneElem" {
				return "this statement adds to a set, but the schema has a list here; use AfterElem in a path, or aggs.VecAgg " +
					"in a Compound"
			}
			return ""
		case "Key", "Must", "SetElem":
			for _, key := range n.Args {
				hole, variable := key.(path.Hole)
				if variable {
					key = v.Args[hole.N]
				}
				var why string
				if s, why = r.descend(s, key, variable); why != "" && variable && isMapEntry(key) {
					return fmt.Sprintf("the key %s is a pair, which the schema of %s does not allow here. On a map, Elems "+
						"binds whole [key value] pairs; to bind fields by name, use Keys", value.Brief(key), name)
				} else if why != "" && !v.Failed {
					return fmt.Sprintf("%s finds nothing in %s: %s", path.Brief([]path.Nav{n}), name, why)
				} else if s == nil || why != "" {
					return ""
				}
			}
			continue
		case "Selected", "NotSelected", "MultiPath":
			for _, inner := range n.Paths {
				if why := r.explainPath(name, s, inner, v); why != "" {
					return why
				}
			}
		}
		if path.DefOf(n.Name).Move == path.ToPart { // the advice is about whole collections
			break
		}
		s = pstate.Navigate(s, n)
	}
	return ""
}

// isMapEntry reports whether v has the form of an entry of a map with string keys.
func isMapEntry(v any) bool {
	l, ok := v.(*value.List)
	return ok && l.Len() == 2 && value.KindOf(l.At(0)) == value.KindString
}

// explainTerminal recognizes a write to a whole collection that was meant for one element.
func explainTerminal(s *pstate.Schema, n path.Nav, args []any) string {
	if n.Name == "Term" {
		if s.Kind == pstate.MapSchema && slices.Contains([]string{"ops.Inc", "ops.Dec", "ops.Plus"}, n.Fn.Name) {
			return "Term receives the whole map here; first navigate to one of its values with Key"
		}
		return ""
	}
	written := n.Args[0]
	if hole, ok := written.(path.Hole); ok {
		written = args[hole.N]
	}
	switch kind := value.KindOf(written); {
	case written == nil:
	case s.Kind == pstate.SetSchema && kind == value.KindList:
		return "TermVal writes a list where the schema has a set; build a set with Set{...}"
	case s.Kind == pstate.SetSchema && kind != value.KindSet:
		return "TermVal replaces the whole set here; to add an element, put NoneElem before TermVal"
	case s.Kind == pstate.ListSchema && kind != value.KindList && kind != value.KindSet:
		return "TermVal replaces the whole list here; to append an element, put AfterElem before TermVal"
	}
	return ""
}

// descend returns the schema of the value at a key, or the reason why the key cannot exist. It may return neither.
func (r *Reads) descend(s *pstate.Schema, key any, variable bool) (child *pstate.Schema, why string) {
	text, isText := key.(string)
	wrongClass := func(what string, class *pstate.Schema) string {
		if key == nil || class.Class == value.KindNone || class.Class == value.KindOf(key) {
			return ""
		}
		return fmt.Sprintf("the %s at that level are of class %s, but %s is %s", what, class, value.Brief(key),
			value.Describe(key))
	}
	switch s.Kind {
	case pstate.MapSchema:
		return s.Elem, wrongClass("keys", s.Key)
	case pstate.SetSchema:
		return nil, wrongClass("elements", s.Elem)
	case pstate.ListSchema:
		if isText {
			return nil, fmt.Sprintf("it looks for the key %s in a %s, %s", value.Brief(key), s, listAdvice)
		}
		return s.Elem, ""
	case pstate.FixedSchema:
		var names []string
		for _, f := range s.Fields {
			if isText && f.Key == text {
				r.fields[text] = true
				return f.Schema, ""
			}
			names = append(names, f.Key)
		}
		if variable && !isText && key != nil {
			return nil, fmt.Sprintf("the variable holds %s, but the keys at that level are the field names %q; a field "+
				"name has no * prefix", value.Describe(key), names)
		}
		if variable || len(text) > maxFieldLength { // the key comes from the data, not from the program
			return nil, ""
		}
		if like := near.Name(text, names); like != "" {
			return nil, fmt.Sprintf("the schema has no field %q; did you mean %q?", text, like)
		}
		return nil, fmt.Sprintf("the schema has no field %s; its fields at that level are %q", value.Brief(key), names)
	}
	return nil, ""
}

// isOptionalField reports whether s contains a FixedKeys schema that declares key, and every key of m.
func isOptionalField(s *pstate.Schema, m *value.Map, key string) bool {
	if s == nil {
		return false
	}
	declared, present := false, 0
	for _, f := range s.Fields {
		if isOptionalField(f.Schema, m, key) {
			return true
		}
		declared = declared || f.Key == key
		if _, ok := m.Get(f.Key); ok {
			present++
		}
	}
	return declared && present == m.Len() || isOptionalField(s.Elem, m, key)
}
