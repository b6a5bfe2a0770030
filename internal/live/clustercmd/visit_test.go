package clustercmd

import (
	"strings"
	"testing"
)

func TestVisitHasTheLeadingLiteralKeys(t *testing.T) {
	for path, want := range map[string]string{
		`Key("a, (b", 2), Must(L{1, 2}), All, Key("c")`: `"a, (b"|2|L{1, 2}`,
		`Key("a", fmt.Sprint(1), "c")`:                  `"a"`,
		`MapVals, Key("c")`:                             "",
	} {
		var r Runner
		r.noteVisit(Invocation{Command: "select", Operands: []string{"M", "$$p", path}})
		if v := r.TakeVisit(); v.Object != "$$p" || strings.Join(v.Keys, "|") != want || r.TakeVisit() != nil {
			t.Errorf("%s: got %+v, want %s once", path, v, want)
		}
	}
}
