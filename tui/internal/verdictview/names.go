package verdictview

import (
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/idnames"
)

// withNames replaces the UUIDs that a check compared with the names that the panes use. Want and Got must remain
// values, so a name is the string "<name>" there. The second result lists the names, for valueview.UnquoteIDs.
func withNames(c grade.Check, given []grade.NamedID) (grade.Check, []string) {
	names, quoted := idnames.New(), idnames.New()
	for _, text := range []string{c.Want, c.Got} {
		v, _ := value.Parse(text) // other text has no IDs to name
		names.Add(v)
	}
	for _, n := range given {
		names.Set(n.UUID(), n.Name)
	}
	for _, name := range names.Names() {
		id, _ := names.Lookup(name)
		quoted.Set(id, `"<`+name+`>"`)
	}
	c.Want, c.Got, c.Finding = quoted.Apply(c.Want), quoted.Apply(c.Got), names.Apply(c.Finding)
	all := names.Names()
	for _, n := range given { // a grader may have reused an ID under another name
		all = append(all, n.Name)
	}
	return c, all
}

// ids returns the names that the grader gave to UUIDs.
func (a *Attempt) ids() []grade.NamedID {
	if a.Result.Verdict == nil {
		return nil
	}
	return a.Result.Verdict.Labels.IDs
}
