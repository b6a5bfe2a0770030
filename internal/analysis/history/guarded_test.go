package history

import (
	"strings"
	"testing"
	"time"
)

func TestGuardedTrace(t *testing.T) {
	cases := []struct {
		want  string
		limit time.Duration
		trace func() []Step
	}{
		{"a step", time.Hour, func() []Step { return []Step{{Text: "a step"}} }},
		{"a bug in the workshop (oops)", time.Hour, func() []Step { panic("oops") }},
		{"took longer than 1ms", time.Millisecond, func() []Step { <-t.Context().Done(); return nil }},
	}
	for _, c := range cases {
		if got := guarded(c.limit, c.trace); len(got) != 1 || !strings.Contains(got[0].Text, c.want) {
			t.Errorf("got %v, want %q", got, c.want)
		}
	}
}
