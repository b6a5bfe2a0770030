package replay

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/google/uuid"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/fields"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

// Mask hides the values that depend on the clock, on randomness or on generated IDs.
//
// It works by position, such as "the field createdAt of any value of $$orders". A masked leaf still counts, so a retry
// that stores an order under a second generated ID is a difference.
type Mask struct {
	// Fields are the map keys that name a field. Other keys are data, and all have the same position.
	Fields    map[string]bool
	positions map[string]bool
	// Inputs are the values that Main sent.
	Inputs map[any]bool
	// WallMillis is the machine's time, which Go functions can read.
	WallMillis int64

	// seen collects the values at each position while the mask learns, and keys counts the possible names of fields.
	seen map[string][]string
	keys map[string]bool
}

var fieldName = regexp.MustCompile(`^\pL[\pL_ -]*\d?$`)

// Learn masks the positions at which replays differ.
func (m *Mask) Learn(replays ...*Replay) {
	survey := func(p *Replay) (map[string][]string, map[string]bool) {
		s := Mask{Fields: m.Fields, seen: map[string][]string{}, keys: map[string]bool{}}
		for _, o := range p.Outcomes {
			s.tally(o.State)
			s.tally(o.Leaves())
		}
		for _, values := range s.seen {
			slices.Sort(values)
		}
		return s.seen, s.keys
	}
	_, fields := survey(replays[0])
	_, others := survey(replays[1])
	data := map[string]bool{}
	for v := range m.Inputs {
		data[strings.ToLower(value.Text(v))] = true
	}
	maps.DeleteFunc(fields, func(k string, _ bool) bool {
		return !m.Fields[k] && (!others[k] || data[strings.ToLower(k)] || !fieldName.MatchString(k))
	})
	m.Fields, m.positions = fields, map[string]bool{}
	first, _ := survey(replays[0])
	for _, p := range replays[1:] {
		seen, _ := survey(p)
		for position, values := range seen {
			if !slices.Equal(values, first[position]) {
				m.positions[position] = true
			}
		}
	}
}

// IsWallTime reports whether v is within an hour of the machine's time, in seconds or milliseconds.
func IsWallTime(v any, wallMillis int64) bool {
	n, ok := v.(int64)
	near := func(millis float64) bool { return math.Abs(millis-float64(wallMillis)) < 3_600_000 }
	return ok && wallMillis > 0 && (near(float64(n)) || near(float64(n)*1000))
}

// Masked replaces a masked value in the path of a Cell.
const Masked = "?"

// key renders a map key, and returns the position of its value.
func (m *Mask) key(position string, k any) (text, inner string) {
	if s, ok := k.(string); ok {
		if m.keys != nil {
			m.keys[s] = true
		}
		if m.Fields[s] {
			return s, position + "." + s
		}
	}
	return m.render(position+"#", k), position + ".*"
}

// render prints a value without its masked parts, and with its collections sorted.
func (m *Mask) render(position string, v any) string {
	var parts []string
	switch v := v.(type) {
	case *value.Record:
		return v.TypeName() + m.render(position, v.Map())
	case *value.Map:
		for k, x := range v.All() {
			key, inner := m.key(position, k)
			parts = append(parts, key+":"+m.render(inner, x))
		}
	case *value.Set:
		for x := range v.All() {
			parts = append(parts, m.render(position+"[]", x))
		}
	case *value.List:
		for x := range v.All() { // the first elements may be the fields of a tuple
			parts = append(parts, m.render(position+"["+strconv.Itoa(min(len(parts), 3)), x))
		}
	default:
		return m.scalar(position+" "+value.KindOf(v).String(), v)
	}
	slices.Sort(parts)
	return "(" + strings.Join(parts, ",") + ")"
}

func (m *Mask) scalar(position string, v any) string {
	text := value.String(v)
	if f, ok := v.(float64); ok {
		text = strconv.FormatFloat(f, 'g', 9, 64) // the order of additions changes the last digits
	}
	if m.seen != nil {
		m.seen[position] = append(m.seen[position], text)
	}
	if _, isUUID := v.(uuid.UUID); m.positions[position] || isUUID && !m.Inputs[v] || IsWallTime(v, m.WallMillis) {
		return Masked
	}
	return text
}

// Cell identifies leaves that are interchangeable. value is empty for numbers, which are added up, because a module
// may keep partial counts on several tasks.
type Cell struct {
	Object
	Path, value string
}

type total struct {
	leaves []Leaf
	n      int64
	f      float64
}

func (m *Mask) tally(leaves []Leaf) map[Cell]total {
	out := make(map[Cell]total, len(leaves))
	for _, l := range leaves {
		c, position := Cell{Object: l.Object}, l.Module+l.Name
		for _, k := range l.Path {
			var key string
			key, position = m.key(position, k)
			c.Path += "/" + key
		}
		c.value = m.render(position, l.V)
		n, isLong := l.V.(int64)
		f, isDouble := l.V.(float64)
		if (isLong || isDouble) && !l.Element && c.value != Masked {
			c.value = ""
		} else {
			n, f = 1, 0
		}
		t := out[c]
		out[c] = total{append(t.leaves, l), t.n + n, t.f + f}
	}
	return out
}

// Difference is a place at which two replays disagree.
type Difference struct {
	Cell
	Got, Want []Leaf
}

// Compare returns the differences, in a fixed order.
func (m *Mask) Compare(got, want []Leaf) (out []Difference) {
	if identical(got, want) {
		return nil
	}
	a, b := m.tally(got), m.tally(want)
	cells := slices.AppendSeq(slices.Collect(maps.Keys(a)), maps.Keys(b))
	cells = lists.Filter(cells, func(c Cell) bool {
		return a[c].n != b[c].n || math.Abs(a[c].f-b[c].f) > 1e-9*max(1, math.Abs(b[c].f))
	})
	slices.SortFunc(cells, func(x, y Cell) int {
		return slices.Compare([]string{x.Module, x.Name, x.Path, x.value}, []string{y.Module, y.Name, y.Path, y.value})
	})
	for _, c := range slices.Compact(cells) {
		if n := len(out); n == 0 || out[n-1].Object != c.Object || out[n-1].Path != c.Path {
			out = append(out, Difference{Cell: Cell{Object: c.Object, Path: c.Path}})
		}
		d := &out[len(out)-1]
		d.Got, d.Want = append(d.Got, a[c].leaves...), append(d.Want, b[c].leaves...)
	}
	return out
}

// Equal reports whether two states differ only in masked values.
func (m *Mask) Equal(a, b []Leaf) bool { return len(m.Compare(a, b)) == 0 }

func identical(a, b []Leaf) bool {
	return slices.EqualFunc(a, b, func(x, y Leaf) bool {
		return x.Object == y.Object && value.Equal(x.V, y.V) && slices.EqualFunc(x.Path, y.Path, value.Equal)
	})
}

// Example returns one of the leaves that differ.
func (d Difference) Example() Leaf {
	if len(d.Got) == 0 {
		return d.Want[0]
	}
	return d.Got[len(d.Got)-1]
}

// String returns a clause such as `$$balances["ana"] is 14000 instead of 6000`.
func (d Difference) String() string {
	l := d.Example()
	got, want := ShowLeaves(d.Got), ShowLeaves(d.Want)
	if len(d.Got) == len(d.Want) && (len(d.Got) == 1 || got == want) {
		for i := range d.Got {
			if !value.Equal(d.Got[i].V, d.Want[i].V) {
				got, want = brief.Pair(d.Got[i].V, d.Want[i].V, fields.ShownWidth)
				break
			}
		}
	}
	switch {
	case l.Element && len(d.Got) == 0:
		return fmt.Sprintf("%s lacks %s", l.Place(), want)
	case l.Element && len(d.Want) == 0:
		return fmt.Sprintf("%s also contains %s", l.Place(), got)
	case l.Element && len(d.Got) != len(d.Want) && strings.Contains(d.Path, Masked):
		return fmt.Sprintf("%s has %s under %s like that of %s, instead of %d", l.Name, fields.Show(l.V),
			plural.Count(len(d.Got), "key"), l.Place(), len(d.Want))
	case l.Element:
		return fmt.Sprintf("%s contains %s instead of %s", l.Place(), got, want)
	case len(d.Got) != len(d.Want) && len(d.Want) > 0 && strings.Contains(d.Path, Masked):
		return fmt.Sprintf("%s has %s like %s = %s instead of %d", l.Name, plural.Count(len(d.Got), "value"), l.Place(),
			fields.Show(l.V), len(d.Want))
	}
	return fmt.Sprintf("%s is %s instead of %s", l.Place(), got, want)
}

// ShowLeaves lists the first few values of some leaves.
func ShowLeaves(leaves []Leaf) string {
	var texts []string
	counts := map[string]int{}
	for _, l := range leaves {
		text := fields.Show(l.V)
		counts[text]++
		if counts[text] == 1 {
			texts = append(texts, text)
		}
	}
	for i, text := range texts {
		if counts[text] > 1 {
			texts[i] += fmt.Sprintf(" (%d times)", counts[text])
		}
	}
	if len(texts) > 3 {
		texts = append(texts[:2], fmt.Sprint(len(texts)-2, " more"))
	}
	return cmp.Or(strings.Join(texts, " and "), "absent")
}

// ObjectsOf returns the PStates that differ.
func ObjectsOf(diffs []Difference) (out []Object) {
	for _, d := range diffs {
		out = append(out, d.Object)
	}
	return slices.Compact(out)
}
