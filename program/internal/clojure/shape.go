package clojure

import (
	"maps"
	"slices"
	"strconv"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// A shape is the inferred type of a value. Clojure needs distinctions that the DSL lacks, such as that between the keys
// :red and "red". Wherever a value flows from one place to another, the translator unifies the shapes of the two
// places, so the code that writes a map and the code that reads it choose the same form of key.
type shape struct {
	parent *shape // the shape that this one was merged into, or nil
	traits traits
	parts  map[string]*shape // by quoted string key, by list index, or by one of the names below
}

const (
	anyValue = "value" // the value at a key or index that is not constant
	anyKey   = "key"
	anyItem  = "item" // what iteration yields: an element, or a map entry
)

type traits uint16

const (
	isNumber traits = 1 << iota
	isString
	isList
	isSet
	isMap // also set for records
	isRecord
	fixedKeys       // has a FixedKeys schema
	declaredKeys    // has a MapSchema
	computedKeys    // its keys pass through variables
	stringKeys      // its keys cannot be keywords, for example because the program iterates over them
	sorted          // Rama keeps it in key order
	holdsSubindexed // contains a subindexed collection
	stored          // is part of a PState
	used            // is read through a variable
	isRecordKey     // a path reaches it as the key of a record
)

var kindTraits = map[value.Kind]traits{
	value.KindLong: isNumber, value.KindDouble: isNumber, value.KindString: isString, value.KindList: isList,
	value.KindSet: isSet, value.KindMap: isMap, value.KindRecord: isMap | isRecord,
}

func (s *shape) root() *shape {
	for s.parent != nil {
		if s.parent.parent != nil {
			s.parent = s.parent.parent
		}
		s = s.parent
	}
	return s
}

// has reports whether s has any of the traits.
func (s *shape) has(t traits) bool { return s.root().traits&t != 0 }

// isOnly reports whether a kind of value has been inferred for s, and none other than the given kinds.
func (s *shape) isOnly(kinds traits) bool {
	return s.has(kinds) && !s.has((isNumber|isString|isList|isSet|isMap)&^kinds)
}

func (s *shape) mark(t traits) *shape {
	s.root().traits |= t
	return s
}

// unify merges two shapes. It refuses, and returns false, if one needs keywords and the other needs strings.
func unify(a, b *shape) bool {
	if a, b = a.root(), b.root(); a == b {
		return true
	}
	if both := a.traits | b.traits; both&isRecord != 0 && both&declaredKeys != 0 {
		return false
	}
	b.parent = a.mark(b.traits)
	for _, name := range slices.Sorted(maps.Keys(b.parts)) {
		if r := a.root(); r.parts[name] == nil {
			r.setPart(name, b.parts[name])
		} else {
			unify(r.parts[name], b.parts[name])
		}
	}
	return true
}

func (s *shape) setPart(name string, p *shape) {
	if s.parts == nil {
		s.parts = map[string]*shape{}
	}
	s.parts[name] = p
}

func (s *shape) part(name string) *shape {
	if s = s.root(); s.parts[name] == nil {
		s.setPart(name, &shape{})
	}
	p := s.parts[name].mark(s.traits & stored)
	if all := s.parts[anyValue]; all != nil && name != anyKey && name != anyItem {
		unify(all, p)
	}
	return p
}

func (s *shape) field(name string) *shape { return s.mark(isMap).part(strconv.Quote(name)) }
func (s *shape) values() *shape           { return s.part(anyValue) }
func (s *shape) keys() *shape             { return s.mark(stringKeys).lookups() }

// lookups is like keys, for keys that the program only looks up.
func (s *shape) lookups() *shape { return s.mark(computedKeys).part(anyKey) }

// hasKeywords reports whether a key in a variable must be converted to a keyword.
func (s *shape) hasKeywords() bool { return s.has(isRecord) || s.has(fixedKeys) && !s.has(stringKeys) }

// at returns the shape of the value at a key, which is a dataflow argument.
func (s *shape) at(key any) *shape {
	c, _ := key.(dataflow.Const)
	switch k := c.V.(type) {
	case string:
		return s.field(k)
	case int64:
		return s.part(strconv.FormatInt(k, 10))
	}
	return s.values()
}

func (s *shape) nth(i int) *shape {
	if s.has(isMap|isSet) && !s.has(isList) {
		return s.items()
	}
	return s.part(strconv.Itoa(i))
}

func (s *shape) items() *shape {
	item := s.part(anyItem)
	if s.has(isList | isSet) {
		unify(item, s.values())
	} else if s.has(isMap) {
		unify(item.mark(isList).nth(0), s.keys())
		unify(item.nth(1), s.values())
	}
	return item
}

// declare records what a schema says about s.
func (t *translator) declare(s *shape, schema *pstate.Schema) {
	if schema == nil {
		return
	}
	child := func(c *shape, of *pstate.Schema) {
		if t.declare(c, of); of != nil && of.Subindexed || c.has(holdsSubindexed) {
			s.mark(holdsSubindexed)
		}
	}
	if s.mark(stored); schema.Subindexed {
		s.mark(sorted)
	}
	switch schema.Kind {
	case pstate.ClassSchema:
		if s.mark(kindTraits[schema.Class]); schema.Record != nil {
			unify(s, t.recordShape(schema.Record))
		}
	case pstate.FixedSchema:
		for _, f := range schema.Fields {
			child(s.mark(fixedKeys).field(f.Key), f.Schema)
			if !keywordName.MatchString(f.Key) {
				s.mark(stringKeys)
			}
		}
	case pstate.MapSchema:
		child(s.mark(isMap|declaredKeys).keys(), schema.Key)
		child(s.values(), schema.Elem)
	case pstate.SetSchema:
		child(s.mark(isSet).items(), schema.Elem)
	default:
		child(s.mark(isList).items(), schema.Elem)
	}
}

// inference is the state that the passes of a translation share.
type inference struct {
	places  []*shape
	shared  map[any]*shape
	initial map[object]any               // the initial values that aggregators need for their PStates
	types   map[string]*value.RecordType // by name
	// keyUses holds, for each constant key, the traits of all maps in which it occurs.
	keyUses map[string]traits
}

// summary counts what has been inferred. A pass that learns something changes it.
type summary struct{ shapes, parts, traits, others int }

func (in *inference) summary() summary {
	sum := summary{others: len(in.initial) + len(in.types)}
	seen := map[*shape]bool{}
	for queue := slices.AppendSeq(slices.Clone(in.places), maps.Values(in.shared)); len(queue) > 0; queue = queue[1:] {
		if s := queue[0].root(); !seen[s] {
			seen[s] = true
			sum.shapes++
			sum.parts += len(s.parts)
			sum.traits += int(s.traits)
			queue = slices.AppendSeq(queue, maps.Values(s.parts))
		}
	}
	for _, uses := range in.keyUses {
		sum.others += int(uses)
	}
	return sum
}

// object identifies a depot, PState or query topology.
type object struct{ module, name string }

// place returns the shape of the next place in the program. The nth call returns the same shape in every pass, so
// whether place is called must not depend on what has been inferred.
func (t *translator) place() *shape {
	if t.visited++; t.visited > len(t.places) {
		t.places = append(t.places, &shape{})
	}
	return t.places[t.visited-1]
}

// sharedShape returns the shape of something that has an identity, such as an object or a *dataflow.Def.
func (t *translator) sharedShape(key any) *shape {
	if t.shared[key] == nil {
		t.shared[key] = &shape{}
	}
	return t.shared[key]
}

func (t *translator) recordShape(r *value.RecordType) *shape {
	t.types[r.Name] = r
	for _, f := range r.Fields {
		t.keyUses[f] |= isRecord
	}
	return t.sharedShape(recordKey(r.Name)).mark(isMap | isRecord)
}

// object resolves a name in the current module. A mirror resolves to its target.
func (t *translator) object(name string) object {
	if t.curModule == nil {
		return object{name: name}
	}
	for _, m := range t.curModule.Mirrors {
		if m.Name == name {
			return object{m.Module, m.Object}
		}
	}
	return object{t.curModule.Name, name}
}

// The shape of a function, operation or loop has a tuple of inputs, and a tuple of outputs for each output stream.

func (s *shape) inputs() *shape               { return s.part("in") }
func (s *shape) outputs(stream string) *shape { return s.part("out " + stream) }

// length returns the number of known elements of a tuple.
func (s *shape) length() (n int) {
	for s.root().parts[strconv.Itoa(n)] != nil {
		n++
	}
	return n
}
