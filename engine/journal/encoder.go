package journal

import (
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/engine/diff"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// Encoder writes the entries of a journal for a Decoder, which has to read all of them in order. A large value
// is written once; where it is seen again it is named, and where it has changed, only the change is written.
// So a journal takes room for what happened, not for all that was there each time, and the values that come out
// of the decoder share what they have in common as those did that went in. Its zero value works.
type Encoder struct {
	room Room

	held   [heldValues]held
	next   int            // the one that goes next
	weight int            // of all that is held
	known  map[any]int    // where a value is held
	latest map[string]int // where the latest value of a place is held

	compared int // elements
	appended appended
}

// held is a large value that the decoder has, too.
type held struct {
	v      any
	place  string
	weight int
}

const (
	// heldValues is how many large values are held to be named again. A statement is seldom further than
	// that from the one that had its value before.
	heldValues = 64
	// heldWeight is how much memory they may take: a part of what a learner's program has.
	heldWeight = 32 << 20
	// largeValue is from how many bytes on a value is worth a look whether it was there before.
	largeValue = 1 << 10
	// mostCompared is how many elements are compared in all to find what changed, which takes some seconds. A
	// list that grows to 20,000 elements, one by one, is within it.
	mostCompared = 200_000_000
	// fewSteps is how many steps say better how a value has changed than the value does, however small it is.
	fewSteps = 8
)

// The forms of a value.
const (
	formPlain   byte = iota // the value
	formKnown               // one that is held, by its number
	formChanged             // one that is held, by its number, and a diff; it is held, under the next number
	formFresh               // the value; it is held
	formCut                 // what is left of a value
)

// codecVersion is the first byte of an encoded entry.
const codecVersion = 4

// Encode appends an entry's encoding.
func (c *Encoder) Encode(b []byte, e *Entry) []byte {
	b = append(b, codecVersion)
	b = value.AppendBody(value.AppendBody(b, int64(len(e.Path))), int64(len(e.Vals)))
	for _, v := range e.Path {
		b = c.value(b, v, e, -1, nil)
	}
	b = c.value(b, e.Key, e, -2, nil)
	b = c.value(b, e.Old, e, -3, nil)
	b = c.value(b, e.New, e, -3, e.Old)
	b = c.value(b, e.Text, e, -4, nil)
	for i, v := range e.Vals {
		b = c.value(b, v, e, i, nil)
	}
	b, steps := c.steps(b, e)
	names := make([]any, len(e.Names))
	for i, n := range e.Names {
		names[i] = n
	}
	return value.AppendBody(b, value.NewList(
		e.ID, int64(e.Kind), e.Millis, e.Module, int64(e.Task), int64(e.Thread), e.Event, e.Cause,
		e.Topology, e.Object, e.At, int64(e.Partition), e.Offset, e.Why, int64(e.To),
		e.Removed, e.Cut, int64(e.Container), value.NewList(names...), steps, encodeReplicas(e.Replicas),
	))
}

// steps appends the places of the steps of a path, and returns the rest of what there is to know of them.
func (c *Encoder) steps(b []byte, e *Entry) ([]byte, any) {
	n := 0
	var rest []any
	for _, s := range e.Steps {
		n += len(s.First)
		rest = append(rest, s.Nav, int64(s.Visited), int64(len(s.First)))
	}
	b = value.AppendBody(b, int64(n))
	for _, s := range e.Steps {
		for _, v := range s.First {
			b = c.value(b, v, e, -5, nil)
		}
	}
	return b, value.NewList(rest...)
}

// Note says, when values were cut, that they were; else "".
func (c *Encoder) Note() string { return c.room.Note() }

// value appends a value of an entry. part tells it from the others, and before is what was in its place.
func (c *Encoder) value(b []byte, v any, e *Entry, part int, before any) []byte {
	if w := weigh(v, largeValue); w <= largeValue && c.room.take(w) {
		return value.AppendBody(append(b, formPlain), v)
	}
	id := identity(v)
	if i, ok := c.known[id]; ok && id != nil {
		return append(b, formKnown, byte(i))
	}
	place := placeOf(e, part)
	if i, d, w := c.change(v, place, before); w > 0 && c.room.take(w) {
		b = value.AppendBody(append(b, formChanged, byte(i)), diff.Encode(d))
		return append(b, c.hold(v, id, place, c.held[i].weight+w))
	}
	var fits Entry
	if v = c.room.value(&fits, v); fits.Cut {
		return value.AppendBody(append(b, formCut), v)
	}
	n := len(b)
	b = value.AppendBody(append(b, formFresh), v)
	return append(b, c.hold(v, id, place, len(b)-n))
}

// change finds a value that is held and says how v differs from it: the one that was in its place, or the latest
// of the same place. w is about how many bytes that takes, 0 when it is not worth it.
func (c *Encoder) change(v any, place string, before any) (i int, d diff.Diff, w int) {
	i, ok := c.known[identity(before)]
	if !ok {
		i, ok = c.latest[place]
	}
	if !ok || c.compared > mostCompared {
		return 0, d, 0
	}
	old := c.held[i].v
	if value.KindOf(old) != value.KindOf(v) || value.KindOf(v) == value.KindString {
		return 0, d, 0
	}
	c.compared += size(v)
	from, isList := old.(*value.List)
	to, _ := v.(*value.List)
	if isList {
		d, ok = c.appended.between(from, to)
	}
	if !isList || !ok {
		c.compared += size(old)
		if d, ok = diff.Between(old, v); !ok {
			return i, diff.Join(), 1
		}
	}
	steps := d.Leaves()
	if steps[0].Kind == diff.KindValue || len(steps) > fewSteps+size(v)/4 {
		return 0, d, 0
	}
	for _, s := range steps {
		w += len(s.Path)*elementWeight + weigh(s.Value, c.room.left())
	}
	return i, d, w
}

// hold keeps a value that the decoder keeps, too, and returns its number.
func (c *Encoder) hold(v, id any, place string, weight int) byte {
	if c.known == nil {
		c.known, c.latest = map[any]int{}, map[string]int{}
	}
	i := c.next
	c.next = (c.next + 1) % heldValues
	c.drop(i)
	for j := c.next; c.weight+weight > heldWeight && j != i; j = (j + 1) % heldValues {
		c.drop(j)
	}
	c.held[i] = held{v, place, weight}
	c.weight += weight
	c.latest[place] = i
	if id != nil {
		c.known[id] = i
	}
	return byte(i)
}

func (c *Encoder) drop(i int) {
	h := c.held[i]
	if id := identity(h.v); id != nil && c.known[id] == i {
		delete(c.known, id)
	}
	if c.latest[h.place] == i {
		delete(c.latest, h.place)
	}
	c.weight -= h.weight
	c.held[i] = held{}
}

// identity is what a value is known by, without a look into a collection; nil for nothing.
func identity(v any) any {
	switch v.(type) {
	case *value.List, *value.Set, *value.Map, *value.Record, string:
		return v
	}
	return nil
}

// placeOf names where a value was seen: what a program puts there is mostly like what it put there before.
func placeOf(e *Entry, part int) string {
	place := fmt.Sprint(int(e.Kind), part, e.Task, " ", e.Module, " ", e.Object, " ", e.At)
	if e.Kind == Write {
		place += value.String(value.NewList(e.Path...))
	}
	return place
}

// Decoder reads what an Encoder wrote. Its zero value works.
type Decoder struct {
	held  [heldValues]any
	texts map[string]string
}

// Decode reads one entry and returns the rest.
func (c *Decoder) Decode(b []byte) (e *Entry, rest []byte, err error) {
	if len(b) == 0 || b[0] != codecVersion {
		return nil, nil, fmt.Errorf("journal: unknown entry version")
	}
	r := reader{d: c, b: b[1:]}
	e = &Entry{}
	paths, vals := r.long(), r.long()
	e.Path = r.values(paths)
	e.Key, e.Old, e.New = r.value(), r.value(), r.value()
	e.Text, _ = r.value().(string)
	e.Vals = r.values(vals)
	places := r.values(r.long())
	l, _ := r.body().(*value.List)
	if r.err == nil && l.Len() != 21 {
		r.err = fmt.Errorf("journal: malformed entry")
	}
	if r.err != nil {
		return nil, nil, r.err
	}
	f := fields{d: c, l: l}
	e.ID, e.Kind, e.Millis, e.Module, e.Task = f.long(), Kind(f.long()), f.long(), f.text(), f.int()
	e.Thread, e.Event, e.Cause, e.Topology, e.Object = f.int(), f.long(), f.long(), f.text(), f.text()
	e.At, e.Partition, e.Offset, e.Why, e.To = f.text(), f.int(), f.long(), f.text(), f.int()
	e.Removed, e.Cut, e.Container = f.bool(), f.bool(), Container(f.long())
	names, _ := f.next().(*value.List)
	for n := range names.All() {
		e.Names = append(e.Names, c.intern(n))
	}
	steps, _ := f.next().(*value.List)
	e.Steps = c.steps(steps, places)
	e.Replicas = f.replicas()
	e.Cut = e.Cut || r.cut
	if f.bad {
		return nil, nil, fmt.Errorf("journal: malformed entry")
	}
	return e, r.b, nil
}

// steps puts the steps of a path together again.
func (c *Decoder) steps(l *value.List, places []any) []path.Step {
	if l.Len() == 0 {
		return nil
	}
	out := make([]path.Step, 0, l.Len()/3)
	for i := 0; i+2 < l.Len(); i += 3 {
		visited, _ := l.At(i + 1).(int64)
		first, _ := l.At(i + 2).(int64)
		n := max(0, min(int(first), len(places)))
		out = append(out, path.Step{Nav: c.intern(l.At(i)), Visited: int(visited), First: places[:n:n]})
		places = places[n:]
	}
	return out
}

// intern keeps one copy of a text that many entries have.
func (c *Decoder) intern(v any) string {
	s, _ := v.(string)
	if c.texts == nil {
		c.texts = map[string]string{}
	}
	if t, ok := c.texts[s]; ok {
		return t
	}
	c.texts[s] = s
	return s
}

// reader reads values one by one.
type reader struct {
	d   *Decoder
	b   []byte
	cut bool
	err error
}

func (r *reader) byte() byte {
	if len(r.b) == 0 {
		r.err = fmt.Errorf("journal: truncated entry")
		return 0
	}
	c := r.b[0]
	r.b = r.b[1:]
	return c
}

func (r *reader) body() any {
	if r.err != nil {
		return nil
	}
	var v any
	v, r.b, r.err = value.ReadBody(r.b)
	return v
}

func (r *reader) long() int {
	n, _ := r.body().(int64)
	return int(n)
}

func (r *reader) values(n int) []any {
	var out []any
	for ; n > 0 && r.err == nil; n-- {
		out = append(out, r.value())
	}
	return out
}

func (r *reader) value() any {
	switch form := r.byte(); form {
	case formKnown:
		return r.d.held[r.byte()%heldValues]
	case formChanged:
		base := r.d.held[r.byte()%heldValues]
		d, err := diff.Decode(r.body())
		if r.err == nil {
			r.err = err
		}
		if r.err != nil {
			return nil
		}
		v, err := diff.Apply(base, d)
		r.err = err
		return r.hold(v)
	case formFresh:
		return r.hold(r.body())
	default:
		r.cut = r.cut || form == formCut
		return r.body()
	}
}

func (r *reader) hold(v any) any {
	r.d.held[r.byte()%heldValues] = v
	return v
}

// fields takes the fields of an encoded entry one by one.
type fields struct {
	d   *Decoder
	l   *value.List
	i   int
	bad bool
}

func (f *fields) next() any {
	f.i++
	return f.l.At(f.i - 1)
}

func field[T any](f *fields) T {
	v, ok := f.next().(T)
	f.bad = f.bad || !ok
	return v
}

func (f *fields) long() int64  { return field[int64](f) }
func (f *fields) int() int     { return int(field[int64](f)) }
func (f *fields) text() string { return f.d.intern(field[string](f)) }
func (f *fields) bool() bool   { return field[bool](f) }
