package clojure

import (
	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// fieldKey returns a constant key of s as a keyword or a string. Keywords are idiomatic, but a variable holds a string,
// so a map whose keys pass through variables has strings, unless its fields are declared.
func (t *translator) fieldKey(name string, s *shape) *form {
	if s.hasKeywords() {
		t.keyUses[name] |= fixedKeys
	} else {
		t.keyUses[name] |= s.root().traits &^ fixedKeys
	}
	uses := t.keyUses[name]
	switch {
	case s.hasKeywords() && symbol(name) != name:
		return atom(":" + symbol(name)).withNote(noteEscapedKey)
	case s.hasKeywords():
		return atom(":" + symbol(name))
	case s.has(computedKeys):
		return str(name)
	// The map may come from a client or a Go function. Follow the other uses of the key.
	case !s.has(fixedKeys) && uses&computedKeys != 0 && uses&(isRecord|fixedKeys) == 0:
		return str(name)
	}
	return keyword(name)
}

// toKeyword returns the function that converts a computed key. Clojure's own returns nil for an index.
func (t *translator) toKeyword() *form {
	if t.exact {
		return fromPrelude("field")
	}
	return atom("keyword")
}

// key translates an argument that is a key of s.
func (t *translator) key(a any, s *shape) *form {
	if s.has(isSet) { // the keys of a set are its elements
		unify(s.lookups(), s.items())
	}
	c, isConstant := a.(dataflow.Const)
	if name, ok := c.V.(string); ok {
		return t.fieldKey(name, s)
	}
	if isConstant {
		return t.argument(a, s.part(anyKey))
	}
	f := t.argument(a, s.lookups())
	if s.hasKeywords() {
		return list(t.toKeyword(), f)
	}
	return f
}

// keyList translates a list of keys of s. If nested is true, each key applies to the value at the previous one, and
// keyList also returns the shape of the last value.
func (t *translator) keyList(a any, s *shape, nested bool) (*form, *shape) {
	kind, items := literal(a)
	if kind != value.KindList && kind != value.KindSet {
		keys := t.place()
		f := t.argument(a, keys)
		if unify(keys.items(), s.lookups()); s.hasKeywords() {
			f = list(atom("mapv"), t.toKeyword(), f)
		}
		if nested { // the depth is unknown, so every level has computed keys
			unify(s, s.values())
		}
		return f, s
	}
	f := vector()
	for _, k := range items {
		if f.add(t.key(k, s)); nested {
			s = s.at(k)
		}
	}
	return f, s
}
