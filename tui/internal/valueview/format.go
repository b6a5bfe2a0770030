package valueview

import (
	"cmp"
	"unicode/utf8"

	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// MaxFormatted is the width to which Format shortens a value. The limit keeps drawing time independent of the size of
// the value.
const MaxFormatted = 8 << 10

// Format returns a value on one line.
func Format(v any) string { return brief.Value(v, MaxFormatted) }

// Printer returns a printer that uses the run's colours and names.
func (k *KeyColors) Printer() brief.Printer { return k.printerFor("") }

// printerFor returns the printer for the value of a variable or field.
//
// A number or boolean often equals a key by coincidence: 3 may be a key in *id, but just a count in *n. Such a value is
// coloured only if its variable or field is known to hold keys.
func (k *KeyColors) printerFor(name string) brief.Printer {
	if k == nil {
		return brief.Printer{}
	}
	return brief.Printer{Names: k.Abbreviate, Style: func(text string, v any, field string, isKey bool) string {
		mayBeKey := isKey || !isAmbiguous(v) || k.keyNames[cmp.Or(field, trimSigil(name))]
		if style, ok := k.Style(v); ok && mayBeKey {
			return style.Render(ansi.Strip(text))
		}
		return text
	}}
}

// Format formats v on one line, and colours the partitioning keys within v.
func (k *KeyColors) Format(v any) string { return k.Compact(v, MaxFormatted) }

// Compact is like Format, but uses at most w cells.
func (k *KeyColors) Compact(v any, w int) string {
	return k.FormatNamed("", v, w)
}

// FormatRecord is like Format for a depot record.
func (k *KeyColors) FormatRecord(v any) string { return k.Printer().Record(v, MaxFormatted) }

// FormatNamed is like Compact for the value of a named variable or field. It also colours numeric and boolean keys,
// provided that the name is known to hold partitioning keys.
func (k *KeyColors) FormatNamed(name string, v any, w int) string {
	if k == Verbatim {
		return formatVerbatim(v) // a Tree cuts its rows
	}
	return k.printerFor(name).Value(v, w)
}

// FormatChange formats the values before and after a change in w cells together.
func (k *KeyColors) FormatChange(old, now any, w int) (was, is string) {
	was, is = k.Printer().Pair(old, now, w)
	if draw.Width(was+is) > w {
		was, is = k.Printer().Pair(old, now, max(w/2, w-min(draw.Width(was), draw.Width(is))))
	}
	return was, is
}

// ElementLine formats one element of a collection in w cells. A long key is shortened to leave room for its value.
func (k *KeyColors) ElementLine(v, key any, w int) string {
	e, _ := elementAt(v, key)
	e.keys = k
	name := e.called()
	if e.bare {
		return name
	}
	if !brief.IsLeaf(e.v) && w-draw.Width(name) < len(": {.}") {
		return draw.Truncate(name, w)
	}
	if brief.IsLeaf(e.v) {
		name = draw.Truncate(name, max(w/2, w-2-draw.Width(e.shown(w))))
	}
	return name + ": " + k.Compact(e.v, w-2-draw.Width(name))
}

// FirstKeys returns the first n keys, field names, indexes or set elements of a collection.
func FirstKeys(v any, n int) (keys []any) {
	for _, e := range brief.First(v, n) {
		keys = append(keys, e.Key)
	}
	return keys
}

// Verbatim formats values as value.String does, for output that scripts may read.
var Verbatim = &KeyColors{}

// formatVerbatim truncates a value after about MaxFormatted bytes, and then ends with "…".
func formatVerbatim(v any) string {
	left := MaxFormatted
	s := draw.Sanitize(value.String(value.Beginning(v, &left)))
	if left > 0 || len(s) <= MaxFormatted {
		return s
	}
	n := MaxFormatted
	for n < len(s) && !utf8.RuneStart(s[n]) {
		n++
	}
	return s[:n] + "…"
}
