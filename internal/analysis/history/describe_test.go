package history

import (
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
)

func TestSelectReportsWhatItFound(t *testing.T) {
	for want, step := range map[string]path.Step{
		"found nil in":            {Visited: 1, First: []any{nil}},
		`found "a" and 4 more in`: {Visited: 5, First: []any{"a"}},
	} {
		e := &journal.Entry{Kind: journal.Branch, Why: "LocalSelect", Object: "$$p", Steps: []path.Step{step}}
		if got := new(Index).Decision(e); !strings.Contains(got, want) {
			t.Errorf("%q lacks %q", got, want)
		}
	}
}
