//go:build medium

package plain

import (
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/verdictview"
)

// Plain mode describes the differences of a failed check in sentences.
func TestPlainDifferences(t *testing.T) {
	var out strings.Builder
	p := &workshopMode{plain: &plain{terminal: terminal{out: &out}}}
	c := grade.Check{Name: "a", Status: grade.NotYet, Want: `{"a": {"b": 1}}`, Got: `{"a": {"c": 1}}`}
	p.checkWords(verdictview.Checks{Check: c}, &verdictview.Attempt{})
	if s := out.String(); !strings.Contains(s, "\n  At \"a\", \"b\": missing, want 1.\n") {
		t.Errorf("got %s", s)
	}
}
