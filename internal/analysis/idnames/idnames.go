// Package idnames gives UUIDs short names. A name is a Go identifier, so that it can be typed at the prompt.
package idnames

import (
	"go/token"
	"go/types"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/google/uuid"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/engine/valuejson"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
)

const (
	uuidLength = 36
	// maxSearched limits the parts of one value that are searched for UUIDs. A UUID that is not found gets no name.
	maxSearched = 64
)

// Table holds at most one name for each UUID, and one UUID for each name. A nil *Table has no names.
type Table struct {
	names map[string]string // indexed by the printed UUID
	// ids also has earlier names. It maps a released name to uuid.Nil.
	ids map[string]uuid.UUID
	// given holds the names that are not generated.
	given map[string]bool
	// used has the UUIDs that have been added since the last call of Limit. It is nil before the first.
	used map[uuid.UUID]bool
	// hasForgotten is set once Limit has dropped names.
	hasForgotten bool
}

// New returns a table with generated names for the UUIDs in journals.
func New(journals ...[]*journal.Entry) *Table {
	t := &Table{names: map[string]string{}, ids: map[string]uuid.UUID{}, given: map[string]bool{}}
	for _, entries := range journals {
		t.AddEntries(entries)
	}
	return t
}

// AddEntries generates names for the new UUIDs in entries.
func (t *Table) AddEntries(entries []*journal.Entry) {
	for _, e := range entries {
		t.Add(e.New)
		t.Add(e.Path...)
		t.Add(e.Vals...)
	}
}

// Add generates names for the new UUIDs in values. The earlier names do not change.
func (t *Table) Add(values ...any) {
	for _, v := range values {
		t.search(v, maxSearched)
	}
}

// search generates names for the UUIDs in v, and returns what remains of the budget.
func (t *Table) search(v any, budget int) int {
	budget--
	if id, ok := v.(uuid.UUID); ok {
		t.generate(id)
	}
	for child := range value.Children(v) {
		if budget <= 0 {
			break
		}
		budget = t.search(child, budget)
	}
	return budget
}

// generate names a new UUID after its digits, as in id7115. The nil UUID gets no name. It prefers the last ones,
// because version 7 UUIDs start with a timestamp that a whole run may share.
func (t *Table) generate(id uuid.UUID) {
	if t.used != nil {
		t.used[id] = true
	}
	text := id.String()
	if t.names[text] != "" || id == uuid.Nil {
		return
	}
	digits := strings.ReplaceAll(text, "-", "")
	parts := []string{digits[28:], digits[26:], digits[24:], digits[:8], digits[20:], digits}
	if t.hasForgotten { // a shorter name may have stood for another UUID
		parts = parts[4:]
	}
	for _, part := range parts {
		if other, taken := t.ids["id"+part]; !taken || other == id {
			t.names[text], t.ids["id"+part] = "id"+part, id
			return
		}
	}
}

// Show returns the name of a printed UUID, which it generates if necessary.
func (t *Table) Show(text string) string {
	if id, err := uuid.Parse(text); err == nil {
		t.generate(id)
	}
	return t.Apply(text)
}

// Limit bounds a table of generated names. If it has more than n, it keeps only those of the UUIDs that have been added
// or shown since the previous call.
func (t *Table) Limit(n int) {
	if len(t.names) > n {
		maps.DeleteFunc(t.ids, func(_ string, id uuid.UUID) bool { return !t.used[id] })
		maps.DeleteFunc(t.names, func(_, name string) bool { return t.ids[name] == uuid.Nil })
		t.hasForgotten = true
	}
	t.used = map[uuid.UUID]bool{}
}

// Set names a UUID. Lookup still accepts its previous name. A UUID that had the new name gets a generated one.
func (t *Table) Set(id uuid.UUID, name string) {
	if t.ids[name] != id {
		t.Release(name)
	}
	t.names[id.String()], t.ids[name], t.given[name] = name, id, true
}

// Suggest is like Set, but only replaces a generated name.
func (t *Table) Suggest(id uuid.UUID, name string) {
	if !t.given[t.names[id.String()]] {
		t.Set(id, name)
	}
}

// Release keeps a name from being generated. A UUID that has the name gets another one.
func (t *Table) Release(name string) {
	id := t.ids[name]
	t.ids[name] = uuid.Nil
	if t.names[id.String()] == name {
		delete(t.names, id.String())
		t.generate(id)
	}
}

// Clone returns an independent copy.
func (t *Table) Clone() *Table {
	if t == nil {
		return nil
	}
	return &Table{names: maps.Clone(t.names), ids: maps.Clone(t.ids), given: maps.Clone(t.given)}
}

// Names returns the current names in ascending order.
func (t *Table) Names() []string { return slices.Sorted(maps.Values(t.names)) }

// Lookup returns the UUID with a name.
func (t *Table) Lookup(name string) (id uuid.UUID, ok bool) {
	if t != nil {
		id = t.ids[name]
	}
	return id, id != uuid.Nil
}

// wordOrString includes the prefixes of fields, depots and PStates, so that their names are not looked up.
var wordOrString = regexp.MustCompile(`"(?:\\.|[^"\\])*"?|` + "`[^`]*`?" + `|[.*$]?[\pL\d_]+`)

// Replace replaces the names in typed text, except within strings.
func (t *Table) Replace(text string, replacement func(name string, id uuid.UUID) string) string {
	return wordOrString.ReplaceAllStringFunc(text, func(word string) string {
		if id, ok := t.Lookup(word); ok {
			return replacement(word, id)
		}
		return word
	})
}

// Expand replaces the names in typed text with printed UUIDs.
func (t *Table) Expand(text string) string {
	return t.Replace(text, func(_ string, id uuid.UUID) string { return id.String() })
}

// ParseKey reads a typed key: a value as the screen shows it, the output of value.Exact, or JSON. The examples supply
// the types of records, as in brief.Parse.
func (t *Table) ParseKey(text string, examples ...any) (any, error) {
	if strings.HasPrefix(text, value.ExactPrefix) {
		return value.ParseExact(text)
	}
	if key, err := brief.Parse(t.Expand(text), examples); err == nil {
		return key, nil
	}
	return valuejson.Parse([]byte(text), valuejson.Plain)
}

// Apply replaces the UUIDs in printed values with their names. It leaves quoted strings as they are.
func (t *Table) Apply(text string) string {
	if t == nil || len(t.names) == 0 {
		return text
	}
	var b strings.Builder
	copied, quoted := 0, false
	for i := 0; i+uuidLength <= len(text); i++ {
		switch {
		case text[i] == '"':
			quoted = !quoted
		case quoted && text[i] == '\\':
			i++
		case !quoted && text[i+8] == '-' && t.names[text[i:i+uuidLength]] != "":
			b.WriteString(text[copied:i] + t.names[text[i:i+uuidLength]])
			copied = i + uuidLength
			i = copied - 1
		}
	}
	return b.String() + text[copied:]
}

// Identifier converts a description to a name: "more milk" becomes moreMilk, and "new" becomes newID.
func Identifier(text string) string {
	separates := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) && r != '_' }
	name := ""
	for _, word := range strings.FieldsFunc(strings.ReplaceAll(text, "'", ""), separates) {
		letters := []rune(word)
		if name != "" {
			letters[0] = unicode.ToUpper(letters[0])
		}
		name += string(letters)
	}
	switch {
	case token.IsKeyword(name) || types.Universe.Lookup(name) != nil:
		return name + "ID"
	case !token.IsIdentifier(name) || name == "_":
		return "id" + name
	}
	return name
}

// Unique is like Identifier, but numbers a name that is taken: the second cart is cart_2.
func Unique(text string, taken func(name string) bool) string {
	name := Identifier(text)
	for n := 2; taken(name); n++ {
		name = Identifier(text) + "_" + strconv.Itoa(n)
	}
	return name
}
