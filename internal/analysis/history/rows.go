package history

import (
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
)

// A row is one pass through a dataflow.Scope: an emit, an iteration or a call.
type row struct {
	fan *fan
	// number counts from 1.
	number int
	// parent is the statement that has emitted, looped or called. cause differs from it after a loop or an operation,
	// where it is the Emit inside.
	parent, cause *execution
	// time is that of the observation.
	time int
	// result is the last value that a call has evaluated.
	result any
	// These cache the results of context and choices.
	cachedContext, cachedChoices []*row
}

// A fan groups the rows that are alternatives to each other, such as those of one Explode.
type fan struct {
	scope dataflow.Scope
	at    string
	// size is the number of rows, and last the highest number. They differ if a loop continues several times at once.
	size, last int
	// isOpen is set if an error may have prevented further rows.
	isOpen bool
}

// isParallel reports whether the rows do not build on each other, unlike iterations and calls.
func (f *fan) isParallel() bool {
	return f.scope == dataflow.EmitScope || f.scope == dataflow.MergeScope
}

// fanKey is an execution with a scope, or a trail with the ID of a scope.
type fanKey struct{ owner, part any }

func (f *fan) add(parent, cause *execution) *row {
	f.size++
	f.last = f.size
	return &row{fan: f, number: f.size, parent: parent, cause: cause}
}

func (r *flowReader) fan(key fanKey, scope dataflow.Scope, at string) *fan {
	if r.fans[key] == nil {
		r.fans[key] = &fan{scope: scope, at: at}
	}
	return r.fans[key]
}

func (r *flowReader) newRow(o observation) *row {
	parent, inside := r.enclosing(o)
	if parent == nil {
		key := fanKey{part: o.of}
		if r.anchor != nil {
			key.owner = r.trail(r.anchor.ID)
		}
		if o.scope == dataflow.MergeScope && r.row != nil && r.row.fan.scope == dataflow.CallScope {
			key.owner = r.row // each invocation of a query has its own rows
		}
		added := r.fan(key, o.scope, string(o.at)).add(r.execution, r.execution)
		if o.scope == dataflow.CallScope {
			r.callees = append(r.callees, added)
		}
		return added
	}
	f := r.fan(fanKey{parent, o.scope}, o.scope, parent.at)
	last, added := f.last, f.add(parent, r.execution)
	added.time = int(o.time)
	if o.scope == dataflow.IterationScope {
		added.cause = parent
		if inside != nil { // the loop continues after a partitioner
			r.iterations++
			added.number = inside.number + r.iterations
			f.last = max(last, added.number)
		}
	}
	return added
}

// enclosing returns the statement that emits or iterates, or nil. inside is its running iteration or call, if any.
func (r *flowReader) enclosing(o observation) (statement *execution, inside *row) {
	switch {
	case o.scope != dataflow.EmitScope && o.scope != dataflow.IterationScope:
		return nil, nil
	case r.id == o.of:
		return r.execution, nil
	}
	for w := range r.row.outward(parentOf) {
		isBody := w.fan.scope == dataflow.CallScope || w.fan.scope == dataflow.IterationScope
		if isBody && w.parent.id == o.of {
			return w.parent, w
		}
	}
	return nil, nil
}

func parentOf(r *row) *row { return r.parent.row }
func causeOf(r *row) *row  { return r.cause.row }

// maxNesting keeps the cost of deep recursion linear.
const maxNesting = 200

// outward yields r, which may be nil, and the rows that next leads to.
func (r *row) outward(next func(*row) *row) iter.Seq[*row] {
	return func(yield func(*row) bool) {
		for w, n := r, 0; w != nil && n < maxNesting && yield(w); w, n = next(w), n+1 {
		}
	}
}

// context returns the rows that tell r from its alternatives, innermost first. Of the calls of a recursive function,
// only the innermost one counts.
func (r *row) context() []*row {
	if r == nil {
		return nil
	} else if r.cachedContext != nil {
		return r.cachedContext
	}
	rows := []*row{}
	calls := map[*fan]int{} // the length of rows after each function's innermost call
	for w := range r.outward(parentOf) {
		if n, isRecursive := calls[w.fan]; isRecursive {
			rows = rows[:min(n, len(rows))]
		} else if w.fan.size > 1 {
			rows = append(rows, w)
			if w.fan.scope == dataflow.CallScope {
				calls[w.fan] = len(rows)
			}
		}
	}
	r.cachedContext = slices.Clip(rows)
	return r.cachedContext
}

// choices returns the context, and the rows of loops and operations that have emitted it.
func (r *row) choices() []*row {
	if r == nil {
		return nil
	} else if r.cachedChoices != nil {
		return r.cachedChoices
	}
	r.cachedChoices = r.context()
	for w := range r.outward(causeOf) {
		isRepeated := w.fan.scope == dataflow.EmitScope || w.fan.scope == dataflow.IterationScope
		if isRepeated && w.fan.size > 1 && !slices.Contains(r.context(), w) {
			r.cachedChoices = append(r.cachedChoices, w)
		}
	}
	return r.cachedChoices
}

// A selection has the rows that a trace follows, by fan.
type selection map[*fan][]*row

// conflicts returns the rows that led to r, but are alternatives to selected ones.
func (s selection) conflicts(r *row) (rows []*row) {
	if len(s) == 0 {
		return nil
	}
	for _, w := range r.choices() {
		if selected := s[w.fan]; len(selected) > 0 && !slices.Contains(selected, w) {
			rows = append(rows, w)
		}
	}
	return rows
}

// add selects r and the rows that led to it.
func (s selection) add(r *row) {
	for _, w := range s.conflicts(r) {
		s[w.fan] = append(s[w.fan], w)
	}
	for _, w := range slices.AppendSeq(r.context(), r.outward(causeOf)) {
		if len(s[w.fan]) == 0 {
			s[w.fan] = []*row{w}
		}
	}
}

// label names a row for the statement at a position.
func (c *chain) label(r *row, at string) string {
	noun := "row"
	switch r.fan.scope {
	case dataflow.IterationScope:
		noun = "iteration"
	case dataflow.CallScope:
		noun = "call"
	case dataflow.MergeScope:
		noun = "merged row"
	}
	text := fmt.Sprintf("%s %d of %d", noun, r.number, r.fan.last)
	if r.fan.isOpen {
		text = fmt.Sprintf("%s %d of at least %d", noun, r.number, r.fan.last)
	}
	source, _, _ := strings.Cut(r.fan.at, Via)
	at, _, _ = strings.Cut(at, Via)
	if noun == "call" || !c.isOwn(source) || lineOf(source) == lineOf(at) {
		return text
	}
	return text + " from " + lineSeenFrom(source, at)
}

// lineSeenFrom names the line of a position, with its file if that differs from the reader's.
func lineSeenFrom(at, reader string) string {
	if file, line, _ := dataflow.Pos(at).Split(); strings.HasPrefix(reader, file+":") {
		return fmt.Sprint("line ", line)
	}
	return lineOf(at)
}
