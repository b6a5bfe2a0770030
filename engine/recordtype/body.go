package recordtype

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/cespare/xxhash/v2"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// A Body describes the types in one source, query topology or depot partitioner. A record is converted to any struct
// that a function takes, so the check must notice when another type takes the place of a stored one.
type Body struct {
	Name string `json:"name"`
	// Objects lists the depot and the PStates that the body uses.
	Objects []string `json:"objects,omitempty"`
	Refs    []Ref    `json:"refs,omitempty"`
	// Compares is set if the body tests values for equality that may be records.
	Compares bool `json:"compares,omitempty"`
}

// A Ref is one occurrence of a struct or an interface in a Body.
type Ref struct {
	Name string `json:"name"`
	// Keys and Fields distinguish the structs of one name. Fields is Struct.digest, which a constant does not reveal.
	Keys      string `json:"keys,omitempty"`
	Fields    string `json:"fields,omitempty"`
	Interface bool   `json:"interface,omitempty"`
	Usage     Usage  `json:"usage"`
	// PState is set if the type occurs in a statement that accesses a PState, or in its schema.
	PState string `json:"pstate,omitempty"`
}

// Usage is how a Body uses a type. The values are stored.
type Usage uint8

// The usages.
const (
	Takes    Usage = iota // a parameter
	Makes                 // a constant, a branch, or a result that is not also a parameter
	Requires              // a class in a schema
)

// RefTo returns a reference to a record type.
func RefTo(r *value.RecordType, usage Usage) Ref {
	return Ref{Name: r.Name, Keys: strings.Join(r.Fields, ","), Usage: usage}
}

// Refs returns the references in a struct or a function type. It does not enter the fields of structs.
func Refs(t reflect.Type) (refs []Ref) {
	var add func(t, owner reflect.Type, i, depth int, usage Usage)
	add = func(t, owner reflect.Type, i, depth int, usage Usage) {
		switch k := t.Kind(); {
		case depth > maxPath || isOpaque(t):
		case k == reflect.Map:
			add(t.Key(), t, 0, depth+1, usage)
			add(t.Elem(), t, 1, depth+1, usage)
		case k == reflect.Pointer || k == reflect.Slice || k == reflect.Array:
			add(t.Elem(), t, 0, depth+1, usage)
		case k == reflect.Struct:
			r, _ := value.Layout(t)
			ref := RefTo(r, Takes)
			ref.Fields = structOf(t).digest()
			if usage == Takes || !slices.Contains(refs, ref) {
				ref.Usage = usage
				refs = append(refs, ref)
			}
		case usage == Takes && value.InterfaceAt(t, owner, i) != nil:
			refs = append(refs, Ref{Name: value.InterfaceAt(t, owner, i).Name, Interface: true})
		}
	}
	if t.Kind() != reflect.Func {
		add(t, nil, 0, 0, Makes)
		return refs
	}
	for i := range t.NumIn() {
		add(t.In(i), t, i, 0, Takes)
	}
	for result := range t.Outs() {
		add(result, nil, 0, 0, Makes)
	}
	return refs
}

// digest identifies a struct by all that the catalog says about its fields.
func (s *Struct) digest() string {
	b, _ := json.Marshal(s) // plain fields cannot fail to encode
	return fmt.Sprintf("%x", xxhash.Sum64(b))
}

func (r Ref) is(name string, s *Struct) bool {
	return s != nil && r.Name == name && r.Keys == strings.Join(s.keys(), ",") &&
		(r.Fields == "" || r.Fields == s.digest())
}

// Connects reports whether one body uses both objects.
func (c *Catalog) Connects(a, b string) bool {
	return slices.ContainsFunc(c.Bodies, func(body *Body) bool {
		return slices.Contains(body.Objects, a) && slices.Contains(body.Objects, b)
	})
}

func (c *Catalog) compares(object string) bool {
	return slices.ContainsFunc(c.Bodies, func(b *Body) bool { return b.Compares && slices.Contains(b.Objects, object) })
}

// refersTo reports whether a body names a type, which the module's migrations alone do not.
func (c *Catalog) refersTo(name string) bool {
	return slices.ContainsFunc(c.Bodies, func(b *Body) bool {
		return slices.ContainsFunc(b.Refs, func(r Ref) bool { return r.Name == name })
	})
}

// contains reports whether the fields of the type outer lead to another type, inner.
func (c *Catalog) contains(outer, inner string) bool {
	return outer != inner && c.WithFields(map[string]bool{outer: true})[inner]
}

// A scope selects the references that may concern an object.
type scope struct {
	object string
	// body is empty for all bodies. direct selects only the statements that access the object.
	body   string
	direct bool
}

func (c *Catalog) refsIn(s scope) (refs []Ref) {
	for _, b := range c.Bodies {
		if slices.Contains(b.Objects, s.object) && (s.body == "" || s.body == b.Name) {
			for _, r := range b.Refs {
				if !s.direct || r.PState == s.object {
					refs = append(refs, r)
				}
			}
		}
	}
	return refs
}

// displaced reports a stored type that the code around its object no longer handles, although the type may still exist.
// Signatures do not show which values a function receives, so the problem is uncertain.
func (c *Check) displaced(f Fact, s *shape) *Problem {
	if c.Old.Format == 0 {
		return nil
	}
	for _, b := range append([]*Body{{}}, c.New.Bodies...) {
		if b.Name != "" && !slices.Contains(b.Objects, c.Object) {
			continue
		}
		for _, direct := range []bool{true, false} {
			if p := c.displacedIn(scope{c.Object, b.Name, direct}, f, s); p != nil {
				return p
			}
		}
	}
	return nil
}

// takenInstead reports whether the functions around the object used to take the old struct of a shape, and now take
// the next one for the first time.
func (c *Check) takenInstead(s *shape) bool {
	takes := func(version *Catalog, t *Struct) bool {
		refs := version.refsIn(scope{object: c.Object, direct: c.isPState()})
		return slices.ContainsFunc(refs, func(r Ref) bool { return r.Usage == Takes && r.is(s.record.Name, t) })
	}
	return takes(c.Old, s.old) && takes(c.New, s.next) && !takes(c.Old, s.next)
}

func (c *Check) displacedIn(in scope, f Fact, s *shape) *Problem {
	name, was, now := f.Record.Name, c.Old.refsIn(in), c.New.refsIn(in)
	p := &Problem{Change: short(name), Was: "the type " + name, Uncertain: true, Damages: true}
	uses := func(version *Catalog, refs []Ref, t *Struct, usages ...Usage) bool {
		return slices.ContainsFunc(refs, func(r Ref) bool {
			return slices.Contains(usages, r.Usage) && (r.is(name, t) || r.Interface && version.implements(name, r.Name))
		})
	}
	for _, r := range now {
		if r.Interface && slices.Contains(was, r) && c.Old.implements(name, r.Name) && !c.New.implements(name, r.Name) {
			p.Want = "without the methods of " + short(r.Name)
			p.Do = "every Go function that takes the interface would fail for the stored records. Keep the type and its methods"
			return p
		}
	}
	// Nothing says which records a PState's first typed function is meant for.
	first := in.direct && in.body == "" && f.Role == Value && !slices.ContainsFunc(was, func(r Ref) bool {
		return r.Usage == Takes
	})
	if (uses(c.Old, was, s.old, Takes) || first) && !uses(c.New, now, s.next, Takes) {
		// A function that takes order.Items instead of the order, or the reverse, still reads the same types.
		others := slices.DeleteFunc(c.newcomers(in, Takes, was, now), func(r Ref) bool {
			return c.New.contains(name, r.Name) || c.New.contains(r.Name, name) || s.holds(r)
		})
		if len(others) > 0 && !slices.ContainsFunc(others, func(r Ref) bool { return c.canRead(r, s, in.direct) }) {
			p.Want = "read as " + others[0].String()
			p.Do = "a function that takes another type would misread the stored records or fail. Keep using the type"
			return p
		}
	}
	exact := c.isKey(f) || c.isPState() && c.New.compares(c.Object)
	if exact && uses(c.Old, was, s.old, Makes) && !uses(c.New, now, s.next, Makes, Requires) {
		if others := c.newcomers(in, Makes, was, now); others != nil {
			p.Want = "replaced by " + others[0].String()
			p.Do = "a record never equals one of another type, so lookups and comparisons would miss the stored records. " +
				"Keep using the type"
			return p
		}
	}
	return nil
}

// String returns the type's name, and the keys of a struct.
func (r Ref) String() string {
	if r.Interface {
		return short(r.Name)
	}
	return fmt.Sprintf("%s{%s}", short(r.Name), strings.ReplaceAll(r.Keys, ",", ", "))
}

// newcomers returns the types that have a usage more often than before, unless their values evidently have another
// origin than the stored records.
func (c *Check) newcomers(in scope, usage Usage, was, now []Ref) (out []Ref) {
	identities := func(refs []Ref) (ids []string) {
		for _, r := range refs {
			if r.Usage == usage {
				ids = append(ids, c.identity(r))
			}
		}
		return ids
	}
	before, after := identities(was), identities(now)
	for _, r := range now {
		id := c.identity(r)
		foreign := slices.ContainsFunc(now, func(o Ref) bool {
			switch {
			case c.identity(o) != id && (o.Fields != "" || o.Name != r.Name || o.Keys != r.Keys):
				return false
			case o.PState == in.object:
				return o.Usage == Requires
			}
			return usage == Takes && (o.PState != "" || o.Usage == Makes)
		})
		if r.Usage == usage && count(after, id) > count(before, id) && !foreign && (r.PState == "" || r.PState == in.object) {
			out = append(out, r)
		}
	}
	return out
}

// identity identifies a type across both versions. A struct keeps it when it is edited, if its name is unique.
func (c *Check) identity(r Ref) string {
	if r.Name == anonymous || len(c.Old.Structs[r.Name]) > 1 || len(c.New.Structs[r.Name]) > 1 {
		return r.Name + " " + r.Keys + " " + r.Fields
	}
	return r.Name
}

// canRead reports whether another struct can stand for the records of a shape. Unless it may be written back, it can
// also omit some of their fields.
func (c *Check) canRead(r Ref, s *shape, written bool) bool {
	return slices.ContainsFunc(c.New.Structs[r.Name], func(t *Struct) bool {
		if !r.is(r.Name, t) || slices.ContainsFunc(s.facts, func(f Fact) bool { return c.nested(f, s, t) != nil }) {
			return false
		}
		if c.New.misfits(t, s) == 0 {
			return true
		}
		return !written && s.old != nil && !slices.ContainsFunc(t.keys(), func(key string) bool { return !s.old.has(key) }) &&
			!slices.ContainsFunc(s.facts, func(f Fact) bool { return t.has(f.Field) && c.New.misfit(t, f, false) != nil })
	})
}
