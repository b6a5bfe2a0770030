package tui

import (
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// Scripts read what a piped repl prints.
func TestPrintValueKeepsFieldNames(t *testing.T) {
	item := value.NewRecord(value.RecordTypeOf("main.Item", "tags"), value.NewList("a", "b"))
	for _, v := range []any{item, value.MapOf("item", item, "long", strings.Repeat("x", 500))} {
		var out strings.Builder
		if err := PrintValue(&out, v, false); err != nil || !strings.Contains(out.String(), `Item{tags: ["a" "b"]}`) {
			t.Errorf("got %s, %v", &out, err)
		}
	}
}
