package history

import (
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/path"
)

func TestRemovalOfAMissingValue(t *testing.T) {
	steps := []path.Step{{Nav: `Key("a")`, Visited: 1, First: []any{nil}}, {Nav: "None", Visited: 1, First: []any{"removed"}}}
	if got := new(Index).shortDeadEnd(steps); got != "there was no value to remove" {
		t.Errorf("got %q", got)
	}
}
