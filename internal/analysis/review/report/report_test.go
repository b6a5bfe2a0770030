package report

import (
	"regexp"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/analysis/traceview"
)

func TestRepeatedAdviceIsExplainedOnce(t *testing.T) {
	r := New()
	for _, text := range []string{"alpha", "beta", "beta", "beta"} {
		r.Findings = append(r.Findings, Finding{Level: Advice, At: "main.go:1", Text: text})
	}
	var b strings.Builder
	r.Write(&b, nil, nil)
	for text, want := range map[string]int{"main.go:1": 4, "alpha": 1, "beta": 1, "The same as [2].": 2} {
		if got := strings.Count(b.String(), text); got != want {
			t.Errorf("%q appears %d times, want %d:\n%s", text, got, want, &b)
		}
	}
}

func TestFindingLeadsWithItsStatement(t *testing.T) {
	r := New()
	r.Findings = []Finding{{At: "main.go:2:1", Text: "It is wrong. It was retried.", Trace: traceview.Trace{
		{Text: "a record"}, {At: "main.go:2:1", Code: "f()", Text: "wrote", Depth: 1, Deciding: true},
	}}}
	var b strings.Builder
	r.Write(&b, nil, nil)
	if !regexp.MustCompile(`(?s)is wrong.*f\(\).*wrote.*was retried.*Remedy.*a record`).MatchString(b.String()) {
		t.Errorf("got\n%s", &b)
	}
}

func TestParagraphKeepsRepeatedSpaces(t *testing.T) {
	var b strings.Builder
	paragraph(&b, "", "", strings.Repeat("a  long-word ", 40))
	if strings.Count(b.String(), "a  long") != 40 {
		t.Errorf("got\n%s", &b)
	}
}
