package golines

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
)

// A snapshot has at most maxParts scalars and collections, and width cells for each string. The entries of a
// map must be sorted, so one with more than maxEntries is only counted.
const maxParts, width, maxEntries = 20, 60, 16

// snapshot prints the start of a Go value, which may be cyclic or huge, and can change after this call. It marks each
// omission, and calls no method of the program.
func snapshot(v reflect.Value) string {
	if v.Kind() == reflect.Pointer && v.IsNil() {
		return "a nil pointer" // in an interface, it does not equal nil
	}
	p := printer{parts: maxParts}
	return p.print(v)
}

type printer struct{ parts int }

func (p *printer) print(v reflect.Value) string {
	if v.Kind() == reflect.Interface {
		v = v.Elem()
	}
	p.parts--
	if text, ok := libraryText(v); ok {
		return text
	}
	switch kind := v.Kind(); {
	case !v.IsValid() || (kind == reflect.Pointer || kind == reflect.Map || kind == reflect.Slice) && v.IsNil():
		return "nil"
	case kind == reflect.String:
		return quote(v.String())
	case kind == reflect.Bool:
		return strconv.FormatBool(v.Bool())
	case v.CanInt():
		return strconv.FormatInt(v.Int(), 10)
	case v.CanUint():
		return strconv.FormatUint(v.Uint(), 10)
	case v.CanFloat():
		shortest, _ := strconv.ParseFloat(strconv.FormatFloat(v.Float(), 'g', -1, v.Type().Bits()), 64)
		return value.String(shortest)
	case p.parts < 0:
		return "…"
	case kind == reflect.Pointer:
		return p.print(v.Elem())
	case kind == reflect.Slice || kind == reflect.Array:
		return "[" + p.list(v.Len(), " ", func(i int) string { return p.print(v.Index(i)) }) + "]"
	case kind == reflect.Map:
		return "{" + p.entries(v) + "}"
	case kind == reflect.Struct && (v.Type().PkgPath() == "" || v.Type().PkgPath() == "main"):
		field := func(i int) string { return v.Type().Field(i).Name + ": " + p.print(v.Field(i)) }
		if v.Type().Name() != "" { // as a record is shown
			field = func(i int) string { return p.print(v.Field(i)) }
		}
		return v.Type().Name() + "{" + p.list(v.NumField(), ", ", field) + "}"
	}
	return "<" + v.Type().String() + ">"
}

func (p *printer) list(n int, separator string, element func(i int) string) string {
	var texts []string
	for i := range n {
		if p.parts <= 0 {
			texts = append(texts, fmt.Sprintf("… %d more", n-i))
			break
		}
		texts = append(texts, element(i))
	}
	return strings.Join(texts, separator)
}

func (p *printer) entries(m reflect.Value) string {
	if m.Len() > maxEntries {
		return fmt.Sprintf("… %d entries", m.Len())
	}
	type entry struct {
		key   string
		value reflect.Value
	}
	var all []entry
	for k, v := range m.Seq2() {
		keys := printer{parts: p.parts / 2} // the order of iteration must not matter
		all = append(all, entry{keys.print(k), v})
	}
	slices.SortFunc(all, func(a, b entry) int { return strings.Compare(a.key, b.key) })
	return p.list(len(all), ", ", func(i int) string { return all[i].key + ": " + p.print(all[i].value) })
}

func quote(s string) string { return brief.Value(s, width) }

// libraryText prints the values of compiled packages whose methods are known not to call the program.
func libraryText(v reflect.Value) (text string, ok bool) {
	if !v.IsValid() || !v.CanInterface() || v.Type().NumMethod() == 0 {
		return "", false
	}
	switch x := v.Interface().(type) {
	case time.Time, time.Duration, time.Month, time.Weekday, uuid.UUID:
		return fmt.Sprint(x), true
	case *value.List, *value.Set, *value.Map, *value.Record:
		return brief.Value(x, width), true
	case *strings.Builder:
		return quote(x.String()), true
	case error:
		if name := v.Type().String(); name == "*errors.errorString" || name == "*fmt.wrapError" {
			return "error " + quote(x.Error()), true
		}
	}
	return "", false
}
