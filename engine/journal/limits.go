package journal

import (
	"fmt"
	"iter"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// MaxValues is the memory budget, in bytes, for the values in a journal. A typical program in the stepper uses less
// than 1% of the budget. Even a full journal leaves enough memory for the UI, a terminal and an editor on a small
// machine.
const MaxValues = 48 << 20

const (
	// Values of up to smallValue bytes are never truncated. The savings would be small compared with the size of the
	// journal entry itself.
	smallValue = 256
	// elementWeight is the approximate memory use of one collection element in bytes: an interface value plus a boxed
	// number.
	elementWeight = 24
)

// These constants specify how much of a truncated value is kept. A collection keeps its first and last elements,
// because most changes occur there. A string keeps its first keptText bytes.
const (
	keptFirst = 12
	keptLast  = 4
	keptText  = 120
	// A truncated value keeps at most keptDeep elements in total, counting every level of nesting.
	keptDeep = 64
)

// Room tracks how much memory a journal's values use, out of the MaxValues budget. The zero value is ready to use.
type Room struct {
	used, cut int
}

// Fit keeps a journal's values within the MaxValues budget. It returns e if there is room for e's values, and otherwise
// a copy with the large values truncated.
func (r *Room) Fit(e *Entry) *Entry {
	fits := *e
	fits.Path, fits.Vals = nil, nil
	for _, v := range e.Path {
		fits.Path = append(fits.Path, r.fitValue(&fits, v))
	}
	for _, v := range e.Vals {
		fits.Vals = append(fits.Vals, r.fitValue(&fits, v))
	}
	fits.Key, fits.Old, fits.New = r.fitValue(&fits, e.Key), r.fitValue(&fits, e.Old), r.fitValue(&fits, e.New)
	fits.Text, _ = r.fitValue(&fits, e.Text).(string)
	if !fits.Cut {
		return e
	}
	return &fits
}

// fitValue deducts the size of v from the journal's budget, and returns v. If v does not fit, fitValue returns a
// truncated copy and sets e.Cut.
func (r *Room) fitValue(e *Entry, v any) any {
	left := r.remaining()
	if r.take(estimateSize(v, left)) {
		return v
	}
	// Truncate v. Also halve the remaining budget, so that estimateSize stops sooner on the next oversized value.
	r.used = max(r.used, MaxValues-left/2)
	e.Cut = true
	r.cut++
	kept := keptDeep
	return truncateValue(v, &kept)
}

func (r *Room) remaining() int { return max(MaxValues-r.used, smallValue) }

// take deducts w bytes from the budget. If fewer bytes are left, it deducts nothing and returns false.
func (r *Room) take(w int) bool {
	if w > r.remaining() {
		return false
	}
	r.used += w
	return true
}

// Note returns a notice if any values were truncated, and otherwise "".
func (r *Room) Note() string {
	if r.cut == 0 {
		return ""
	}
	return fmt.Sprintf("The journal reached its limit of %d MB of values. After that, %d large values were truncated. "+
		"Each truncated value is marked.",
		MaxValues>>20, r.cut)
}

// estimateSize estimates the size of v in bytes. It stops early once the size exceeds the given limit.
func estimateSize(v any, limit int) int {
	w := elementWeight
	switch v := v.(type) {
	case string:
		return w + len(v)
	case []byte:
		return w + len(v)
	}
	if size(v)*elementWeight > limit {
		return size(v) * elementWeight
	}
	for child := range value.Children(v) {
		w += estimateSize(child, limit-w)
		if w > limit {
			break
		}
	}
	return w
}

// size returns the number of elements in a collection, or 0 for any other value.
func size(v any) int {
	if c, ok := v.(interface{ Len() int }); ok {
		return c.Len()
	}
	return 0
}

// truncateValue shortens a large value, leaving a placeholder such as "… (5000 bytes)" for each omitted part. *budget
// is how many more elements may be kept, including nested ones.
func truncateValue(v any, budget *int) any {
	*budget--
	switch v := v.(type) {
	case string:
		if len(v) > keptText {
			return fmt.Sprintf("%s… (%d bytes total)", clip(v, keptText), len(v))
		}
	case []byte:
		if len(v) > keptText {
			return fmt.Sprintf("… (%d bytes)", len(v))
		}
	case *value.Record:
		return value.ReplaceChildren(v, func(field any) any { return truncateValue(field, budget) })
	case *value.List, *value.Set, *value.Map:
		return truncateCollection(v, budget)
	}
	return v
}

func truncateCollection(v any, budget *int) any {
	n := size(v)
	first, last := min(n, keptFirst), min(max(n-keptFirst, 0), keptLast)
	if *budget < first+last {
		return fmt.Sprintf("… (%d elements)", n)
	}
	placeholder := ""
	if n > first+last {
		placeholder = fmt.Sprintf("… (%d more)", n-first-last)
	}
	switch v := v.(type) {
	case *value.List:
		var es []any
		for i := range first {
			es = append(es, truncateValue(v.At(i), budget))
		}
		if placeholder != "" {
			es = append(es, placeholder)
		}
		for i := n - last; i < n; i++ {
			es = append(es, truncateValue(v.At(i), budget))
		}
		return value.NewList(es...)
	case *value.Set:
		var es []any
		take(v.All(), first, func(e any) { es = append(es, truncateValue(e, budget)) })
		take(v.Backward(), last, func(e any) { es = append(es, truncateValue(e, budget)) })
		if placeholder != "" {
			es = append(es, placeholder)
		}
		return value.NewSet(es...)
	}
	var es []value.Entry
	m := v.(*value.Map)
	add := func(k any) {
		e, _ := m.Get(k)
		es = append(es, value.Entry{K: truncateValue(k, budget), V: truncateValue(e, budget)})
	}
	take(keys(m.All()), first, add)
	take(keys(m.Backward()), last, add)
	if placeholder != "" {
		es = append(es, value.Entry{K: placeholder})
	}
	return value.NewMap(es...)
}

func keys(all iter.Seq2[any, any]) iter.Seq[any] {
	return func(yield func(any) bool) {
		all(func(k, _ any) bool { return yield(k) })
	}
}

// take calls f for the first n elements of es.
func take(es iter.Seq[any], n int, f func(e any)) {
	if n == 0 {
		return
	}
	for e := range es {
		f(e)
		if n--; n == 0 {
			return
		}
	}
}

// clip truncates s to at most n bytes, at a character boundary. s must be longer than n bytes.
func clip(s string, n int) string {
	for n > 0 && s[n]&0xc0 == 0x80 {
		n--
	}
	return s[:n]
}

// DefaultLimit is the default maximum number of entries in a Recorder.
const DefaultLimit = 100_000
