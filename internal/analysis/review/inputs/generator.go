// Package inputs derives new inputs from the records of Main, and shrinks an input that fails.
package inputs

import (
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/fields"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/replay"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
)

// Generator derives inputs from a trace. It makes the same choices in every review.
type Generator struct {
	*replay.Runner
	fields.Domain
	// invents allows values that Main never sends.
	invents bool
	// Interrupts allows inputs in which an event fails.
	Interrupts bool
	// Main is Main's own input, and Records are its appends.
	Main, Records Input
	// Ending lets time pass after each input. waits are durations to insert.
	Ending Input
	waits  []int64
	// Horizon is the longest delay that the modules seem to have.
	Horizon int64
	random  *rand.Rand
	// parts caches the results of around.
	parts map[*replay.Call]Input

	usedAsKey  map[any]bool
	stringKeys map[int][]string
	// limits are the sizes to exceed, in ascending order.
	limits []int
	// thresholds are the numbers that AddLimits has found, of any size.
	thresholds []int64
	// numbers are the literals of the modules. stored has, for each record, some numbers in the data that it accessed.
	numbers []int64
	stored  map[int][]int64

	// Read has the PStates that the invariants read, and Corpus the inputs that did something new. The search sets both.
	Read   map[replay.Object]bool
	Corpus []Input
}

// NewGenerator learns from the baseline of r. Unless invents is set, records have only values that Main sends.
func NewGenerator(r *replay.Runner, invents bool) *Generator {
	g := &Generator{
		Runner: r, invents: invents, random: rand.New(rand.NewPCG(1, 2)), usedAsKey: map[any]bool{},
		stringKeys: map[int][]string{}, stored: map[int][]int64{}, parts: map[*replay.Call]Input{},
	}
	var before []replay.Leaf
	for _, o := range r.Base.Outcomes {
		g.learnKeys(o)
		if o.Copy == 0 && o.IsAppend() && invents {
			g.learnStored(o, slices.Concat(before, o.State))
		}
		if o.IsWrite() {
			before = o.State
		}
	}
	g.Main = FromCalls(r, lists.Filter(r.Trace, func(c *replay.Call) bool {
		return c.Copy == 0 && (!c.IsAppend() || r.Base.Of(c).Failure == nil)
	}))
	g.Records = lists.Filter(g.Main, Step.IsRecord)
	g.addLimit(defaultLimit)
	g.learn()
	g.learnWaits()
	return g
}

// These limit what the generator learns from one record, which may fan out to thousands of keys.
const maxStoredNumbers, maxLearnedAccesses = 4, 20

// learnStored collects the numbers in the data that a record accessed, such as a balance. They make good amounts.
func (g *Generator) learnStored(o *replay.Outcome, state []replay.Leaf) {
	accesses := o.Accesses[:min(len(o.Accesses), maxLearnedAccesses)]
	for _, l := range state {
		n, ok := l.V.(int64)
		if ok && len(g.stored[o.ID]) < maxStoredNumbers && !slices.Contains(g.stored[o.ID], n) &&
			slices.ContainsFunc(accesses, func(a task.Access) bool {
				return replay.PStateOf(a) == l.Object && replay.Overlap(a.Keys, l.Path)
			}) {
			g.stored[o.ID] = append(g.stored[o.ID], n)
		}
	}
}

// learnKeys collects the values that serve as keys, and the string keys that the module has built itself.
func (g *Generator) learnKeys(o *replay.Outcome) {
	for _, a := range o.Accesses {
		for _, k := range fields.ScalarsOf(a.Keys...) {
			if s, ok := k.(string); ok && !g.Inputs[s] && o.Copy == 0 && len(g.stringKeys[o.ID]) < maxLearnedAccesses {
				g.stringKeys[o.ID] = append(g.stringKeys[o.ID], s)
			}
			g.usedAsKey[k] = true
		}
	}
	for _, l := range o.State {
		if l.Element && value.KindOf(l.V) == value.KindString {
			g.usedAsKey[l.V] = true
		}
		for _, k := range fields.ScalarsOf(l.Path...) {
			g.usedAsKey[k] = true
		}
	}
}

// learnWaits chooses the durations to try, if the modules can notice time.
func (g *Generator) learnWaits() {
	var period, total int64
	for _, c := range g.TicksAt(0, 0) {
		every := max(1, g.Depots[c.Object].Every.Milliseconds())
		period, g.waits = max(period, every), append(g.waits, every)
	}
	if period == 0 && !g.HeldClock && !g.CallsBuiltin("NowMillis") {
		return
	}
	for _, s := range lists.Filter(g.Main, Step.IsWait) {
		total, g.waits = total+s.Wait, append(g.waits, s.Wait)
	}
	longest := max(total, 5*period, 10_000)
	for _, n := range g.numbers {
		if n >= 1000 && n <= 400*replay.DayMillis {
			longest, g.waits = max(longest, n), append(g.waits, n, n-1, n+period+1, n/2)
		}
	}
	g.waits = lists.FirstOfEach(append(g.waits, max(total, 60_000), 1), 1, func(n int64) string { return fmt.Sprint(n) })
	for n := len(g.Main); n > 0 && g.Main[n-1].IsWait() && g.Main[n-1].Wait > replay.DayMillis/2; n-- {
		g.Main = g.Main[:n-1]
	}
	g.Horizon = longest + 2*period
	g.Ending = Input{{Wait: max(2*g.Horizon, 61*60_000)}}
}

// learn collects the values of each field, and the numbers in the modules.
func (g *Generator) learn() {
	var records []*replay.Call
	for _, s := range g.Records {
		records = append(records, s.Call)
	}
	g.Domain = g.DomainOf(g.Samples(records), g.usedAsKey)
	for _, v := range g.Literals {
		if n, ok := v.(int64); ok && n > 1 && !slices.Contains(g.numbers, n) {
			g.numbers = append(g.numbers, n)
			g.addLimit(n)
		}
	}
}

// IsForeign reports whether a record has a value that Main never sends in that field.
func (g *Generator) IsForeign(s Step) bool {
	return s.Original != nil && (s.Unusual || slices.ContainsFunc(fields.Of(s.Args[0]), func(f fields.Field) bool {
		return !f.IsCollection() && !fields.Has(g.Seen[f.Name], f.V)
	}))
}

// Ordered reports whether a client can expect two records of one microbatch to keep their order: they have the same
// partitioning key in one depot, or they are about the same thing.
func (g *Generator) Ordered(a, b *replay.Outcome) bool {
	if d := g.Depots[a.Object]; a.Object == b.Object && (d.Global || d.Partition != nil) {
		if d.Global {
			return true
		}
		i, x, _ := d.Partition(a.Record, 1<<10)
		if j, y, _ := d.Partition(b.Record, 1<<10); i == j && value.Equal(x, y) {
			return true
		}
	}
	shared := 0
	for _, x := range fields.Of(a.Record) {
		for _, y := range fields.Of(b.Record) {
			if x.Name != y.Name || !g.Keys[x.Name] && !g.Generated[fields.Hashable(x.V)] {
				continue
			} else if value.Equal(x.V, y.V) {
				shared++
			} else if x.Name != g.IDs[a.Shape()] || x.Name != g.IDs[b.Shape()] {
				return false
			}
		}
	}
	return shared > 0
}
