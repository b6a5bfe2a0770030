package value

import (
	"bytes"
	"strconv"
	"strings"
	"unicode/utf8"
)

// shortenedType is the type of the record that wraps a truncated string or collection. A record is used because every
// encoding supports records. The parentheses keep the name from clashing with a Go type.
var shortenedType = RecordTypeOf("(shortened)", "beginning", "omitted")

// Uncounted tells Shortened that the number of omitted entries is unknown. Use it when counting would be too expensive.
const Uncounted = -1

// Shortened returns a value that represents a truncated string, byte string or collection. part is the
// beginning that was kept, and omitted is the number of bytes or entries that were left out.
// The function String prints such values like this:
//
//	"abc"… (12 more bytes)  #{1 2 … 98 more}
func Shortened(part any, omitted int) any {
	if omitted == 0 {
		return part
	}
	if inner, n, ok := AsShortened(part); ok {
		if part, omitted = inner, omitted+n; n == Uncounted || omitted-n == Uncounted {
			omitted = Uncounted
		}
	}
	return NewRecord(shortenedType, part, int64(omitted))
}

// AsShortened is the inverse of Shortened. part is what remains of the truncated value. omitted is the number of bytes
// or entries that were cut off, or Uncounted. ok is false if v did not come from Shortened.
func AsShortened(v any) (part any, omitted int, ok bool) {
	r, ok := v.(*Record)
	if !ok || TypeOf(r) != shortenedType {
		return nil, 0, false
	}
	n, ok := r.At(1).(int64)
	return r.At(0), int(n), ok
}

// Unmarked removes all truncation markers (see Shortened) from v. It is for callers that indicate truncation in another
// way.
func Unmarked(v any) any {
	if part, _, ok := AsShortened(v); ok {
		v = part
	}
	return ReplaceChildren(v, Unmarked)
}

const (
	// Strings of up to maxUntruncatedLen bytes are never truncated, because the truncation mark would be longer than
	// the string.
	maxUntruncatedLen = 16
	// minTruncatedSpace is the smallest size, in bytes, that a collection's entry is worth truncating to. With less
	// space left, an entry that does not fit is omitted.
	minTruncatedSpace = 64
)

// Beginning returns as much of v as can be printed in about *budget bytes, and subtracts the bytes used from *budget.
// Strings and collections that are cut short are marked with Shortened. If anything was cut, *budget ends up at 0 or
// below.
func Beginning(v any, budget *int) any {
	if part, omitted, ok := AsShortened(v); ok {
		return Shortened(Beginning(part, budget), omitted)
	}
	*budget--
	e := Excerpt{Left: budget}
	switch v := v.(type) {
	case string:
		if *budget -= len(v); *budget < 0 && len(v) > maxUntruncatedLen {
			n := max(0, len(v)+*budget)
			for n > 0 && !utf8.RuneStart(v[n]) {
				n--
			}
			// Clone the prefix, so that the large string can be garbage collected.
			return Shortened(strings.Clone(v[:n]), len(v)-n)
		}
	case []byte:
		if *budget -= 2 * len(v); *budget < -1 && 2*len(v) > maxUntruncatedLen {
			n := max(0, len(v)+*budget/2)
			return Shortened(bytes.Clone(v[:n]), len(v)-n)
		}
	case *List:
		for x := range v.All() {
			if !e.Element(func() any { return Beginning(x, budget) }) {
				break
			}
		}
		return Shortened(e.List(), v.Len()-e.Len())
	case *Set:
		for k := range v.All() {
			if !e.Entry(k, nil) {
				break
			}
		}
		return Shortened(e.Set(), v.Len()-e.Len())
	case *Map:
		for k, x := range v.All() {
			if !e.Entry(k, func() any { return Beginning(x, budget) }) {
				break
			}
		}
		return Shortened(e.Map(), v.Len()-e.Len())
	case *Record:
		vals := make([]any, len(TypeOf(v).Fields))
		for i := range vals {
			vals[i] = Beginning(v.At(i), budget)
		}
		return NewRecord(TypeOf(v), vals...)
	}
	return v
}

// An Excerpt collects the first entries of a collection until a size budget runs out.
//
// An entry that does not fit is truncated, or dropped if fewer than minTruncatedSpace bytes remain for its value. The
// first entry is always truncated rather than dropped.
type Excerpt struct {
	Left       *int // the remaining budget in bytes; see Beginning
	keys, vals []any
}

// Entry adds a map entry to the excerpt, and reports whether it fit. val must return the entry's value, truncated to
// the remaining budget.
//
// To add a set element, call Entry(element, nil).
func (e *Excerpt) Entry(key any, val func() any) bool {
	if *e.Left <= 0 {
		return false
	}
	if key = Beginning(key, e.Left); *e.Left <= 0 && e.Len() > 0 {
		return false
	}
	if val != nil && !e.add(val) {
		return false
	}
	e.keys = append(e.keys, key)
	return true
}

// Element adds a list element to the excerpt, and reports whether it fit. val must return the element, truncated to the
// remaining budget.
func (e *Excerpt) Element(val func() any) bool { return *e.Left > 0 && e.add(val) }

func (e *Excerpt) add(val func() any) bool {
	space := *e.Left
	v := val()
	if *e.Left <= 0 && e.Len() > 0 && space < minTruncatedSpace {
		return false
	}
	e.vals = append(e.vals, v)
	return true
}

// Len returns the number of entries that were added.
func (e *Excerpt) Len() int { return max(len(e.keys), len(e.vals)) }

// List returns the elements as a list.
func (e *Excerpt) List() *List { return NewList(e.vals...) }

// Set returns the keys as a set.
func (e *Excerpt) Set() *Set { return NewSet(e.keys...) }

// Map returns the entries as a map.
func (e *Excerpt) Map() *Map {
	es := make([]Entry, len(e.keys))
	for i := range es {
		es[i] = Entry{K: e.keys[i], V: e.vals[i]}
	}
	return NewMap(es...)
}

// appendShortened appends the text of a truncated value to b, such as [1 2 … 98 more]. Here, part is [1 2] and omitted
// is 98. Formatting stops once b is longer than limit.
func appendShortened(b []byte, part any, omitted, limit int) []byte {
	more := "more"
	if omitted != Uncounted {
		more = strconv.Itoa(omitted) + " more"
	}
	b = appendUpTo(b, part, limit)
	c, isCollection := part.(interface{ Len() int })
	switch {
	case len(b) > limit:
		return b
	case !isCollection && omitted == 1:
		return append(b, "… (1 more byte)"...)
	case !isCollection:
		return append(b, "… ("+more+" bytes)"...)
	}
	bracket := b[len(b)-1]
	if b = b[:len(b)-1]; c.Len() > 0 {
		b = append(b, ' ')
	}
	return append(append(b, "… "+more...), bracket)
}
