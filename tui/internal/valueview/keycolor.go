package valueview

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"charm.land/lipgloss/v2"
	"github.com/google/uuid"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/idnames"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// KeyColors assigns a colour to each partitioning key of a run. The user can then follow a key from the depot to the
// PStates. Colours are assigned in order of appearance, and are reused when they run out. A nil *KeyColors formats
// values without colour. KeyColors also shows the UUIDs of the run by their names.
type KeyColors struct {
	ids   *idnames.Table
	order map[any]int // numbers the keys in order of appearance; indexed by lookupKey(key)
	// kept holds indexes into draw.KeyPalette for the keys of this run and of earlier ones. Only Inherit sets it.
	kept map[any]int
	// keyNames is the set of variables and fields that have held a partitioning key. Numbers are coloured only there,
	// because a number elsewhere may equal a key by coincidence.
	keyNames     map[string]bool
	hasComposite bool // set if any key is a collection
}

// composite is the string encoding of a collection. Unlike the collection itself, a composite can be a Go map key.
type composite string

// A collection that is used as a partitioning key gets a colour only if its printed form is shorter than
// maxCompositeSize.
const maxCompositeSize = 1 << 10

// lookupKey converts a Rama value to a comparable Go value, for looking up its colour. It returns nil for values that
// never get a colour.
func lookupKey(v any) any {
	switch v := v.(type) {
	case string, int64, float64, bool, uuid.UUID:
		return v
	case []byte, *value.List, *value.Record, *value.Set, *value.Map:
		left := maxCompositeSize
		if value.Beginning(v, &left); left > 0 {
			return composite(value.AppendKey(nil, v))
		}
	}
	return nil
}

// isAmbiguous reports whether v could easily equal a partitioning key by coincidence. For example, 3 may be a user ID
// or just a count.
func isAmbiguous(v any) bool {
	switch v.(type) {
	case int64, float64, bool:
		return true
	}
	return false
}

// NewKeyColors assigns a colour to each partitioning key in a journal. It finds the keys in appends, hops and client
// reads.
func NewKeyColors(entries []*journal.Entry) *KeyColors {
	k := &KeyColors{ids: idnames.New(entries), order: map[any]int{}, keyNames: map[string]bool{}}
	// candidates maps each partitioner to the variables and fields that may hold its key. Their names help to recognize
	// an ambiguous key, such as the number 3.
	candidates := map[string][]string{}
	for _, e := range entries {
		switch e.Kind {
		case journal.Append, journal.Hop:
			if k.add(e.Key); isAmbiguous(e.Key) {
				at := e.Object + e.At
				before, known := candidates[at]
				candidates[at] = namesOf(e, before, known)
			}
		case journal.Select:
			k.add(FirstKey(e.Text))
		}
	}
	for _, names := range candidates {
		for _, n := range names {
			k.keyNames[n] = true
		}
	}
	return k
}

func (k *KeyColors) add(v any) {
	id := lookupKey(v)
	if id == nil {
		return
	}
	if _, ok := k.order[id]; !ok {
		k.order[id] = len(k.order)
	}
	if _, ok := id.(composite); ok {
		k.hasComposite = true
	}
}

// namesOf returns the names of the variables and record fields in e whose value equals e.Key. If restrict is true, it
// considers only the names in candidates.
func namesOf(e *journal.Entry, candidates []string, restrict bool) []string {
	if restrict && len(candidates) == 0 {
		return nil
	}
	matches := map[string]bool{}
	for i, n := range e.Names {
		if i < len(e.Vals) && value.Equal(e.Vals[i], e.Key) {
			matches[trimSigil(n)] = true
		}
	}
	if r, ok := e.New.(*value.Record); ok {
		for i, f := range r.Type().Fields {
			if value.Equal(r.At(i), e.Key) {
				matches[f] = true
			}
		}
	}
	if !restrict {
		return slices.Collect(maps.Keys(matches))
	}
	return lists.Filter(candidates, func(name string) bool { return matches[name] })
}

// trimSigil removes the prefix of a variable name, so that the variable "*user" matches the field "user".
func trimSigil(name string) string { return strings.TrimLeft(name, "*%$") }

// These patterns find the keys in a printed path, such as "alice" in Key("alice"). The first key determines the
// partition.
var (
	firstKeyInPath = regexp.MustCompile(`^Key\(("(?:[^"\\]|\\.)*"|-?\d+)`)
	keyInPath      = regexp.MustCompile(`"(?:[^"\\]|\\.)*"|\bKey\(-?\d+`)
)

// FirstKey returns the string or integer with which a printed path begins, or nil.
func FirstKey(path string) any {
	if m := firstKeyInPath.FindStringSubmatch(path); m != nil {
		key, _ := value.Parse(m[1]) // nil after an error
		return key
	}
	return nil
}

// Style returns the colour assigned to the partitioning key v. It returns false if v is not one of the run's keys.
func (k *KeyColors) Style(v any) (lipgloss.Style, bool) {
	if k == nil || len(k.order) == 0 || !k.hasComposite && !brief.IsLeaf(v) {
		return lipgloss.Style{}, false
	}
	id := lookupKey(v)
	if _, ok := k.order[id]; !ok {
		return lipgloss.Style{}, false
	}
	return draw.KeyPalette[k.color(id)], true
}

// color returns the index into draw.KeyPalette for one of the run's keys, given as a lookupKey.
func (k *KeyColors) color(id any) int {
	if color, ok := k.kept[id]; ok {
		return color
	}
	return k.order[id] % len(draw.KeyPalette)
}

// maxRemembered limits the number of keys for which a colour is remembered although the latest run lacks them.
const maxRemembered = 10_000

// Inherit gives each key the colour that it had in an earlier run, even if the keys now appear in another order. A new
// key gets the colour that the fewest keys of this run have. earlier may be nil.
func (k *KeyColors) Inherit(earlier *KeyColors) {
	if earlier == nil || len(earlier.order)+len(earlier.kept) == 0 {
		return
	}
	kept := map[any]int{}
	if len(earlier.kept) <= len(earlier.order)+maxRemembered {
		maps.Copy(kept, earlier.kept)
	}
	for id := range earlier.order {
		kept[id] = earlier.color(id)
	}
	uses, ids := make([]int, len(draw.KeyPalette)), make([]any, len(k.order))
	for id, n := range k.order {
		ids[n] = id
		if color, ok := kept[id]; ok {
			uses[color]++
		}
	}
	for _, id := range ids {
		if _, ok := kept[id]; !ok {
			color := slices.Index(uses, slices.Min(uses))
			kept[id] = color
			uses[color]++
		}
	}
	k.kept = kept
}

// Abbreviate shortens the run's UUIDs in text.
func (k *KeyColors) Abbreviate(text string) string {
	if k == nil {
		return text
	}
	return k.ids.Apply(text)
}

// Names returns the names of the run's UUIDs.
func (k *KeyColors) Names() *idnames.Table { return k.ids }

// UseNames replaces the generated names of the run's UUIDs.
func (k *KeyColors) UseNames(names *idnames.Table) { k.ids = names }

// WithFullIDs returns the same colours without the abbreviations.
func (k *KeyColors) WithFullIDs() *KeyColors {
	if k == nil {
		return nil
	}
	full := *k
	full.ids = nil
	return &full
}

// FormatKey formats a value that is used as a key: in a map, in a path or by a partitioner.
func (k *KeyColors) FormatKey(v any) string {
	if s, ok := k.Style(v); ok {
		return s.Render(k.Abbreviate(Format(v)))
	}
	return k.Format(v)
}

// FormatPath colours the keys in the text of a PState path, such as "alice" in Key("alice").
func (k *KeyColors) FormatPath(text string) string {
	text = draw.OneLine(text)
	if k == nil || len(k.order) == 0 {
		return k.Abbreviate(text)
	}
	return k.Abbreviate(keyInPath.ReplaceAllStringFunc(text, func(s string) string {
		lead := ""
		if rest, ok := strings.CutPrefix(s, "Key("); ok {
			lead, s = "Key(", rest
		}
		key, _ := value.Parse(s) // nil after an error
		if style, ok := k.Style(key); ok {
			return lead + style.Render(s)
		}
		return lead + s
	}))
}
