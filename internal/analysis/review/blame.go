package review

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// suspect is a statement that wrote to a place at which two replays differ.
type suspect struct {
	at string
	difference
	// surplus is how many more changes the statement made than in the correct replay.
	surplus int
}

func pstateOf(a task.Access) object { return object{a.Module, a.PState} }

// changes reports whether a journal entry is a write that has an effect.
func changes(e *journal.Entry) bool {
	switch {
	case e.Kind != journal.Write:
		return false
	case e.Container == journal.InSet && !e.Removed:
		return e.Old == nil
	}
	return e.Removed || !value.Equal(e.Old, e.New)
}

// overlap reports whether one path of keys starts with the other.
func overlap(a, b []any) bool {
	n := min(len(a), len(b))
	return slices.EqualFunc(a[:n], b[:n], value.Equal)
}

// suspects returns the statements behind some differences, given the entries of both replays. Those that made a
// different number of changes come first, each group in the order of execution. The result is never empty.
func (r *reviewer) suspects(diffs []difference, got, want []*journal.Entry) []suspect {
	var all []suspect
	for i, e := range slices.Concat(got, want) {
		d := slices.IndexFunc(diffs, func(d difference) bool {
			at := func(l leaf) bool { return overlap(l.path, e.Path) }
			return d.object == object{e.Module, e.Object} && (slices.ContainsFunc(d.got, at) || slices.ContainsFunc(d.want, at))
		})
		if d < 0 || !changes(e) {
			continue
		}
		s := slices.IndexFunc(all, func(s suspect) bool { return s.at == e.At })
		if s < 0 {
			s, all = len(all), append(all, suspect{at: e.At, difference: diffs[d]})
		}
		if i < len(got) {
			all[s].surplus++
		} else {
			all[s].surplus--
		}
	}
	if len(all) == 0 {
		return []suspect{{at: string(r.pstates[diffs[0].object].At), difference: diffs[0]}}
	}
	return slices.Concat(filter(all, func(s suspect) bool { return s.surplus != 0 }),
		filter(all, func(s suspect) bool { return s.surplus == 0 }))
}

// alsoAffected names the suspects after the first.
func alsoAffected(all []suspect) string {
	var parts []string
	for _, s := range firstOfEach(all, 1, func(s suspect) string { return lineOf(s.at) })[1:] {
		parts = append(parts, fmt.Sprintf("%s (%s)", s.name, lineOf(s.at)))
	}
	if len(parts) == 0 {
		return ""
	}
	return " Also affected: " + strings.Join(parts, ", ") + "."
}

// since returns the journal entries and the accesses from the given call on.
func (p *replay) since(c *call) (entries []*journal.Entry, accesses []task.Access) {
	for _, o := range p.outcomes[max(0, slices.Index(p.outcomes, p.of(c))):] {
		entries, accesses = append(entries, o.entries...), append(accesses, o.accesses...)
	}
	return entries, accesses
}

// route is equal for calls that ran the same statements in the baseline.
func (r *reviewer) route(c *call) string {
	if r.routes == nil {
		r.routes = map[*call]string{}
	}
	if r.routes[c] == "" {
		r.routes[c] = r.base.of(c).route()
	}
	return r.routes[c]
}

func (o *outcome) route() string {
	var lines []string
	for _, a := range o.accesses {
		lines = append(lines, a.At)
	}
	slices.Sort(lines)
	return o.shape() + strings.Join(slices.Compact(lines), " ")
}

// has reports whether the call led to a journal entry of the given kind.
func (o *outcome) has(kind journal.Kind) bool {
	return slices.ContainsFunc(o.entries, func(e *journal.Entry) bool { return e.Kind == kind })
}

func isStreamEvent(e *journal.Entry) bool { return e.Kind == journal.Event && e.Offset >= 0 }

// streams reports whether a stream topology processes the call.
func (r *reviewer) streams(c *call) bool {
	return slices.ContainsFunc(r.base.of(c).entries, isStreamEvent)
}

// withoutSuspects removes some suspects, and those that merely wrote to the same places.
func withoutSuspects(all, removed []suspect) []suspect {
	return filter(all, func(s suspect) bool {
		return !slices.ContainsFunc(removed, func(o suspect) bool {
			return o.at == s.at || s.surplus == 0 && o.cell == s.cell
		})
	})
}
