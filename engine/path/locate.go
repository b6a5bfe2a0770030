package path

import (
	"errors"
	"math"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// ErrVisitLimit is returned by Locate, together with partial results, if a path visits too many values.
var ErrVisitLimit = errors.New("the path visits too many values")

// Locate runs the path as a select on root, which must not be a Struct. For each result that comes from root, it
// returns the keys, indexes and set elements that lead to it. A computed result has the location of its input, and a
// part of a collection, such as a range, has the locations of its elements. The last step has the results.
//
// Each value that a navigator reaches or copies counts toward maxVisits, also in inner paths.
func (c *Compiled) Locate(root any, maxVisits int) (locations [][]any, steps []Step, err error) {
	l, e := &locator{left: maxVisits}, &Env{Steps: new(Steps)}
	p := l.instrument(c.nav)
	if len(p) == 0 {
		p = l.instrument([]Nav{{Name: "Stay"}})
	}
	e.Steps.begin(p, e)
	ch := &chain{sel: func(e *Env, v any) error {
		e.Steps.visit(len(p)-1, e.visited(v))
		locations = l.origin.appendLocations(locations)
		return nil
	}}
	for i := len(p) - 1; i >= 0; i-- {
		if i < len(p)-1 {
			ch = recordVisits(i, ch)
		}
		if ch, err = p[i].build(at{p, i}, &p[i], ch); err != nil {
			return nil, nil, err
		}
	}
	err = ch.sel(e, root)
	return locations, e.Steps.all, err
}

// An origin describes where a visited value comes from. The zero value is the root.
type origin struct {
	kind     originKind
	location []any
	// parts maps the keys of an assembled collection, in order, to the origins of its elements.
	keys  []any
	parts []origin
	// computed means that the value was derived from the one described, so its elements have the same origin.
	computed bool
}

type originKind uint8

const (
	storedValue originKind = iota
	storedEntry            // a pair of a key and the value at location
	assembled              // a collection of parts; without any, a value that is not stored
)

func (o origin) child(key any) origin {
	switch {
	case o.computed:
		return o
	case o.kind == storedEntry:
		return origin{location: o.location, computed: key == int64(0)}
	case o.kind == storedValue:
		return origin{location: append(slices.Clip(o.location), key)}
	}
	if i, ok := slices.BinarySearchFunc(o.keys, key, value.Compare); ok {
		return o.parts[i]
	}
	return origin{kind: assembled}
}

// entry returns the origin of a pair whose second element has the origin o.
func (o origin) entry() origin {
	if o.kind == storedValue && !o.computed {
		return origin{kind: storedEntry, location: o.location}
	}
	return o.derived()
}

func (o origin) derived() origin {
	o.computed = true
	return o
}

func (o *origin) add(key any, part origin) {
	o.keys, o.parts = append(o.keys, key), append(o.parts, part)
}

func (o origin) appendLocations(all [][]any) [][]any {
	if o.kind != assembled {
		return append(all, o.location)
	}
	for _, part := range o.parts {
		all = part.appendLocations(all)
	}
	return all
}

// A locator tracks the origin of the value being visited.
type locator struct {
	origin origin
	left   int
}

func (l *locator) spend(visits int) error {
	l.left -= visits
	if l.left < 0 {
		return ErrVisitLimit
	}
	return nil
}

// visit continues with a value that has the origin o.
func (l *locator) visit(e *Env, next *chain, v any, o origin) error {
	if err := l.spend(1 + len(o.parts)); err != nil {
		return err
	}
	saved := l.origin
	l.origin = o
	err := next.sel(e, v)
	l.origin = saved
	return err
}

func (l *locator) instrument(p []Nav) []Nav {
	p = slices.Clone(p)
	for i := range p {
		p[i].build = l.build
	}
	return p
}

// build builds a navigator that counts its visits and keeps l.origin up to date.
func (l *locator) build(a at, original *Nav, next *chain) (*chain, error) {
	n := expanded(*original)
	n.Paths = slices.Clone(n.Paths)
	for i, p := range n.Paths {
		n.Paths[i] = l.instrument(p)
	}

	// A recursive path can enter the navigator again while it runs, so each entry saves and restores this state.
	var now navigation
	var selecting []origin // the values found by each unfinished Subselect, innermost last
	subselect := n.Name == "Subselect"
	if subselect {
		n.Paths[0] = append(n.Paths[0], Nav{Name: "Stay", build: func(_ at, _ *Nav, end *chain) (*chain, error) {
			return &chain{xf: end.xf, sel: func(e *Env, v any) error {
				o := l.origin
				o.computed = o.computed || len(e.collected) > 0
				if len(selecting) > 0 { // it is empty within Transformed
					found := &selecting[len(selecting)-1]
					found.add(int64(len(found.parts)), o)
				}
				return end.sel(e, v)
			}}, nil
		}})
	}
	def := DefOf(n.Name)
	ch, err := def.build(a, &n, &chain{xf: next.xf, sel: func(e *Env, v any) error {
		o := def.locate(&now, l.origin, v)
		now.emitted++
		if subselect {
			o, selecting = selecting[len(selecting)-1], selecting[:len(selecting)-1]
		}
		return l.visit(e, next, v, o)
	}})
	if err != nil {
		return nil, err
	}
	return &chain{
		sel: func(e *Env, v any) error {
			if n.Name == "Self" && l.spend(1) != nil { // recursion can continue without reaching a value
				return ErrVisitLimit
			}
			saved := now
			defer func() { now = saved }()
			now = navigation{at: a, args: n.Args, input: v}
			if subselect {
				selecting = append(selecting, origin{kind: assembled})
			}
			return ch.sel(e, v)
		},
		xf: func(e *Env, v any) (any, bool, error) {
			if err := l.spend(1); err != nil {
				return nil, false, err
			}
			return ch.xf(e, v)
		},
	}, nil
}

// expanded rewrites a navigator that searches by itself in terms of navigators whose steps can be tracked.
func expanded(n Nav) Nav {
	switch n.Name {
	case "Filtered":
		return Nav{Name: "Subselect", Paths: [][]Nav{{{Name: "All"}, {Name: "Selected", Paths: n.Paths}}}}
	case "Walker":
		collection := &Func{Name: "isCollection", Call: func(_ *Env, args []any) (any, error) { return isColl(args[0]), nil }}
		found := []Nav{{Name: "Pred", Fn: n.Fn, Args: n.Args}}
		descend := []Nav{{Name: "Pred", Fn: collection}, {Name: "All"}, {Name: "Self"}}
		return Nav{Name: "RecursivePath", Paths: [][]Nav{{{Name: "IfPath", Paths: [][]Nav{found, nil, descend}}}}}
	}
	return n
}

// firstKeys returns up to n keys, indexes or set elements of v. It returns nil if v is not a collection.
func firstKeys(a at, v any, n int) (keys []any) {
	_ = each(a, v, false, anyColl, func(k, _ any) (bool, error) {
		keys = append(keys, k)
		return len(keys) < n, nil
	})
	return keys
}

// A navigation is one run of a navigator.
type navigation struct {
	at      at
	args    []any
	input   any
	keys    []any // the first keys of input
	emitted int   // the number of values passed on so far
}

// nextKey returns the key of the element that an iteration has reached. It reads keys in growing batches, because a
// condition stops at its first match.
func (r *navigation) nextKey() any {
	if r.emitted == len(r.keys) {
		r.keys = firstKeys(r.at, r.input, 4*(r.emitted+1))
	}
	return r.keys[r.emitted]
}

// element returns the origin of the input's element at a key. The elements of a map are its entries.
func (r *navigation) element(from origin, key any) origin {
	if isMap(r.input) {
		return from.child(key).entry()
	}
	return from.child(key)
}

// A locate function returns the origin of v, the next value that a navigator passes on. from is the origin of the
// navigator's input, or of the value that its branch has reached.
type locate func(r *navigation, from origin, v any) origin

// atInput is also for navigators that select nothing, and for those that locator.build tracks by their inner paths.
func atInput(_ *navigation, from origin, _ any) origin { return from }

func fromInput(_ *navigation, from origin, _ any) origin     { return from.derived() }
func atMember(_ *navigation, from origin, v any) origin      { return from.child(v) }
func atKey(_ *navigation, from origin, v any) origin         { return from.child(v).derived() }
func atEachElement(r *navigation, from origin, _ any) origin { return r.element(from, r.nextKey()) }
func atEachValue(r *navigation, from origin, _ any) origin   { return from.child(r.nextKey()) }
func atEachIndex(r *navigation, from origin, _ any) origin {
	return from.child(int64(r.emitted)).entry()
}

func atDefault(r *navigation, from origin, _ any) origin {
	from.computed = from.computed || r.input == nil
	return from
}

func atArgs(r *navigation, from origin, _ any) origin {
	inner, found := r.input, false
	for _, key := range r.args {
		if inner, found, _ = selectedChild(r.at, inner, key); !found {
			return origin{kind: assembled}
		}
		from = from.child(key)
	}
	return from
}

func atEnd(last bool) locate {
	return func(r *navigation, from origin, v any) origin {
		_, key, _, _ := endOf(r.at, r.input, last)
		if isMap(r.input) {
			key = v.(*value.List).At(0)
		} else if key == nil {
			key = v
		}
		return r.element(from, key)
	}
}

func atSameKeys(r *navigation, from origin, v any) origin {
	part := origin{kind: assembled}
	for _, key := range firstKeys(r.at, v, math.MaxInt) {
		part.add(key, from.child(key))
	}
	return part
}

func atSublist(r *navigation, from origin, v any) origin {
	part := origin{kind: assembled}
	for _, index := range firstKeys(r.at, v, math.MaxInt) {
		part.add(index, from.child(index.(int64)+r.args[0].(int64)))
	}
	return part
}
