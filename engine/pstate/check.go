package pstate

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/errcode"
	"github.com/ramaworkshop/ramaworkshop/internal/near"
)

// SchemaError is a value that does not have the shape its place asks for. Path leads from the
// PState's top to the place; nothing was written.
type SchemaError struct {
	Path      []any
	Want, Got string
}

func (e *SchemaError) Error() string {
	at := "at the top level"
	if len(e.Path) > 0 {
		keys := make([]string, len(e.Path))
		for i, k := range e.Path {
			keys[i] = value.Brief(k)
		}
		at = "at " + value.Cut(strings.Join(keys, " "), mostPlace)
	}
	text := fmt.Sprintf("the schema expects %s %s, but got %s", e.Want, at, e.Got)
	if e.Got == storedStructure || e.Got == unknownKeyPrefix+storedStructureAsField {
		text += ". Select the structure's elements and write those instead"
	}
	return text
}

// These prefixes distinguish the kinds of SchemaError, whose fields are all that reaches another process.
const keyOfClass, unknownKeyPrefix = "a key of class ", "the key "

// storedStructure describes a path.Struct that a path has moved to the place of a key.
const storedStructure = "a reference to a top-level or subindexed structure"

// storedStructureAsField takes the place of the field's name if that key belongs to a FixedKeys schema.
const storedStructureAsField = "<" + storedStructure + ">"

// ErrorInfo implements errcode.Coded.
func (e *SchemaError) ErrorInfo() errcode.Info {
	if key, ok := strings.CutPrefix(e.Got, unknownKeyPrefix); ok {
		return errcode.Info{Code: errcode.SchemaField, Value: key}
	}
	info := errcode.Info{Code: errcode.SchemaValue, Want: e.Want}
	if class, ok := strings.CutPrefix(e.Want, keyOfClass); ok {
		info.Code, info.Want = errcode.SchemaKey, class
	}
	info.Got, info.Value, _ = strings.Cut(strings.TrimPrefix(e.Got, "a "), ": ") // the reverse of describe
	if strings.HasPrefix(info.Got, "record ") {
		info.Got = value.KindRecord.String()
	}
	return info
}

// describe names a value for a SchemaError.
func describe(v any) string {
	if _, ok := v.(path.Struct); ok {
		return storedStructure
	}
	s := value.Cut(value.Brief(v), 40)
	if k := value.KindOf(v); k == value.KindNil || k == value.KindNone {
		return value.Describe(v)
	}
	return value.Describe(v) + ": " + s
}

// under puts the keys at, which lead to where a check was made, in front of the path of its error.
func under(err error, at ...any) error {
	if e, ok := err.(*SchemaError); ok {
		keys := value.ElemsOf(value.Detach(value.NewList(at...)).(*value.List)) // the error may reach a program
		e.Path = append(slices.Clip(keys), e.Path...)
	}
	return err
}

// check compares a value with a schema; nil is a value of every schema. The path of its error
// begins at the value.
func (s *Schema) check(v any) error {
	if v == nil {
		return nil
	}
	bad := func() error { return &SchemaError{nil, value.Cut(s.String(), mostSchema), describe(v)} }
	switch s.Kind {
	case ClassSchema:
		if !s.classTakes(v) {
			return bad()
		}
		return checkDepth(v)
	case MapSchema:
		m, ok := v.(*value.Map)
		if !ok {
			return bad()
		}
		for k, e := range m.All() {
			if err := s.Key.checkKey(k, s.indexed()); err != nil {
				return err
			}
			if err := s.Elem.check(e); err != nil {
				return under(err, k)
			}
		}
	case SetSchema:
		set, ok := v.(*value.Set)
		if !ok {
			return bad()
		}
		for e := range set.All() {
			if err := s.Elem.checkKey(e, s.indexed()); err != nil {
				return err
			}
		}
	case ListSchema:
		l, ok := v.(*value.List)
		if !ok {
			return bad()
		}
		i := int64(0)
		for e := range l.All() {
			if err := s.Elem.check(e); err != nil {
				return under(err, i)
			}
			i++
		}
	case FixedSchema:
		m, ok := v.(*value.Map)
		if !ok {
			return bad()
		}
		rest := s.Fields // sorted like the keys, so the next field usually matches
		for k, e := range m.All() {
			var f *Schema
			if name, ok := k.(string); ok && len(rest) > 0 && rest[0].Key == name {
				f, rest = rest[0].Schema, rest[1:]
			} else if f = s.field(k); f == nil {
				return s.unknownKey(k)
			}
			if err := f.check(e); err != nil {
				return under(err, k)
			}
		}
	}
	return nil
}

func (s *Schema) classTakes(v any) bool {
	if s.Record != nil {
		r, ok := v.(*value.Record)
		return ok && value.TypeOf(r).Name == s.Record.Name
	}
	k := value.KindOf(v)
	return k != value.KindNone && (s.Class == value.KindNone || s.Class == k)
}

// checkKey checks a key of a map or an element of a set, which may not be nil. ofRow is set if k becomes part of
// the key of a row.
func (s *Schema) checkKey(k any, ofRow bool) error {
	if k == nil || !s.classTakes(k) {
		return &SchemaError{nil, keyOfClass + s.String(), describe(k)}
	}
	if err := checkDepth(k); err != nil || !ofRow {
		return err
	}
	return value.CheckKey(k)
}

// checkDepth refuses what could be written but not read again.
func checkDepth(v any) error {
	if err := value.CheckPortable(v); err != nil {
		return err
	}
	if !value.TooDeep(v) {
		return nil
	}
	return &SchemaError{
		nil, fmt.Sprintf("at most %d levels of nesting", value.MaxDepth),
		value.Describe(v) + " that is nested deeper",
	}
}

func (s *Schema) unknownKey(k any) error {
	names := make([]string, len(s.Fields))
	for i, f := range s.Fields {
		names[i] = f.Key
	}
	more := ""
	if len(names) > 2*mostTold {
		// The one that was probably meant comes first.
		text, _ := k.(string)
		if like := near.Name(text, names); like != "" {
			i := slices.Index(names, like)
			names = slices.Insert(slices.Delete(names, i, i+1), 0, like)
		}
		more = fmt.Sprintf(" and %d more", len(names)-mostTold)
		names = names[:mostTold]
	}
	for i, name := range names {
		names[i] = value.Brief(name)
	}
	key := value.Brief(k)
	if _, ok := k.(path.Struct); ok {
		key = storedStructureAsField
	}
	return &SchemaError{nil, "one of the keys " + strings.Join(names, ", ") + more, unknownKeyPrefix + key}
}

// check compares a key and a value with the schema.
func (c *coll) check(k, v any) (*place, error) {
	q := c.pl.at(k)
	switch c.pl.s.Kind {
	case FixedSchema:
		if q == nil {
			return nil, under(c.pl.s.unknownKey(k), c.where()...)
		}
	case MapSchema:
		if err := c.pl.s.Key.checkKey(k, true); err != nil {
			return nil, under(err, c.where()...)
		}
	case SetSchema:
		if err := c.pl.s.Elem.checkKey(k, true); err != nil {
			return nil, under(err, c.where()...)
		}
		return q, nil
	}
	return q, c.p.takes(q, v, func() []any { return append(c.where(), k) })
}

// takes compares a value with the schema of its place; where returns the keys that lead there.
func (p *Partition) takes(pl *place, v any, where func() []any) error {
	if _, ok := v.(path.Struct); ok {
		return fmt.Errorf("cannot write a %s here (%s): the value is a reference to a top-level or subindexed structure in "+
			"a PState. Select the structure's elements and write those instead",
			kindName(pl.s.Kind), keysString(where()))
	}
	if !pl.s.quick(v) && p.onlyEdited(pl.s, v, where()) {
		return nil
	}
	if err := pl.s.check(v); err != nil {
		return under(err, where()...)
	}
	return nil
}
