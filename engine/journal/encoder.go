package journal

import (
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/engine/diff"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// Encoder serializes journal entries. A Decoder must read every entry, in the order of encoding. The zero value is
// ready to use.
//
// A large value is written only once. Later entries refer to that value or store a diff against it. The journal's size
// therefore depends on the size of the changes, not on the size of the data. Decoded values share memory in the same
// way as the originals.
type Encoder struct {
	budget Room

	cache       [cacheSlots]cachedValue
	next        int         // the next cache slot to evict
	cachedBytes int         // total size of the cached values
	slotByID    map[any]int // maps identity(v) to the cache slot of v
	// slotByLocation maps a locationKey to the cache slot of that location's latest value. The next value can then be
	// encoded as a diff.
	slotByLocation map[string]int

	// The compared field counts the elements examined to compute diffs. Once it exceeds maxCompared, the encoder stops
	// computing diffs.
	compared int
	appended appendDetector
}

// cachedValue is a large value that both the encoder and the decoder remember. Later journal entries can refer to the
// value instead of repeating it.
type cachedValue struct {
	v        any
	location string
	weight   int
}

const (
	// cacheSlots is the number of values that the cache holds. It is large enough that a value is rarely evicted before
	// its next use.
	cacheSlots = 64
	// cacheBytes limits the total size of the cached values. It is well below the memory available to a learner's
	// program.
	cacheBytes = 32 << 20
	// largeValue is the size in bytes above which a value is cached.
	largeValue = 1 << 10
	// maxCompared keeps an Encoder from spending more than a few seconds on diffs, by limiting the total number of
	// elements that it compares. The limit is high enough for a list that grows to 20,000 elements, one at a time.
	maxCompared = 200_000_000
	// smallDiffSteps is the maximum number of changes, such as inserted elements, in a diff that counts as small.
	smallDiffSteps = 8
)

// Each encoded value starts with one of these tags. The comment beside each tag says what follows it.
const (
	formPlain     byte = iota // the full value
	formCached                // the cache slot that already holds the value
	formDiff                  // a cache slot and a diff against that slot's value; the result is also cached
	formFresh                 // the full value, which is then cached
	formTruncated             // a truncated value
)

// codecVersion is the version of the encoding. It is written as the first byte of each entry.
const codecVersion = 4

// Encode appends an entry's encoding.
func (c *Encoder) Encode(b []byte, e *Entry) []byte {
	b = append(b, codecVersion)
	b = value.AppendBody(value.AppendBody(b, int64(len(e.Path))), int64(len(e.Vals)))
	for _, v := range e.Path {
		b = c.appendValue(b, v, e, -1, nil)
	}
	b = c.appendValue(b, e.Key, e, -2, nil)
	b = c.appendValue(b, e.Old, e, -3, nil)
	b = c.appendValue(b, e.New, e, -3, e.Old)
	b = c.appendValue(b, e.Text, e, -4, nil)
	for i, v := range e.Vals {
		b = c.appendValue(b, v, e, i, nil)
	}
	b, steps := c.appendSteps(b, e)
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

// appendSteps appends the sample values in e.Steps to b. It returns the steps' other fields as a List, which the caller
// must encode.
func (c *Encoder) appendSteps(b []byte, e *Entry) ([]byte, any) {
	n := 0
	var rest []any
	for _, s := range e.Steps {
		n += len(s.First)
		rest = append(rest, s.Nav, int64(s.Visited), int64(len(s.First)))
	}
	b = value.AppendBody(b, int64(n))
	for _, s := range e.Steps {
		for _, v := range s.First {
			b = c.appendValue(b, v, e, -5, nil)
		}
	}
	return b, value.NewList(rest...)
}

// Note returns a notice if any values were truncated, and otherwise "".
func (c *Encoder) Note() string { return c.budget.Note() }

// appendValue appends the encoding of v to b. fieldID identifies the field of e that holds v. If v replaces another
// value, pass that value as old, so that a large v can be encoded as a diff.
func (c *Encoder) appendValue(b []byte, v any, e *Entry, fieldID int, old any) []byte {
	if w := estimateSize(v, largeValue); w <= largeValue && c.budget.take(w) {
		return value.AppendBody(append(b, formPlain), v)
	}
	id := identity(v)
	if i, ok := c.slotByID[id]; ok && id != nil {
		return append(b, formCached, byte(i))
	}
	location := locationKey(e, fieldID)
	if i, d, w := c.diffFromCache(v, location, old); w > 0 && c.budget.take(w) {
		b = value.AppendBody(append(b, formDiff, byte(i)), diff.Encode(d))
		return append(b, c.addToCache(v, id, location, c.cache[i].weight+w))
	}
	var fits Entry
	if v = c.budget.fitValue(&fits, v); fits.Cut {
		return value.AppendBody(append(b, formTruncated), v)
	}
	n := len(b)
	b = value.AppendBody(append(b, formFresh), v)
	return append(b, c.addToCache(v, id, location, len(b)-n))
}

// diffFromCache tries to express v as a diff against a cached value, the base. The preferred base is previous, the
// value that v replaces. The fallback is the latest value cached for the same location.
//
// It returns the base's cache slot, the diff, and the diff's approximate size in bytes. diffSize is 0 if a diff is not
// worthwhile.
func (c *Encoder) diffFromCache(v any, location string, previous any) (slot int, d diff.Diff, diffSize int) {
	slot, ok := c.slotByID[identity(previous)]
	if !ok {
		slot, ok = c.slotByLocation[location]
	}
	if !ok || c.compared > maxCompared {
		return 0, d, 0
	}
	old := c.cache[slot].v
	if value.KindOf(old) != value.KindOf(v) || value.KindOf(v) == value.KindString {
		return 0, d, 0
	}
	c.compared += size(v)
	from, isList := old.(*value.List)
	to, _ := v.(*value.List)
	if isList {
		d, ok = c.appended.detect(from, to)
	}
	if !isList || !ok {
		c.compared += size(old)
		if d, ok = diff.Between(old, v); !ok {
			return slot, diff.Join(), 1
		}
	}
	steps := d.Leaves()
	if steps[0].Kind == diff.KindValue || len(steps) > smallDiffSteps+size(v)/4 {
		return 0, d, 0
	}
	for _, s := range steps {
		diffSize += len(s.Path)*elementWeight + estimateSize(s.Value, c.budget.remaining())
	}
	return slot, d, diffSize
}

// addToCache caches a value and returns its slot. The decoder uses the same slot.
func (c *Encoder) addToCache(v, id any, location string, weight int) byte {
	if c.slotByID == nil {
		c.slotByID, c.slotByLocation = map[any]int{}, map[string]int{}
	}
	i := c.next
	c.next = (c.next + 1) % cacheSlots
	c.evict(i)
	for j := c.next; c.cachedBytes+weight > cacheBytes && j != i; j = (j + 1) % cacheSlots {
		c.evict(j)
	}
	c.cache[i] = cachedValue{v, location, weight}
	c.cachedBytes += weight
	c.slotByLocation[location] = i
	if id != nil {
		c.slotByID[id] = i
	}
	return byte(i)
}

func (c *Encoder) evict(i int) {
	h := c.cache[i]
	if id := identity(h.v); id != nil && c.slotByID[id] == i {
		delete(c.slotByID, id)
	}
	if c.slotByLocation[h.location] == i {
		delete(c.slotByLocation, h.location)
	}
	c.cachedBytes -= h.weight
	c.cache[i] = cachedValue{}
}

// identity returns the key under which the cache looks up v, or nil if v's type has no such key. Strings are looked up
// by content, and collections by address.
func identity(v any) any {
	switch v.(type) {
	case *value.List, *value.Set, *value.Map, *value.Record, string:
		return v
	}
	return nil
}

// locationKey groups values that are likely to be similar, so that the encoder can store one as a diff against another.
// For example, the values that one statement writes to the same PState path on the same task share a key.
func locationKey(e *Entry, fieldID int) string {
	place := fmt.Sprint(int(e.Kind), fieldID, e.Task, " ", e.Module, " ", e.Object, " ", e.At)
	if e.Kind == Write {
		place += value.String(value.NewList(e.Path...))
	}
	return place
}

// Decoder reads the output of an Encoder. The zero value is ready to use.
type Decoder struct {
	cache [cacheSlots]any
	texts map[string]string
}

// Decode decodes the first entry in b, and also returns the remaining bytes.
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
	samples := r.values(r.long())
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
	e.Steps = c.decodeSteps(steps, samples)
	e.Replicas = f.replicas()
	e.Cut = e.Cut || r.cut
	if f.bad {
		return nil, nil, fmt.Errorf("journal: malformed entry")
	}
	return e, r.b, nil
}

// decodeSteps reverses Encoder.appendSteps. The list l has three values for each step s: s.Nav, s.Visited and
// len(s.First). The elements of s.First are in samples, one step after another.
func (c *Decoder) decodeSteps(l *value.List, samples []any) []path.Step {
	if l.Len() == 0 {
		return nil
	}
	out := make([]path.Step, 0, l.Len()/3)
	for i := 0; i+2 < l.Len(); i += 3 {
		visited, _ := l.At(i + 1).(int64)
		first, _ := l.At(i + 2).(int64)
		n := max(0, min(int(first), len(samples)))
		out = append(out, path.Step{Nav: c.intern(l.At(i)), Visited: int(visited), First: samples[:n:n]})
		samples = samples[n:]
	}
	return out
}

// intern deduplicates strings that occur in many entries.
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

// reader decodes consecutive values from the bytes in b.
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
	case formCached:
		return r.d.cache[r.byte()%cacheSlots]
	case formDiff:
		base := r.d.cache[r.byte()%cacheSlots]
		d, err := diff.Decode(r.body())
		if r.err == nil {
			r.err = err
		}
		if r.err != nil {
			return nil
		}
		v, err := diff.Apply(base, d)
		r.err = err
		return r.addToCache(v)
	case formFresh:
		return r.addToCache(r.body())
	default:
		r.cut = r.cut || form == formTruncated
		return r.body()
	}
}

func (r *reader) addToCache(v any) any {
	r.d.cache[r.byte()%cacheSlots] = v
	return v
}

// fields reads the fields of an encoded entry in order.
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
