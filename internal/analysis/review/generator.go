package review

import (
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// generator searches for inputs that break an invariant or make a topology fail forever.
type generator struct {
	*reviewer
	main, records input
	// ending lets time pass after each input. waits are durations to insert.
	ending input
	waits  []int64
	// horizon is the longest delay that the modules seem to have. unconfirmed counts the failures that did not occur
	// again with all ticks.
	horizon     int64
	unconfirmed int
	random      *rand.Rand

	// seen has the values of each field, and keys the fields that are used as keys. ids has the field that identifies
	// a record, by shape. numbers are the literals of the modules.
	seen       map[string][]any
	seenIn     map[string][]any // by shape and field
	keys       map[string]bool
	ids        map[string]string
	usedAsKey  map[any]bool
	stringKeys map[int][]string
	numbers    []int64
	// stored has, for each record, some numbers in the data that it accessed.
	stored map[int][]int64

	// read has the PStates that the invariants read.
	read map[object]bool
	// failing has the statements that are known to fail, and malformed the topologies that fail on unusual values.
	failing   map[string]bool
	malformed map[object]bool
	poisons   int
	// spent is the work of the search so far. tooLong counts the inputs that exceeded the budget of one replay.
	spent, tooLong int
	// tried has the identities of the inputs so far, and behaviours their routes and pairs of routes.
	tried      map[uint64]bool
	behaviours map[string]bool
	// passed has the identities of the prefixes of inputs after which the invariants held.
	passed map[uint64]bool
	// corpus has the inputs that did something new, and newRoutes those whose last record ran new statements.
	corpus, newRoutes []input
}

func (r *reviewer) newGenerator() *generator {
	g := &generator{
		reviewer: r, random: rand.New(rand.NewPCG(1, 2)), seen: map[string][]any{}, seenIn: map[string][]any{},
		keys: map[string]bool{}, ids: map[string]string{}, usedAsKey: map[any]bool{}, stringKeys: map[int][]string{},
		stored: map[int][]int64{}, failing: map[string]bool{}, malformed: map[object]bool{}, tried: map[uint64]bool{},
		behaviours: map[string]bool{}, passed: map[uint64]bool{},
	}
	var before []leaf
	for _, o := range r.base.outcomes {
		g.behaviours[o.route()] = true
		if o.failure != nil {
			g.failing[o.failure.At] = true
		}
		g.learnKeys(o)
		if o.copy == 0 && o.isAppend() && r.stated() {
			g.learnStored(o, slices.Concat(before, o.state))
		}
		if o.isWrite() {
			before = o.state
		}
	}
	g.main = r.inputOf(filter(r.trace, func(c *call) bool {
		return c.copy == 0 && (!c.isAppend() || r.base.of(c).failure == nil)
	}))
	g.records = filter(g.main, step.isRecord)
	g.learn()
	g.learnWaits()
	return g
}

// These limit what the generator learns from one record, which may fan out to thousands of keys.
const maxStoredNumbers, maxLearnedAccesses = 4, 20

// learnStored collects the numbers in the data that a record accessed, such as a balance. They make good amounts.
func (g *generator) learnStored(o *outcome, state []leaf) {
	accesses := o.accesses[:min(len(o.accesses), maxLearnedAccesses)]
	for _, l := range state {
		n, ok := l.v.(int64)
		if ok && len(g.stored[o.id]) < maxStoredNumbers && !slices.Contains(g.stored[o.id], n) &&
			slices.ContainsFunc(accesses, func(a task.Access) bool {
				return pstateOf(a) == l.object && overlap(a.Keys, l.path)
			}) {
			g.stored[o.id] = append(g.stored[o.id], n)
		}
	}
}

// learnKeys collects the values that serve as keys, and the string keys that the module has built itself.
func (g *generator) learnKeys(o *outcome) {
	for _, a := range o.accesses {
		for _, k := range scalarsOf(a.Keys...) {
			if s, ok := k.(string); ok && !g.inputs[s] && o.copy == 0 && len(g.stringKeys[o.id]) < maxLearnedAccesses {
				g.stringKeys[o.id] = append(g.stringKeys[o.id], s)
			}
			g.usedAsKey[k] = true
		}
	}
	for _, l := range o.state {
		if l.element && value.KindOf(l.v) == value.KindString {
			g.usedAsKey[l.v] = true
		}
		for _, k := range scalarsOf(l.path...) {
			g.usedAsKey[k] = true
		}
	}
}

// learnWaits chooses the durations to try, if the modules can notice time.
func (g *generator) learnWaits() {
	var period, total int64
	for _, c := range g.ticksAt(0, 0) {
		every := max(1, g.depots[c.object].Every.Milliseconds())
		period, g.waits = max(period, every), append(g.waits, every)
	}
	if period == 0 && !g.heldClock && !g.callsBuiltin("NowMillis") {
		return
	}
	for _, s := range filter(g.main, step.isWait) {
		total, g.waits = total+s.wait, append(g.waits, s.wait)
	}
	longest := max(total, 5*period, 10_000)
	for _, n := range g.numbers {
		if n >= 1000 && n <= 400*dayMillis {
			longest, g.waits = max(longest, n), append(g.waits, n, n-1, n+period+1, n/2)
		}
	}
	g.waits = firstOfEach(append(g.waits, max(total, 60_000), 1), 1, func(n int64) string { return fmt.Sprint(n) })
	for n := len(g.main); n > 0 && g.main[n-1].isWait() && g.main[n-1].wait > dayMillis/2; n-- {
		g.main = g.main[:n-1]
	}
	g.horizon = longest + 2*period
	g.ending = input{{wait: max(2*g.horizon, 61*60_000)}}
}

// learn collects the values of each field, and finds the field that identifies a record of each shape.
func (g *generator) learn() {
	type column struct{ shape, name string }
	var columns []column
	values, repeats := map[column][]any{}, map[column]bool{}
	for _, s := range firstOfEach(g.records, 1, func(s step) string { return s.identity() }) {
		for _, f := range fieldsOf(s.args[0]) {
			col := column{s.shape(), f.name}
			_, isString := f.v.(string)
			isKey := (isString || value.KindOf(f.v) == value.KindLong || value.KindOf(f.v) == value.KindUUID) &&
				g.isKey(f.name, f.v) && !g.generated[f.v]
			g.keys[f.name] = g.keys[f.name] || isKey && (g.usedAsKey[hashable(f.v)] || idField.MatchString(f.name))
			if !isKey || has(values[col], f.v) || isString && g.introducedBy[f.v] != nil && g.introducedBy[f.v].id != s.id {
				repeats[col] = true
			}
			columns, values[col] = append(columns, col), append(values[col], f.v)
			if !has(g.seen[f.name], f.v) {
				g.seen[f.name] = append(g.seen[f.name], f.v)
			}
			if own := s.shape() + f.name; !has(g.seenIn[own], f.v) {
				g.seenIn[own] = append(g.seenIn[own], f.v)
			}
		}
	}
	for _, col := range columns {
		if !repeats[col] && g.keys[col.name] && (g.ids[col.shape] == "" || g.idFields[col.shape] == col.name) {
			g.ids[col.shape] = col.name
		}
	}
	for _, v := range g.literals {
		if n, ok := v.(int64); ok && n > 1 && !slices.Contains(g.numbers, n) {
			g.numbers = append(g.numbers, n)
		}
	}
}

// isForeign reports whether a record has a value that Main never sends in that field.
func (g *generator) isForeign(s step) bool {
	return s.original != nil && (s.unusual || slices.ContainsFunc(fieldsOf(s.args[0]), func(f field) bool {
		return !f.isCollection() && !has(g.seen[f.name], f.v)
	}))
}
