package live_test

import (
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/live"
)

func TestBrowseHint(t *testing.T) {
	source := edited("String, Long", `String, FixedKeys{"days": MapSchema(Long, Long).Subindexed()}`,
		`Key("*name")`, `Key("*name", "days", 1)`)
	u := open(t, source, func(o *live.Options) { o.BrowseHint = "Try the pane." }).enter(`append "ann"`)
	for path, want := range map[string]bool{
		`Key("ann")`: true, `Key("ann", "days")`: true, `Key("ann", "days", 1)`: false, `Key("ann", "days", 1), All`: false,
	} {
		if out := u.enter("select " + path).out.String(); strings.Contains(out, "Try the pane.") != want {
			t.Errorf("select %s: want the hint: %v, got:\n%s", path, want, out)
		}
	}
}
