package brief

import (
	"cmp"
	"encoding/json"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/google/uuid"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

const (
	// minExcerpt is the width below which a part of a value is not recognizable.
	minExcerpt = 6
	// maxLevels is the number of nested collections that are shown in part. It bounds the time spent on a deep value.
	maxLevels = 8
)

// Unlimited is a width at which nothing is omitted.
const Unlimited = math.MaxInt32 / 2

// A Printer prints values on one line. The zero value prints UUIDs in full, and uses no colours.
type Printer struct {
	// Names replaces a printed UUID with its name. It may be nil.
	Names func(text string) string
	// Style colours the text of a value or of one of its parts. field names the field that holds v, if any, and isKey
	// is set for the key of a map or the element of a set. Style may be nil.
	Style func(text string, v any, field string, isKey bool) string

	// The other fields describe the part that is being printed.
	field   string
	isKey   bool
	level   int
	inGo    bool // collections are Go literals, as they are within a record
	escaped bool // see excerpt
}

// Value is Printer.Value without names.
func Value(v any, w int) string { return Printer{}.Value(v, w) }

// Record is like Value for a depot record. If the result is whole, the prompt accepts it after "append". A record that
// is a collection is therefore written in JSON or Go: {"a": 1}, but L{"a", 1}.
func (p Printer) Record(v any, w int) string {
	const maxChecked = 1 << 10 // a longer record is written in Go, which is always correct
	text, _ := Printer{}.Whole(v, maxChecked)
	p.inGo = value.KindOf(v) != value.KindMap || !json.Valid([]byte(text))
	return p.Value(v, w)
}

// Value prints v in w cells, or in one if w is smaller. It omits whole elements where it can, and never cuts a number.
func (p Printer) Value(v any, w int) string {
	if text, ok := p.Whole(v, w); ok {
		return text
	}
	part, _, isShortened := value.AsShortened(v)
	if isShortened {
		v = part
	}
	if !IsLeaf(v) {
		return p.someElements(v, w, isShortened)
	}
	if isShortened {
		return strings.TrimSuffix(p.Value(v, w-1), ellipsis) + ellipsis
	}
	switch x := v.(type) {
	case nil, bool, int64, float64:
		return ellipsis
	case uuid.UUID:
		if p.level > 0 && p.leaf(v, w) != x.String() { // a part of a name could be taken for another name
			return ellipsis
		}
	case string:
		return p.styled(p.quoted().from(p.namedReference(x), 0, w), v)
	}
	return p.styled(Text(p.leaf(v, w), w), v)
}

// Whole prints all of v, or returns false if that takes more than w cells.
func (p Printer) Whole(v any, w int) (text string, ok bool) {
	l := line{room: w}
	if !p.write(&l, v) {
		return "", false
	}
	return string(l.text), true
}

// A line is a text with the number of cells that remain after it.
type line struct {
	text []byte
	room int
}

// add appends s, and reports whether the line still fits.
func (l *line) add(s string) bool {
	l.text, l.room = append(l.text, s...), l.room-Cells(s)
	return l.room >= 0
}

// write appends all of v. It returns false as soon as the line is too long.
func (p Printer) write(l *line, v any) bool {
	part, omitted, isShortened := value.AsShortened(v)
	if isShortened && !IsLeaf(part) {
		v = part
	}
	if IsLeaf(v) {
		return l.room > 0 && l.add(p.styled(p.leaf(v, l.room), v))
	}
	open, separator, end := p.brackets(v)
	start, next := len(l.text), ""
	l.add(open)
	for e := range Elements(v) {
		if !l.add(next) || !p.writeElement(l, v, e) {
			return false
		}
		next = separator
	}
	if omitted > 0 {
		l.add(next + "… " + strconv.Itoa(omitted) + " more")
	} else if isShortened {
		l.add(next + "… more")
	}
	l.add(end)
	if p.Style != nil && p.level < maxLevels {
		l.text = append(l.text[:start], p.styled(string(l.text[start:]), v)...)
	}
	return l.room >= 0
}

func (p Printer) writeElement(l *line, in any, e Element) bool {
	if value.KindOf(in) == value.KindMap && !(p.forKey().write(l, e.Key) && l.add(": ")) {
		return false
	}
	// The learner has not declared a record of the library, such as PartitionInfo, and so does not know its fields.
	if r, ok := in.(*value.Record); ok && strings.HasPrefix(value.TypeOf(r).Name, "rama.") {
		l.add(value.Escape(value.Text(e.Key)) + ": ")
	}
	return p.forElement(in, e).write(l, e.Value)
}

// namedReference names the IDs in the string by which a journal records a reference to a subindexed structure. Other
// strings stay as they are.
func (p Printer) namedReference(s string) string {
	if p.Names != nil && !p.inGo && strings.HasPrefix(s, "<subindexed ") {
		return p.Names(s)
	}
	return s
}

// leaf prints a value without elements. A result that is wider than w cells may be incomplete.
func (p Printer) leaf(v any, w int) string {
	w = max(w, 0)
	switch v := v.(type) {
	case string:
		return p.quoted().from(p.namedReference(v), 0, w+2*len(`\U0010ffff`))
	case []byte:
		v = v[:min(len(v), w)]
		if p.inGo {
			return "[]byte(" + strconv.QuoteToASCII(string(v)) + ")"
		}
		return value.String(v)
	case uuid.UUID:
		if p.Names != nil {
			return value.Escape(p.Names(v.String()))
		}
	}
	if part, omitted, ok := value.AsShortened(v); ok {
		return p.leaf(part, w) + strings.TrimPrefix(value.String(value.Shortened("", omitted)), `""`)
	}
	return value.Escape(value.String(v))
}

// someElements prints a collection that does not fit in w cells. hasMore is set if v itself lacks some elements.
func (p Printer) someElements(v any, w int, hasMore bool) string {
	open, separator, end := p.brackets(v)
	room := w - Cells(open+end)
	if room < 1 && p.level == 0 {
		return Text(open+ellipsis, min(w, Cells(open)))
	} else if room < 1 || p.level >= maxLevels {
		return ellipsis
	}
	elements := mostTelling(v, w)
	var parts []string
	for i, e := range elements {
		reserved := 0
		if hasMore || i < Len(v)-1 {
			reserved = Cells(separator + ellipsis)
		}
		whole := line{room: room - reserved}
		fits := p.writeElement(&whole, v, e)
		text := string(whole.text)
		if !fits && value.KindOf(v) == value.KindRecord {
			// A long field leaves room for the later ones, if they are short.
			reserved = max(reserved, p.widthOf(v, elements[i+1:], room*2/3))
		}
		if !fits {
			text = p.partOfElement(v, e, room-reserved)
		}
		if text == "" {
			break
		}
		parts, room = append(parts, text), room-Cells(text+separator)
	}
	if hasMore || len(parts) < Len(v) {
		parts = append(parts, ellipsis)
	}
	return open + strings.Join(parts, separator) + end
}

// mostTelling returns the first n elements of v. The strings of a small map come first, because they usually identify
// it: {"name": "Bob", …}. Elements without labels keep their order.
func mostTelling(v any, n int) []Element {
	const smallMap = 16
	elements := First(v, n)
	rank := func(e Element) int {
		if value.KindOf(e.Value) != value.KindString {
			return 2
		} else if e.Key != "name" {
			return 1
		}
		return 0
	}
	if value.KindOf(v) == value.KindMap && Len(v) <= smallMap {
		slices.SortStableFunc(elements, func(a, b Element) int { return cmp.Compare(rank(a), rank(b)) })
	}
	return elements
}

// widthOf returns the width of some fields of a record, or 0 if it exceeds w.
func (p Printer) widthOf(record any, fields []Element, w int) int {
	l := line{room: w}
	for _, e := range fields {
		if !l.add(", ") || !p.writeElement(&l, record, e) {
			return 0
		}
	}
	return w - l.room
}

// partOfElement prints the beginning of an element in w cells, or returns "" if it would not be recognizable.
func (p Printer) partOfElement(in any, e Element, w int) string {
	label := ""
	if value.KindOf(in) == value.KindMap {
		label = p.forKey().Value(e.Key, max(w*2/3, leafWidth)) + ": "
	}
	w -= Cells(label)
	if w < minExcerpt {
		return ""
	}
	if text := p.forElement(in, e).Value(e.Value, w); text != ellipsis {
		return label + text
	}
	return ""
}

func (p Printer) brackets(v any) (open, separator, end string) {
	switch kind := value.KindOf(v); {
	case kind == value.KindRecord && p.inGo && v.(*value.Record).TypeName() == "struct": // the type has no name
		return "{", ", ", "}"
	case kind == value.KindRecord:
		return value.Escape(v.(*value.Record).TypeName()) + "{", ", ", "}"
	case p.inGo:
		return goTypes[kind] + "{", ", ", "}"
	case kind == value.KindList:
		return "[", " ", "]"
	case kind == value.KindSet:
		return "#{", " ", "}"
	}
	return "{", ", ", "}"
}

var goTypes = map[value.Kind]string{value.KindList: "L", value.KindSet: "Set", value.KindMap: "M"}

// forElement returns the printer for the value of an element.
func (p Printer) forElement(in any, e Element) Printer {
	p.level++
	p.isKey = value.KindOf(in) == value.KindSet
	if value.KindOf(in) == value.KindRecord {
		p.field, p.inGo = e.Key.(string), true
	}
	return p
}

// forKey returns the printer for the key of a map.
func (p Printer) forKey() Printer {
	p.level++
	p.isKey = true
	return p
}

func (p Printer) quoted() excerpt { return excerpt{quote: `"`, escaped: p.escaped} }

func (p Printer) styled(text string, v any) string {
	if p.Style == nil {
		return text
	}
	return p.Style(text, v, p.field, p.isKey)
}
