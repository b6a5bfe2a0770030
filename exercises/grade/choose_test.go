package grade

import (
	"strings"
	"testing"
)

// TestChoose checks that Choose accepts the correct choice, given as a constant or as the constant's quoted name. Each
// wrong answer must get an explanation.
func TestChoose(t *testing.T) {
	choices := []Choice{
		{"NotAnswered", "", "unanswered", "Choose."},
		{"Lost", "increments are lost", "nothing-is-lost", "Add them up."},
		{"Elsewhere", "they are in other places", "", ""},
	}
	for _, c := range []struct{ answer, code, finding string }{
		{"they are in other places", "", ""},
		{"Elsewhere", "", ""},
		{" elsewhere ", "", ""},
		{"", "unanswered", "Choose."},
		{"increments are lost", "nothing-is-lost", "Add them up."},
		{"Lost", "name-in-quotes", "Why = Lost. The answer that you chose is also wrong. Add them up."},
		{"NotAnswered", "name-in-quotes", "Choose."},
		{"late", "no-choice", "without quotes: Lost or Elsewhere."},
	} {
		r := Run(t.Context(), func(g *T) {
			g.Check("why", func(k *C) { k.Choose("Why", c.answer, choices) })
		}, Options{})
		if got := r.Checks[0]; got.Code != c.code || !strings.Contains(got.Finding, c.finding) ||
			(got.Status == Passed) != (c.code == "") {
			t.Errorf("%q: %+v", c.answer, got)
		}
	}
}
