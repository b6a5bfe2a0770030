// Package valuejson reads values from JSON in one pass.
//
// Package jsontext checks the syntax and splits the text into tokens. It rejects invalid Unicode and duplicate keys. A
// [Form] builds a value from the tokens: [Plain] reads JSON as it is, and [Tagged] also reads the types that JSON
// lacks. Positions and advice are worked out only after a failure, by [Check].
package valuejson

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"sync"

	"github.com/go-json-experiment/json/jsontext"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// A Form reads exactly one JSON value, and converts it. It must return the errors of [Decoder.Next], possibly wrapped.
type Form func(d *Decoder) (any, error)

// Plain is the Form in which objects are Maps, arrays are Lists, and whole numbers are Longs.
func Plain(d *Decoder) (any, error) { return d.read(false) }

// Tagged is like Plain, but a type that JSON lacks is written as a string that starts with a tag. For example, "#__L5"
// is the integer 5. All tags begin with #__, and object keys can be tagged too.
func Tagged(d *Decoder) (any, error) { return d.read(true) }

var decoders = sync.Pool{New: func() any { return new(Decoder) }}

// Parse reads a text that holds exactly one JSON value. A mistake in the syntax is a *value.SyntaxError.
func Parse(text []byte, form Form) (any, error) {
	d := decoders.Get().(*Decoder)
	defer decoders.Put(d)
	defer d.json.Reset(new(bytes.Buffer)) // the pool must not keep the text alive
	v, length, err := d.Decode(bytes.NewBuffer(text), form)
	if err != nil {
		return nil, cmp.Or(Check(text), err) // a mistake in the syntax can be the cause of any other error
	}
	if err := CheckEnd(text, length); err != nil {
		return nil, err
	}
	return v, nil
}

// ErrSyntax is returned by a Decoder for invalid JSON. Check describes the mistake.
var ErrSyntax = errors.New("invalid JSON")

// A Decoder reads one value at a time, and reuses its buffers. The zero value is ready for use.
type Decoder struct {
	// Values is the number of keys and values that the current call of Decode has read so far.
	Values int

	json     jsontext.Decoder
	unquoted []byte
	// entries is a stack of the entries of the objects that are still open.
	entries []value.Entry
	// recordTypes maps the JSON at a RecordKey to the type that it describes.
	recordTypes map[string]*value.RecordType
}

// Decode reads the first value of r, and returns the number of bytes up to its end. It may read beyond that.
func (d *Decoder) Decode(r io.Reader, form Form) (v any, length int, err error) {
	d.json.Reset(r)
	d.Values = 0
	v, err = form(d)
	d.pop(0)
	return v, int(d.json.InputOffset()), err
}

// Skip is like Decode, but discards the value. It accepts invalid Unicode and duplicate keys.
func (d *Decoder) Skip(r io.Reader) (length int, err error) {
	d.json.Reset(r, jsontext.AllowInvalidUTF8(true), jsontext.AllowDuplicateNames(true))
	d.Values = 0
	err = failure(d.json.SkipValue())
	return int(d.json.InputOffset()), err
}

// failure converts an error of jsontext. It returns an error of the underlying reader without its wrapper.
func failure(err error) error {
	if _, ok := errors.AsType[*jsontext.SyntacticError](err); ok || err == io.EOF {
		return ErrSyntax
	}
	return cmp.Or(errors.Unwrap(err), err)
}

// A Token is a bracket, a literal, a number or a string. An object's key is a string.
type Token struct {
	// Kind is one of { } [ ] n t f, or 0 for a number, or " for a string.
	Kind jsontext.Kind
	// Text holds the digits of a number, or the unquoted contents of a string. The next token overwrites it.
	Text []byte
}

// Next reads a token.
func (d *Decoder) Next() (Token, error) {
	kind := d.json.PeekKind()
	if kind != '}' && kind != ']' {
		d.Values++
	}
	if kind != '"' && kind != '0' {
		if _, err := d.json.ReadToken(); err != nil {
			return Token{}, failure(err)
		}
		if d.json.StackDepth() > value.MaxDepth {
			return Token{}, value.ErrTooDeep
		}
		return Token{Kind: kind}, nil
	}
	text, err := d.json.ReadValue()
	switch {
	case err != nil:
		return Token{}, failure(err)
	case kind == '0':
		return Token{kind, text}, nil
	case bytes.IndexByte(text, '\\') < 0:
		return Token{kind, text[1 : len(text)-1]}, nil
	}
	d.unquoted, err = jsontext.AppendUnquote(d.unquoted[:0], text)
	return Token{kind, d.unquoted}, err
}

// Peek returns the Kind of the next token, without reading it.
func (d *Decoder) Peek() jsontext.Kind { return d.json.PeekKind() }

// Raw reads a value, and returns its JSON. Under Parse, that is a part of the text. Otherwise the next token overwrites
// it.
func (d *Decoder) Raw() ([]byte, error) {
	text, err := d.json.ReadValue()
	return text, failure(err)
}

// Value reads the rest of the value that begins with a token, as Plain does.
func (d *Decoder) Value(first Token) (any, error) { return d.value(first, false) }

func (d *Decoder) read(tags bool) (any, error) {
	first, err := d.Next()
	if err != nil {
		return nil, err
	}
	return d.value(first, tags)
}

func (d *Decoder) value(first Token, tags bool) (any, error) {
	switch first.Kind {
	case '{':
		return d.object(tags)
	case '[':
		return d.array(tags)
	case '0':
		return number(first.Text)
	case '"':
		if tags {
			return untagString(string(first.Text))
		}
		return string(first.Text), nil
	case 'n':
		return nil, nil
	}
	return first.Kind == 't', nil
}

func (d *Decoder) array(tags bool) (any, error) {
	var elems []any
	for {
		t, err := d.Next()
		if err != nil {
			return nil, err
		}
		if t.Kind == ']' {
			return value.NewList(elems...), nil
		}
		v, err := d.value(t, tags)
		if err != nil {
			return nil, err
		}
		elems = append(elems, v)
	}
}

func (d *Decoder) object(tags bool) (any, error) {
	start, hasTaggedKey := len(d.entries), false
	for {
		key, err := d.Next()
		if err != nil {
			return nil, err
		}
		if key.Kind == '}' {
			break
		}
		e := value.Entry{K: value.InternKey(key.Text)}
		isTagged := tags && bytes.HasPrefix(key.Text, []byte(TagPrefix))
		if isTagged && string(key.Text) == RecordKey {
			e.V, err = d.recordType()
		} else {
			e.V, err = d.read(tags)
		}
		if err != nil {
			return nil, err
		}
		d.entries, hasTaggedKey = append(d.entries, e), hasTaggedKey || isTagged
	}
	defer d.pop(start)
	if hasTaggedKey {
		return untagObject(d.entries[start:])
	}
	return value.NewMap(slices.Clone(d.entries[start:])...), nil
}

// pop shortens d.entries to a length of n.
func (d *Decoder) pop(n int) { d.entries = slices.Delete(d.entries, n, len(d.entries)) }

// maxRecordTypes limits the size of Decoder.recordTypes.
const maxRecordTypes = 256

// recordType reads the array at a RecordKey. All records of a type repeat it, so it is converted only once.
func (d *Decoder) recordType() (*value.RecordType, error) {
	text, err := d.json.ReadValue()
	if err != nil {
		return nil, failure(err)
	}
	if t := d.recordTypes[string(text)]; t != nil {
		return t, nil
	}
	names, err := Parse(text, Plain)
	if err != nil {
		return nil, err
	}
	t, err := recordTypeOf(names)
	if d.recordTypes == nil || len(d.recordTypes) == maxRecordTypes {
		d.recordTypes = map[string]*value.RecordType{}
	}
	d.recordTypes[string(text)] = t
	return t, err
}

// number converts a JSON number. A whole number that neither a Long nor a Double can hold is an error.
func number(text []byte) (any, error) {
	isWhole := !slices.ContainsFunc(text, func(c byte) bool { return c == '.' || c == 'e' || c == 'E' })
	if isWhole {
		if n, err := strconv.ParseInt(string(text), 10, 64); err == nil {
			return n, nil
		}
	}
	f, err := strconv.ParseFloat(string(text), 64)
	if err != nil {
		return nil, fmt.Errorf("the number %s is out of range", value.Cut(string(text), value.Quoted))
	}
	// Other programs write a large Double without a point.
	if isWhole && strconv.FormatFloat(f, 'f', -1, 64) != string(text) {
		return nil, fmt.Errorf("%s is too large for a Long; to keep all its digits, put it in double quotes as a string",
			value.Cut(string(text), value.Quoted))
	}
	return f, nil
}
