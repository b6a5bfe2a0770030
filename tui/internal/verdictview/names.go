package verdictview

import (
	"math"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/idnames"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
)

// withNames replaces the UUIDs that a check compared with the names that the panes use. Want and Got must remain
// values, so a name is the string "<name>" there. The second result lists the names, for valueview.UnquoteIDs.
func withNames(c grade.Check, l grade.Labels) (grade.Check, []string) {
	names, quoted := idnames.New(), idnames.New()
	for _, text := range []string{c.Want, c.Got} {
		v, _ := value.Parse(text) // other text has no IDs to name
		names.Add(v)
	}
	failedAt, known := l.Failed[c.Name]
	if !known {
		failedAt = math.MaxInt
	}
	stepper.SetNames(names, l.IDs, failedAt)
	for _, name := range names.Names() {
		id, _ := names.Lookup(name)
		quoted.Set(id, `"<`+name+`>"`)
	}
	c.Want, c.Got, c.Finding = quoted.Apply(c.Want), quoted.Apply(c.Got), names.Apply(c.Finding)
	all := names.Names()
	for _, n := range l.IDs { // a grader may have reused an ID under another name
		all = append(all, n.Name)
	}
	return c, all
}

func (a *Attempt) labels() grade.Labels {
	if a.Result.Verdict == nil {
		return grade.Labels{}
	}
	return a.Result.Verdict.Labels
}
