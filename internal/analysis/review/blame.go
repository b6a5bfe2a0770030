package review

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/replay"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/report"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
)

// suspect is a statement that wrote to a place at which two replays differ.
type suspect struct {
	at string
	replay.Difference
	// surplus is how many more changes the statement made than in the correct replay.
	surplus int
}

// suspects returns the statements behind some differences, given the entries of both replays. Those that made a
// different number of changes come first, each group in the order of execution. The result is never empty.
func (r *reviewer) suspects(diffs []replay.Difference, got, want []*journal.Entry) []suspect {
	var all []suspect
	for i, e := range slices.Concat(got, want) {
		d := slices.IndexFunc(diffs, func(d replay.Difference) bool {
			at := func(l replay.Leaf) bool { return replay.Overlap(l.Path, e.Path) }
			return d.Object == replay.Object{Module: e.Module, Name: e.Object} &&
				(slices.ContainsFunc(d.Got, at) || slices.ContainsFunc(d.Want, at))
		})
		if d < 0 || !replay.Changes(e) {
			continue
		}
		s := slices.IndexFunc(all, func(s suspect) bool { return s.at == e.At })
		if s < 0 {
			s, all = len(all), append(all, suspect{at: e.At, Difference: diffs[d]})
		}
		if i < len(got) {
			all[s].surplus++
		} else {
			all[s].surplus--
		}
	}
	if len(all) == 0 {
		return []suspect{{at: string(r.PStates[diffs[0].Object].At), Difference: diffs[0]}}
	}
	return slices.Concat(lists.Filter(all, func(s suspect) bool { return s.surplus != 0 }),
		lists.Filter(all, func(s suspect) bool { return s.surplus == 0 }))
}

// alsoAffected names the suspects after the first.
func alsoAffected(all []suspect) string {
	var parts []string
	for _, s := range lists.FirstOfEach(all, 1, func(s suspect) string { return report.LineOf(s.at) })[1:] {
		parts = append(parts, fmt.Sprintf("%s (%s)", s.Name, report.LineOf(s.at)))
	}
	if len(parts) == 0 {
		return ""
	}
	return " Also affected: " + strings.Join(parts, ", ") + "."
}

// withoutSuspects removes some suspects, and those that merely wrote to the same places.
func withoutSuspects(all, removed []suspect) []suspect {
	return lists.Filter(all, func(s suspect) bool {
		return !slices.ContainsFunc(removed, func(o suspect) bool {
			return o.at == s.at || s.surplus == 0 && o.Cell == s.Cell
		})
	})
}
