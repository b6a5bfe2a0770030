package report

import (
	"strings"
	"testing"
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
