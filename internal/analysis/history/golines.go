package history

import (
	"cmp"
	"fmt"
	"iter"
	"math"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/golines"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

// This file selects the lines of Go functions from their recordings.

// A goStep is a step with the index of the one that says which iteration or call it belongs to, or -1.
type goStep struct {
	Step
	parent int
}

// goLister flattens recordings.
type goLister struct {
	*chain
	steps []goStep
	// seen has the positions of the chosen lines, and active those of the functions that are being listed.
	seen, active map[string]bool
	// until is the time at which a function has emitted the row in question, or math.MaxInt.
	until int
	// wanted has the printed keys and elements that identify the wrong part of the value.
	wanted []string
	// failed is the statement that panicked in a call that is recorded to its end, or nil.
	failed *golines.Line
}

// linesOf returns at most room steps for the Go functions that produced an entry.
func (c *chain) linesOf(e *journal.Entry, room int) []Step {
	l := &goLister{chain: c, seen: map[string]bool{}, active: map[string]bool{}}
	for _, v := range slices.Concat(c.Fields, c.Elements) {
		l.wanted = append(l.wanted, c.format(v))
	}
	gap := ""
	for _, call := range c.ownCalls(e) {
		l.until = math.MaxInt
		if o := c.originOf(e); call.fn.Emits && o.row != nil && o.row.parent == o.statement {
			l.until = o.row.time
		}
		if call.lines != nil && l.until > 0 {
			if call.results == nil && call.lines.Gap == "" {
				l.failed = lastUnfinished(call.lines.Calls, e.At)
			}
			l.calls(call.lines.Calls, -1)
			gap = cmp.Or(gap, call.lines.Gap)
		}
	}
	if gap == "" {
		return l.shortened(room)
	}
	return append(l.shortened(room-1), Step{Depth: inFunction, Text: "… no further lines were recorded, because " + gap})
}

func (l *goLister) add(parent int, at, text string) (index int) {
	s := goStep{Step{At: at, Text: text, Depth: inFunction}, parent}
	if parent >= 0 {
		s.Depth = l.steps[parent].Depth + 1
	}
	l.steps = append(l.steps, s)
	return len(l.steps) - 1
}

// calls lists the functions that one statement has called.
func (l *goLister) calls(all []*golines.Call, parent int) {
	chosen, totals, numbers := map[*golines.Call]bool{}, map[string]int{}, map[string]int{}
	for _, first := range lists.FirstOfEach(all, 1, func(c *golines.Call) string { return c.At }) {
		calls := lists.Filter(all, func(c *golines.Call) bool { return c.At == first.At })
		if l.active[first.At] {
			continue
		}
		totals[first.At] = len(calls)
		calls = lists.Filter(calls, func(c *golines.Call) bool { return len(c.Lines) > 0 && c.Lines[0].Time <= l.until })
		if len(calls) == 0 {
			continue
		}
		for _, i := range l.choose(len(calls), len(calls)-1, func(i int) []*golines.Line { return calls[i].Lines }) {
			chosen[calls[i]] = true
		}
	}
	recursive := 0
	for _, c := range all {
		numbers[c.At]++
		switch {
		case l.active[c.At] && !l.descend(c, parent, 1):
			recursive++
		case chosen[c] && totals[c.At] > 1:
			l.call(c, l.add(parent, "", fmt.Sprintf("call %d of %d", numbers[c.At], totals[c.At])))
		case chosen[c]:
			l.call(c, parent)
		}
	}
	if recursive > 0 {
		l.add(parent, "", "… "+plural.Count(recursive, "recursive call")+" omitted")
	}
}

func (l *goLister) call(c *golines.Call, parent int) {
	was := l.active[c.At]
	l.active[c.At] = true
	l.lines(c.Lines, parent)
	l.active[c.At] = was
}

// descend lists the first call in a recursion that has run a new line, and reports whether there is one.
func (l *goLister) descend(c *golines.Call, parent, depth int) bool {
	if l.see(c.Lines) {
		l.call(c, l.add(parent, "", "a recursive call, "+plural.Count(depth, "level")+" deeper"))
		return true
	}
	for line := range within(c.Lines) {
		if slices.ContainsFunc(line.Calls, func(inner *golines.Call) bool { return l.descend(inner, parent, depth+1) }) {
			return true
		}
	}
	return false
}

// within yields some lines and those of their loops.
func within(lines []*golines.Line) iter.Seq[*golines.Line] {
	var all []*golines.Line
	for _, line := range lines {
		all = append(all, line)
		for _, it := range cmp.Or(line.Loop, &golines.Loop{}).Iterations {
			all = slices.AppendSeq(all, within(it.Lines))
		}
	}
	return slices.Values(all)
}

// see marks some lines as chosen, and reports whether any is new.
func (l *goLister) see(lines []*golines.Line) (isNew bool) {
	for line := range within(lines) {
		isNew = isNew || !l.seen[line.At]
		l.seen[line.At] = true
	}
	return isNew
}

// choose returns the indexes of the iterations or calls to list, in order: the best of n, and the latest ones that have
// run other statements.
func (l *goLister) choose(n, best int, linesOf func(i int) []*golines.Line) []int {
	ran := map[string]bool{}
	var note func(lines []*golines.Line)
	note = func(lines []*golines.Line) {
		for line := range within(lines) {
			ran[line.At] = true
			for _, c := range line.Calls {
				note(c.Lines)
			}
		}
	}
	note(linesOf(best))
	chosen := []int{best}
	for i := n - 1; i >= 0; i-- {
		before := len(ran)
		note(linesOf(i))
		if len(ran) > before {
			chosen = append(chosen, i)
		}
	}
	slices.Sort(chosen)
	for _, i := range chosen {
		l.see(linesOf(i))
	}
	return chosen
}

func (l *goLister) lines(lines []*golines.Line, parent int) {
	lines = lists.Filter(lines, func(line *golines.Line) bool { return line.Time <= l.until })
	for i, line := range lines {
		isLast := i == len(lines)-1
		switch {
		case line == l.failed:
			l.calls(line.Calls, l.add(parent, line.At, failedHere+l.with(line.Values)))
		case line.Loop != nil:
			l.loop(line, parent, isLast && (l.until < math.MaxInt || l.failed != nil))
		default:
			l.calls(line.Calls, l.add(parent, line.At, l.describeLine(line)))
		}
	}
}

const failedHere = "failed here"

// lastUnfinished returns the latest execution of the statement at a position that has not reported its end, or nil.
func lastUnfinished(calls []*golines.Call, at string) (found *golines.Line) {
	for _, c := range calls {
		for line := range within(c.Lines) {
			if line.At == at && (line.Outcome == golines.Started || line.Outcome == golines.Tested) {
				found = line
			}
			found = cmp.Or(lastUnfinished(line.Calls, at), found)
		}
	}
	return found
}

// loop lists some iterations. onlyLast is set if the last one has emitted the row in question, or has failed.
func (l *goLister) loop(line *golines.Line, parent int, onlyLast bool) {
	loop := line.Loop
	all := lists.Filter(loop.Iterations, func(it *golines.Iteration) bool { return it.Time <= l.until })
	total := fmt.Sprint(loop.Count)
	if loop.IsOpen {
		total = "at least " + total
	}
	switch {
	case len(all) == 0 && (loop.IsOpen || loop.Count > 0):
		l.calls(line.Calls, l.add(parent, line.At, ""))
	case len(all) == 0:
		l.calls(line.Calls, l.add(parent, line.At, "no iterations"))
	case len(line.Calls) > 0:
		l.calls(line.Calls, l.add(parent, line.At, "before the first iteration"))
	}
	for _, i := range l.iterationsToList(all, onlyLast) {
		it := all[i]
		heading := l.add(parent, line.At, fmt.Sprintf("iteration %d of %s%s", it.Number, total, l.with(it.Values)))
		if it.IsPartial {
			l.add(heading, "", "… its earlier lines were not recorded")
		}
		l.lines(it.Lines, heading)
	}
}

// iterationsToList prefers the iteration whose variable is the wrong key, or else the last of the longest ones.
func (l *goLister) iterationsToList(all []*golines.Iteration, onlyLast bool) []int {
	if len(all) == 0 {
		return nil
	}
	if onlyLast {
		return []int{len(all) - 1}
	}
	best, named := 0, []int(nil)
	for i, it := range all {
		if len(it.Lines) >= len(all[best].Lines) {
			best = i
		}
		if slices.ContainsFunc(it.Values, func(v golines.Value) bool {
			return slices.Contains(l.wanted, l.values([]golines.Value{{Text: v.Text}}))
		}) {
			named = append(named, i)
		}
	}
	if len(named) > 0 {
		best = named[len(named)-1]
	}
	return l.choose(len(all), best, func(i int) []*golines.Line { return all[i].Lines })
}

func (l *goLister) describeLine(line *golines.Line) string {
	switch line.Outcome {
	case golines.True, golines.False:
		outcome := fmt.Sprint(line.Outcome == golines.True)
		if len(line.Values) == 1 && line.Values[0].Text == outcome {
			return outcome
		}
		return outcome + l.with(line.Values)
	case golines.Returned:
		return strings.TrimSpace("returned " + l.values(line.Values))
	}
	return l.values(line.Values)
}

func (l *goLister) with(values []golines.Value) string {
	if len(values) == 0 {
		return ""
	}
	return ", with " + l.values(values)
}

func (l *goLister) values(values []golines.Value) string {
	var parts []string
	for _, v := range values {
		parts = append(parts, strings.TrimPrefix(v.Name+" = "+v.Text, " = "))
	}
	text := strings.Join(parts, ", ")
	if l.Shorten != nil {
		text = l.Shorten(text)
	}
	return value.Escape(text)
}

// shortened keeps n steps, of which the last counts the others. It prefers a statement's last execution, then the lines
// that name the wrong field, and then the later ones. A step is kept only with those that say where it ran.
func (l *goLister) shortened(n int) (out []Step) {
	order, ranks, later := make([]int, 0, len(l.steps)), make([]int, len(l.steps)), map[string]bool{"": true}
	for i, s := range slices.Backward(l.steps) {
		if !later[s.At] {
			ranks[i] = 1 + l.interest(s.Text)
		}
		order, later[s.At] = append(order, i), true
	}
	slices.SortStableFunc(order, func(a, b int) int { return ranks[b] - ranks[a] })
	if len(l.steps) > n {
		n--
	}
	kept := map[int]bool{}
	for _, i := range order {
		var needed []int
		for ; i >= 0 && !kept[i]; i = l.steps[i].parent {
			needed = append(needed, i)
		}
		if len(kept)+len(needed) <= n {
			for _, i := range needed {
				kept[i] = true
			}
		}
	}
	for i, s := range l.steps {
		if kept[i] {
			out = append(out, s.Step)
		}
	}
	if omitted := len(l.steps) - len(out); omitted > 0 {
		out = append(out, Step{Depth: inFunction, Text: "(" + plural.Count(omitted, "line") + " of Go omitted)"})
	}
	return out
}

func (l *goLister) interest(text string) int {
	if strings.HasPrefix(text, failedHere) {
		return 3
	}
	for _, field := range l.Fields {
		if name, ok := field.(string); ok && strings.Contains(strings.ToLower(text), strings.ToLower(name)) {
			return 2
		}
	}
	return min(1, len(text))
}
