package review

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
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

// mask hides the values that depend on the clock, on randomness or on generated IDs.
//
// It works by position, such as "the field createdAt of any value of $$orders". A masked leaf still counts, so a retry
// that stores an order under a second generated ID is a difference.
type mask struct {
	// fields are the map keys that name a field. Other keys are data, and all have the same position.
	fields    map[string]bool
	positions map[string]bool
	// inputs are the values that Main sent.
	inputs map[any]bool
	// wallMillis is the machine's time, which Go functions can read.
	wallMillis int64

	// seen collects the values at each position while the mask learns, and keys counts the possible names of fields.
	seen map[string][]string
	keys map[string]bool
}

var fieldName = regexp.MustCompile(`^\pL[\pL_ -]*\d?$`)

// learn masks the positions at which replays differ.
func (m *mask) learn(replays ...*replay) {
	survey := func(p *replay) (map[string][]string, map[string]bool) {
		s := mask{fields: m.fields, seen: map[string][]string{}, keys: map[string]bool{}}
		for _, o := range p.outcomes {
			s.tally(o.state)
			s.tally(o.leaves())
		}
		for _, values := range s.seen {
			slices.Sort(values)
		}
		return s.seen, s.keys
	}
	_, fields := survey(replays[0])
	_, others := survey(replays[1])
	data := map[string]bool{}
	for v := range m.inputs {
		data[strings.ToLower(value.Text(v))] = true
	}
	maps.DeleteFunc(fields, func(k string, _ bool) bool {
		return !m.fields[k] && (!others[k] || data[strings.ToLower(k)] || !fieldName.MatchString(k))
	})
	m.fields, m.positions = fields, map[string]bool{}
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

// isWallTime reports whether v is within an hour of the machine's time, in seconds or milliseconds.
func isWallTime(v any, wallMillis int64) bool {
	n, ok := v.(int64)
	near := func(millis float64) bool { return math.Abs(millis-float64(wallMillis)) < 3_600_000 }
	return ok && wallMillis > 0 && (near(float64(n)) || near(float64(n)*1000))
}

const masked = "?"

// key renders a map key, and returns the position of its value.
func (m *mask) key(position string, k any) (text, inner string) {
	if s, ok := k.(string); ok {
		if m.keys != nil {
			m.keys[s] = true
		}
		if m.fields[s] {
			return s, position + "." + s
		}
	}
	return m.render(position+"#", k), position + ".*"
}

// render prints a value without its masked parts, and with its collections sorted.
func (m *mask) render(position string, v any) string {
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

func (m *mask) scalar(position string, v any) string {
	text := value.String(v)
	if f, ok := v.(float64); ok {
		text = strconv.FormatFloat(f, 'g', 9, 64) // the order of additions changes the last digits
	}
	if m.seen != nil {
		m.seen[position] = append(m.seen[position], text)
	}
	if _, isUUID := v.(uuid.UUID); m.positions[position] || isUUID && !m.inputs[v] || isWallTime(v, m.wallMillis) {
		return masked
	}
	return text
}

// cell identifies leaves that are interchangeable. value is empty for numbers, which are added up, because a module
// may keep partial counts on several tasks.
type cell struct {
	object
	path, value string
}

type total struct {
	leaves []leaf
	n      int64
	f      float64
}

func (m *mask) tally(leaves []leaf) map[cell]total {
	out := make(map[cell]total, len(leaves))
	for _, l := range leaves {
		c, position := cell{object: l.object}, l.module+l.name
		for _, k := range l.path {
			var key string
			key, position = m.key(position, k)
			c.path += "/" + key
		}
		c.value = m.render(position, l.v)
		n, isLong := l.v.(int64)
		f, isDouble := l.v.(float64)
		if (isLong || isDouble) && !l.element && c.value != masked {
			c.value = ""
		} else {
			n, f = 1, 0
		}
		t := out[c]
		out[c] = total{append(t.leaves, l), t.n + n, t.f + f}
	}
	return out
}

// difference is a place at which two replays disagree.
type difference struct {
	cell
	got, want []leaf
}

// compare returns the differences, in a fixed order.
func (m *mask) compare(got, want []leaf) (out []difference) {
	if identical(got, want) {
		return nil
	}
	a, b := m.tally(got), m.tally(want)
	cells := slices.AppendSeq(slices.Collect(maps.Keys(a)), maps.Keys(b))
	cells = filter(cells, func(c cell) bool {
		return a[c].n != b[c].n || math.Abs(a[c].f-b[c].f) > 1e-9*max(1, math.Abs(b[c].f))
	})
	slices.SortFunc(cells, func(x, y cell) int {
		return slices.Compare([]string{x.module, x.name, x.path, x.value}, []string{y.module, y.name, y.path, y.value})
	})
	for _, c := range slices.Compact(cells) {
		if n := len(out); n == 0 || out[n-1].object != c.object || out[n-1].path != c.path {
			out = append(out, difference{cell: cell{object: c.object, path: c.path}})
		}
		d := &out[len(out)-1]
		d.got, d.want = append(d.got, a[c].leaves...), append(d.want, b[c].leaves...)
	}
	return out
}

func (m *mask) equal(a, b []leaf) bool { return len(m.compare(a, b)) == 0 }

func identical(a, b []leaf) bool {
	return slices.EqualFunc(a, b, func(x, y leaf) bool {
		return x.object == y.object && value.Equal(x.v, y.v) && slices.EqualFunc(x.path, y.path, value.Equal)
	})
}

// example returns one of the leaves that differ.
func (d difference) example() leaf {
	if len(d.got) == 0 {
		return d.want[0]
	}
	return d.got[len(d.got)-1]
}

// String returns a clause such as `$$balances["ana"] is 14000 instead of 6000`.
func (d difference) String() string {
	l := d.example()
	switch {
	case l.element && len(d.got) == 0:
		return fmt.Sprintf("%s lacks %s", l.place(), showLeaves(d.want))
	case l.element && len(d.want) == 0:
		return fmt.Sprintf("%s also contains %s", l.place(), showLeaves(d.got))
	case l.element && len(d.got) != len(d.want) && strings.Contains(d.path, masked):
		return fmt.Sprintf("%s has %s under %s like that of %s, instead of %d", l.name, show(l.v),
			plural.Count(len(d.got), "key"), l.place(), len(d.want))
	case l.element:
		return fmt.Sprintf("%s contains %s instead of %s", l.place(), showLeaves(d.got), showLeaves(d.want))
	case len(d.got) != len(d.want) && len(d.want) > 0 && strings.Contains(d.path, masked):
		return fmt.Sprintf("%s has %s like %s = %s instead of %d", l.name, plural.Count(len(d.got), "value"), l.place(),
			show(l.v), len(d.want))
	}
	return fmt.Sprintf("%s is %s instead of %s", l.place(), showLeaves(d.got), showLeaves(d.want))
}

func showLeaves(leaves []leaf) string {
	var texts []string
	counts := map[string]int{}
	for _, l := range leaves {
		if counts[show(l.v)]++; counts[show(l.v)] == 1 {
			texts = append(texts, show(l.v))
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

// objectsOf returns the PStates that differ.
func objectsOf(diffs []difference) (out []object) {
	for _, d := range diffs {
		out = append(out, d.object)
	}
	return slices.Compact(out)
}
