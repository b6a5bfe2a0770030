package history

import (
	"cmp"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
)

// This file finds the statements that kept a record from a write or an ack.

// followDiversions follows the entries that kept a record from a statement with the given target, and reports whether
// there are any. A retry that skips what its first attempt has done is not diverted.
func (c *chain) followDiversions(r *trail, entries []*journal.Entry, target string, relevance float64) (found bool) {
	done := map[string]bool{}
	for _, attempt := range append([]*trail{{entries: entries}}, c.attempts[r]...) {
		if attempt == r || attempt.start != nil && attempt.source != r.source {
			continue
		}
		for _, e := range attempt.entries {
			if sent := c.appends[locationOf(e)]; e.Kind == journal.Append && sent != nil {
				done[sent.At] = true
			} else if e.Kind != journal.Hop && !reachedNothing(e) && !c.isUndone(e) {
				done[e.At] = true
			}
		}
	}
	seen := map[outcome]bool{}
	for _, e := range slices.Backward(entries) {
		if seen[outcomeOf(e)] {
			continue
		}
		seen[outcomeOf(e)] = true
		if skipped, ok := c.diverts(e, target, done); ok {
			c.diverted[e], found = true, true
			c.follow(e, relevance)
			if e.Kind == journal.Stop && c.skipped[e] == "" {
				c.skipped[e] = skipped
			}
		}
	}
	return found
}

// diverts reports whether an entry kept a record from a target. skipped is the first such statement after it, or "".
func (c *chain) diverts(e *journal.Entry, target string, done map[string]bool) (skipped string, ok bool) {
	switch {
	case e.Kind == journal.Unchanged:
		return "", e.Object == target && !done[e.At]
	case e.Kind != journal.Stop && e.Kind != journal.Error && !isChoice(e):
		return "", false
	case e.Kind == journal.Error && c.code.at(e.At).target == target:
		return "", true
	}
	for at, s := range c.code.statements {
		// An append to a depot can lead to a write in any PState.
		affects := s.target == target || strings.HasPrefix(s.target, "*") && target != ack
		if affects && s.after[e.At] && !done[at] &&
			(!ok || cmp.Or(len(s.after)-len(c.code.at(skipped).after), strings.Compare(at, skipped)) < 0) {
			skipped, ok = at, true
		}
	}
	return skipped, ok
}

// reachedNothing reports whether the path of a transform ended early, as opposed to writing the same value again.
func reachedNothing(e *journal.Entry) bool {
	return e.Kind == journal.Unchanged && slices.ContainsFunc(e.Steps, func(s path.Step) bool { return s.Visited == 0 })
}

// isChoice reports whether an entry chose one clause of an If or a Cond over the others.
func isChoice(e *journal.Entry) bool {
	return e.Kind == journal.Branch && slices.Contains([]string{"If", "Else", "Case", "Default"}, e.Why)
}
