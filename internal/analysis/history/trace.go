package history

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

// This file selects the lines of a trace.

// MaxSteps is the largest number of lines in a trace.
const MaxSteps = 15

// TraceOptions describe the report in which a trace appears.
type TraceOptions struct {
	// Caret is the position to mark, or "". Finding is the text above the trace, which need not be repeated.
	Caret, Finding string
	// Rows is the room at 80 columns. It limits only the lines that do not belong to the failing record or query.
	Rows int
	// Shrunk says that the run has only the records that the failure needs, so that early ones matter too.
	Shrunk bool
}

// tracer collects the lines of a trace, starting with those that matter most.
type tracer struct {
	*chain
	TraceOptions
	// ran has the entries of each trail that can be shown, in order. Those outside any trail are under nil.
	ran   map[*trail][]*journal.Entry
	owner map[*journal.Entry]*trail
	// failing has the trails to show whole.
	failing map[*trail]bool
	shown   []*journal.Entry
	// nested has the lines of the Go functions that an entry's statement called.
	nested map[*journal.Entry][]Step
}

// Trace lists the statements that the failing record or query ran. If they are too many, it prefers those on the chain.
// It fills the remaining room with other records on the chain. It may call the program's Go functions again.
func (e Explanation) Trace(o TraceOptions) []Step {
	if !e.Complete {
		return nil
	}
	t := &tracer{
		chain: e.chain, TraceOptions: o, ran: map[*trail][]*journal.Entry{}, owner: map[*journal.Entry]*trail{},
		nested: map[*journal.Entry][]Step{},
	}
	ranked := t.collect()
	t.failing = t.failingTrails(ranked)
	isFailing := func(e *journal.Entry) bool { return t.failing[t.owner[e]] }
	isRepeated := func(e *journal.Entry) bool { // e belongs to a failing record, or to one that is equal to it
		return slices.ContainsFunc(t.attempts[t.owner[e]], func(r *trail) bool { return t.failing[r] })
	}
	const anyRows = 1 << 30
	t.add(anyRows, lists.Filter(ranked, func(e *journal.Entry) bool {
		isEarlierAttempt := t.remarks[e].text != "" && isRepeated(e) && t.remarks[e].lesson != lessonOnTasks
		return isEarlierAttempt ||
			isFailing(e) && (t.levelOf(e) > note || t.skipped[e] != "" || isAt(e, o.Caret) || isAt(e, t.Pointed))
	})...)
	t.add(anyRows, lists.Filter(ranked, func(e *journal.Entry) bool {
		return isFailing(e) && t.relevance[e] > 0 && t.decides(e)
	})...)
	t.expand(anyRows, t.shown)
	t.add(anyRows, lists.Filter(ranked, func(e *journal.Entry) bool { return isFailing(e) && t.relevance[e] > 0 })...)
	rest := lists.Filter(ranked, isFailing)
	t.addAll(anyRows, rest, t.repeats)
	t.expand(o.Rows, t.shown)
	for _, e := range ranked {
		matters := o.Shrunk || isRepeated(e) && t.remarks[e].lesson != lessonOnTasks ||
			e.ID > t.Since && (o.Caret == "" || !t.includes(o.Caret))
		if matters && (t.relevance[e] > 0 || isRepeated(e) && t.decides(e)) && t.add(o.Rows, e) {
			t.expand(o.Rows, []*journal.Entry{e})
		}
	}
	t.add(o.Rows, rest...)
	// A statement that ran several times appears once, unless there is room for the whole run.
	t.addAll(o.Rows, rest, func(e, shown *journal.Entry) bool {
		return e.At == shown.At && t.owner[e] == t.owner[shown] && (e.Kind != shown.Kind || t.result(e) == t.result(shown))
	})
	return t.steps()
}

// addAll shows all of the entries that repeat no shown one, if they fit, and otherwise none.
func (t *tracer) addAll(rows int, entries []*journal.Entry, repeats func(e, shown *journal.Entry) bool) {
	before := slices.Clip(t.shown)
	for _, e := range entries {
		if len(t.shown) <= MaxSteps && !slices.ContainsFunc(t.shown, func(o *journal.Entry) bool { return repeats(e, o) }) {
			t.shown = append(t.shown, e)
		}
	}
	if !t.fits(rows) {
		t.shown = before
	}
}

// collect fills t.ran and t.owner, and returns their entries with the most relevant first.
func (t *tracer) collect() (all []*journal.Entry) {
	add := func(r *trail, entries ...*journal.Entry) {
		for _, e := range entries {
			e = t.located(e)
			if _, known := t.owner[e]; !known && t.isShown(e) {
				t.ran[r], t.owner[e], all = append(t.ran[r], e), r, append(all, e)
			}
		}
	}
	var trails []*trail
	seeds := slices.SortedFunc(maps.Keys(t.relevance), t.compare)
	if !slices.ContainsFunc(seeds, t.isShown) {
		seeds = t.entries[min(t.Recent, t.Until):t.Until]
		seeds = lists.Filter(seeds[max(0, len(seeds)-maxChain):], func(e *journal.Entry) bool {
			return t.trail(e.ID) != nil && e.Event != 0 || e.Object != "" && e.Kind != journal.Append && t.isShown(t.located(e))
		})
		slices.Reverse(seeds)
	}
	for _, e := range seeds {
		r := t.trail(e.ID)
		if r == nil || r.start.Kind == journal.Write { // an access by a client
			add(nil, e)
		} else if len(trails) < maxTrails && !slices.Contains(trails, r) {
			trails = append(trails, r)
			unrecorded := lists.Filter(t.code.unrecorded, func(u *journal.Entry) bool { return t.trailAt(u.ID) == r })
			add(r, slices.Concat(t.firstPartitioner(r), r.until(t.Until), unrecorded)...)
		}
		if slices.Contains(trails, r) && t.relevance[e] > 0 { // a line that a remark has added
			add(r, e)
		}
	}
	for _, entries := range t.ran {
		slices.SortStableFunc(entries, func(a, b *journal.Entry) int { return cmp.Compare(a.ID, b.ID) })
	}
	slices.SortStableFunc(all, t.compare)
	return all
}

// maxTrails is more than a trace has room for.
const maxTrails = 3 * MaxSteps

// trailAt returns the trail of the event that was running when an entry was recorded, or nil.
func (c *chain) trailAt(id int64) *trail {
	if id < 1 || id > c.Until {
		return nil
	}
	return cmp.Or(c.trail(id), c.trail(c.Entry(id).Event))
}

// firstPartitioner returns a hop for the partitioner with which a query starts, if any. The client has applied it.
func (t *tracer) firstPartitioner(r *trail) []*journal.Entry {
	if r.start.Kind != journal.Ask {
		return nil
	}
	for _, e := range r.entries {
		for at := range t.code.at(e.At).after {
			if s := t.code.at(at); s.isPartitioner && len(s.after) == 0 {
				if slices.ContainsFunc(r.entries, func(hop *journal.Entry) bool { return hop.At == at }) {
					return nil
				}
				return []*journal.Entry{{ID: r.start.ID, Kind: journal.Hop, At: at, To: e.Task}}
			}
		}
	}
	return nil
}

// failingTrails returns the trails to show whole: the most relevant query, microbatch and record.
func (t *tracer) failingTrails(ranked []*journal.Entry) map[*trail]bool {
	failing, kinds := map[*trail]bool{nil: true}, map[journal.Kind]bool{}
	for _, e := range ranked {
		r := t.owner[e]
		if r == nil || kinds[r.start.Kind] {
			continue
		}
		// A record of the other kind of topology counts only if it is as near to the wrong value.
		if r.isRecord() && (kinds[journal.Event] || kinds[journal.Read]) && t.relevance[e] < toOperand*toOperand {
			continue
		}
		failing[r], kinds[r.start.Kind] = true, true
	}
	return failing
}

// add shows each entry that fits, unless the trace already has its statement with that outcome. It reports whether it
// has added the last one.
func (t *tracer) add(rows int, entries ...*journal.Entry) (added bool) {
	for _, e := range entries {
		isRepeated := func(shown *journal.Entry) bool { return t.repeats(e, shown) }
		added = len(t.shown) < MaxSteps && !slices.ContainsFunc(t.shown, isRepeated)
		if !added {
			continue
		}
		t.shown = append(t.shown, e)
		if !t.fits(rows) {
			t.shown, added = t.shown[:len(t.shown)-1], false
		}
	}
	return added
}

// repeats reports whether an entry adds little to one that is shown.
func (t *tracer) repeats(e, shown *journal.Entry) bool {
	switch {
	case e.At != shown.At:
		return false
	case t.owner[e] == t.owner[shown]:
		return t.skipped[e] == "" || shown.Kind == journal.Stop
	}
	return outcomeOf(e) == outcomeOf(shown) && (t.remarks[e].text == "" || t.remarks[e].text == t.remarks[shown].text)
}

func (t *tracer) fits(rows int) bool {
	steps := t.steps()
	return len(steps) <= MaxSteps && len(steps) <= rows
}

// expand adds the lines of the Go functions that some entries called. A function is expanded once.
func (t *tracer) expand(rows int, entries []*journal.Entry) {
	for _, e := range entries {
		room := MaxSteps - len(t.steps())
		calls := t.ownCalls(e)
		if _, done := t.nested[e]; done || len(calls) == 0 || room <= 0 {
			continue
		}
		var lines []Step
		for _, call := range calls {
			lines = append(lines, t.linesOf(call)...)
		}
		all := t.steps()
		lines = slices.DeleteFunc(lines, func(s Step) bool {
			return s.At != "" && slices.ContainsFunc(all, func(o Step) bool { return o.Depth == s.Depth && o.At == s.At })
		})
		t.nested[e] = t.shortened(lines, room)
		if !t.fits(rows) {
			t.nested[e] = nil
		}
	}
}

// shortened keeps n lines of a function, of which the last counts the others. It prefers the lines that name the wrong
// field, then those with a result, and then the later ones.
func (t *tracer) shortened(lines []Step, n int) []Step {
	if len(lines) <= n {
		return lines
	}
	rank := func(s Step) int {
		for _, field := range t.Fields {
			if name, ok := field.(string); ok && strings.Contains(strings.ToLower(s.Text), strings.ToLower(name)) {
				return 2
			}
		}
		return min(1, len(s.Text))
	}
	byRank := slices.SortedStableFunc(slices.Values(lines), func(a, b Step) int { return rank(a) - rank(b) })
	omitted := byRank[:len(lines)-n+1]
	lines = slices.DeleteFunc(lines, func(s Step) bool { return slices.Contains(omitted, s) })
	return append(lines, Step{Depth: inFunction, Text: fmt.Sprintf("… %d more lines ran", len(omitted))})
}

// steps returns the lines so far. Each trail has a heading, and the trails are in the order of their first lines.
func (t *tracer) steps() (out []Step) {
	// A statement that is shown for several executions has the place of the first, so that a loop keeps its order.
	places := map[*journal.Entry]*journal.Entry{}
	for _, e := range t.shown {
		places[e] = cmp.Or(append(t.executions(e), e)...)
	}
	entries := slices.SortedStableFunc(slices.Values(t.shown), func(a, b *journal.Entry) int {
		ran, a, b := t.ran[t.owner[a]], places[a], places[b]
		return cmp.Or(cmp.Compare(a.ID, b.ID), cmp.Compare(slices.Index(ran, a), slices.Index(ran, b)))
	})
	marked := slices.IndexFunc(t.shown, func(e *journal.Entry) bool { return isAt(e, t.Caret) })
	owner := func(e *journal.Entry) string { return fmt.Sprintf("%p", t.owner[e]) }
	for _, first := range lists.FirstOfEach(entries, 1, owner) {
		r := t.owner[first]
		if r != nil && r.start.Kind != journal.Run {
			out = append(out, t.heading(r))
		}
		for _, e := range entries {
			if t.owner[e] != r || r != nil && e == r.start {
				continue
			}
			s := Step{At: positionOf(e), Text: t.result(e), Depth: inTrail, Marked: marked >= 0 && e == t.shown[marked]}
			s.Deciding, s.DeadEnd = e == t.shown[max(0, marked)], t.deadEndOf(e)
			if all := t.executions(e); len(all) > 0 {
				s.Text += fmt.Sprintf(" (%d of %d)", slices.Index(all, e)+1, len(all))
			}
			if e.Kind == journal.Error && strings.Contains(t.Finding, e.Text) {
				s.Text = "failed with this error"
			}
			if statement, _, isMacro := strings.Cut(e.At, Via); isMacro {
				out, s.At, s.Depth = append(out, Step{At: s.At, Depth: inTrail}), statement, inFunction
			}
			out = append(append(out, s), t.nested[e]...)
			if at, _, _ := strings.Cut(t.skipped[e], Via); at != "" && t.isOwn(at) && t.failing[r] {
				out = append(out, Step{At: at, Text: "did not run", Depth: inTrail})
			}
		}
	}
	return out
}

func (t *tracer) heading(r *trail) Step {
	s := Step{At: r.start.At, Text: t.title(r)}
	if first := t.firstAttempt(r); first != nil && r.attempt == 1 {
		s.Text += ", again" // it may be a resend, or a new request with the same content
	}
	if remark := t.remarks[r.start].text; remark != "" {
		s.Text += "; " + remark
	} else if on := slices.IndexFunc(r.entries, func(e *journal.Entry) bool { return e.Why == journal.WhyOn }); on >= 0 {
		s.At = r.entries[on].At
	}
	hidden := map[string]bool{}
	for _, e := range t.ran[r] {
		if e.Kind != journal.Launch {
			hidden[e.At] = true
		}
	}
	for _, e := range t.shown {
		if t.owner[e] == r {
			delete(hidden, e.At)
		}
	}
	if len(hidden) > 0 {
		s.Text += " (" + plural.Count(len(hidden), "line") + " omitted)"
	}
	if !t.isOwn(s.At) {
		s.At = ""
	}
	return s
}

// executions returns the entries of a trail that are like e, or nil if the trace shows them all.
func (t *tracer) executions(e *journal.Entry) []*journal.Entry {
	isAlike := func(o *journal.Entry) bool { return o.At == e.At && o.Kind == e.Kind && slices.Equal(o.Names, e.Names) }
	alike := lists.Filter(t.ran[t.owner[e]], isAlike)
	isHidden := func(o *journal.Entry) bool { return !slices.Contains(t.shown, o) }
	if e.Kind == journal.Launch || !slices.ContainsFunc(alike, isHidden) {
		return nil
	}
	return alike
}
