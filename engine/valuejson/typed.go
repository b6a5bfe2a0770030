package valuejson

import (
	"cmp"
	"encoding/base64"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strconv"

	"github.com/google/uuid"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// A reader reads JSON as the values of one Go type. It does not change once it is prepared.
type reader struct {
	*goType
	key, elem *reader
	zero      any
	// unreadable is set if the type can have no value other than a nil interface.
	unreadable error
	plan       structPlan
}

// reader prepares the reader of a type and those of its parts.
func (ts *Types) reader(i int) *reader {
	if r := ts.readers[i]; r != nil {
		return r
	}
	r := &reader{goType: ts.all[i]}
	ts.readers[i] = r
	if r.zero, r.unreadable = ts.zero(r.goType); r.Refusal != "" {
		r.unreadable = r.refusal()
	}
	switch r.Kind {
	case reflect.Map:
		r.key, r.elem = ts.reader(r.Key), ts.reader(r.Elem)
	case reflect.Pointer, reflect.Slice, reflect.Array:
		r.elem = ts.reader(r.Elem)
	case reflect.Struct:
		r.plan = structPlan{exact: spellings{}, loose: spellings{}}
		ts.addGroup(&r.plan, r.goType, -1, nil)
	}
	return r
}

func (t *goType) refusal() error {
	return misfit("cannot read JSON as the type %s: %s", t.Name, t.Refusal)
}

// zero returns what value.From makes of a type's zero value.
func (ts *Types) zero(t *goType) (any, error) {
	switch {
	case t.NoZero:
		return nil, t.refusal()
	case t.IsUUID:
		return uuid.UUID{}, nil
	case t.Kind == reflect.Slice:
		return t.list(ts.all[t.Elem], nil), nil
	case t.Kind == reflect.Array:
		elem, err := ts.zero(ts.all[t.Elem])
		return t.list(ts.all[t.Elem], slices.Repeat([]any{elem}, t.Len)), err
	case t.Kind == reflect.Struct:
		vals := make([]any, len(t.Fields))
		for i, f := range t.Fields {
			var err error
			if vals[i], err = ts.zero(ts.all[f.Type]); err != nil {
				return nil, within("."+f.label(), err)
			}
		}
		return value.NewRecord(t.recordType(), vals...), nil
	case t.isInteger():
		return int64(0), nil
	case t.Bits > 0:
		return 0.0, nil
	}
	return map[reflect.Kind]any{reflect.Bool: false, reflect.String: "", reflect.Map: value.EmptyMap}[t.Kind], nil
}

func (t *goType) isInteger() bool { return t.Kind >= reflect.Int && t.Kind <= reflect.Uintptr }

// limits returns the range of an integer type, as far as a Long can hold it.
func (t *goType) limits() (lowest, highest int64) {
	if t.Kind >= reflect.Uint {
		return 0, math.MaxInt64 >> max(0, 63-t.Bits)
	}
	return math.MinInt64 >> (64 - t.Bits), math.MaxInt64 >> (64 - t.Bits)
}

// list returns the value of a slice or an array with the given elements.
func (t *goType) list(elem *goType, elems []any) any {
	switch {
	case t.IsSet:
		return value.NewSet(elems...)
	case elem.Kind != reflect.Uint8:
		return value.NewList(elems...)
	}
	b := make([]byte, len(elems))
	for i, e := range elems {
		b[i] = byte(e.(int64))
	}
	return b
}

// next is the Form of the reader's type.
func (r *reader) next(d *Decoder) (any, error) {
	first, err := d.Next()
	if err != nil {
		return nil, err
	}
	return r.read(d, first)
}

// read reads the rest of the value that begins with the token t.
func (r *reader) read(d *Decoder, t Token) (any, error) {
	switch {
	case t.Kind == 'n' && (r.unreadable == nil || r.Kind == reflect.Interface):
		return r.zero, nil
	case r.unreadable != nil:
		return nil, r.unreadable
	case t.Kind == '"' && r.Kind == reflect.String:
		return string(t.Text), nil
	case t.Kind == '0' && r.isInteger():
		lowest, highest := r.limits()
		if n, err := strconv.ParseInt(string(t.Text), 10, 64); err == nil && n >= lowest && n <= highest {
			return n, nil
		}
	case t.Kind == '0' && r.Bits > 0:
		if f, err := strconv.ParseFloat(string(t.Text), r.Bits); err == nil {
			return f, nil
		}
		return nil, misfit("the number %s is out of range for a %s", value.Cut(string(t.Text), value.Quoted), r.Kind)
	case (t.Kind == 't' || t.Kind == 'f') && r.Kind == reflect.Bool:
		return t.Kind == 't', nil
	case r.Kind == reflect.Pointer:
		return r.elem.read(d, t)
	case r.Kind == reflect.Interface:
		return d.Value(t)
	case t.Kind == '{' && r.Kind == reflect.Struct:
		return r.plan.read(d)
	case t.Kind == '{' && r.Kind == reflect.Map:
		return r.readMap(d)
	case r.IsUUID:
		if id, err := uuid.ParseBytes(t.Text); err == nil && t.Kind == '"' {
			return id, nil
		}
	case t.Kind == '[' && (r.Kind == reflect.Slice || r.Kind == reflect.Array):
		return r.readList(d)
	case t.Kind == '"' && r.isBytes():
		b, err := base64.StdEncoding.AppendDecode([]byte{}, t.Text)
		if err == nil && (r.Kind == reflect.Slice || len(b) == r.Len) {
			return b, nil
		}
	}
	return nil, r.mismatch(t)
}

func (r *reader) isBytes() bool {
	return (r.Kind == reflect.Slice || r.Kind == reflect.Array) && r.elem.Kind == reflect.Uint8
}

func (r *reader) readList(d *Decoder) (any, error) {
	var elems []any
	for {
		t, err := d.Next()
		switch {
		case err != nil:
			return nil, err
		case t.Kind == ']':
			for len(elems) < r.Len {
				elems = append(elems, r.elem.zero)
			}
			return r.list(r.elem.goType, elems), nil
		case r.Kind == reflect.Array && len(elems) == r.Len:
			return nil, misfit("expected at most %d elements (%s), but found more", r.Len, r.Name)
		}
		v, err := r.elem.read(d, t)
		if err != nil {
			return nil, within(fmt.Sprintf("[%d]", len(elems)), err)
		}
		elems = append(elems, v)
	}
}

func (r *reader) readMap(d *Decoder) (any, error) {
	var entries []value.Entry
	for {
		t, err := d.Next()
		if err != nil {
			return nil, err
		}
		if t.Kind == '}' {
			break
		}
		if r.key.isInteger() {
			t.Kind = '0'
		} else if r.key.Kind != reflect.String && r.key.Kind != reflect.Interface && !r.key.IsUUID {
			return nil, misfit("cannot read JSON as the type %s: its keys must be strings, integers or UUIDs", r.Name)
		}
		var e value.Entry
		if e.K, err = r.key.read(d, t); err != nil {
			return nil, within("[key]", err)
		}
		if e.V, err = r.elem.next(d); err != nil {
			return nil, within("["+value.Brief(e.K)+"]", err)
		}
		entries = append(entries, e)
	}
	if m := value.NewMap(entries...); m.Len() == len(entries) {
		return m, nil
	}
	return nil, misfit("two keys are spellings of the same %s: remove one of them", r.key.Name)
}

// mismatch returns the error for a token that does not begin a value of the type.
func (r *reader) mismatch(t Token) error {
	expected := map[reflect.Kind]string{
		reflect.Bool: "true or false", reflect.String: "a string", reflect.Slice: "an array", reflect.Array: "an array",
		reflect.Float32: "a number", reflect.Float64: "a number",
	}[r.Kind]
	switch {
	case r.IsUUID:
		expected = "a UUID in a string"
	case r.isBytes():
		expected = "bytes in base64"
	case r.isInteger() && t.Kind == '0' && slices.Contains(t.Text, '.'):
		expected = "an integer without a decimal point"
	case r.isInteger() && t.Kind == '0':
		lowest, highest := r.limits()
		expected = fmt.Sprintf("an integer from %d to %d", lowest, highest)
	case r.isInteger():
		expected = "an integer"
	}
	found := map[byte]string{
		'{': "an object", '[': "an array", 'n': "null", 't': "true", 'f': "false",
		'"': "the string " + value.Brief(string(t.Text)), '0': value.Cut(value.Printable(string(t.Text)), value.Quoted),
	}[byte(t.Kind)]
	if expected = cmp.Or(expected, "an object"); r.Name != "string" {
		expected += " (" + r.Name + ")"
	}
	return misfit("expected %s, but found %s", expected, found)
}
