package linediff

import (
	"strings"
	"testing"
)

func TestGuardIsNotSeparatedFromMovedLine(t *testing.T) {
	lines := func(words string) string { return strings.ReplaceAll(words, " ", "\n") }
	const base = "start print one two end"
	for _, c := range []struct{ guarded, other, want string }{
		{"start If( print ), one two end", "start one two print end", ""},
		{"start Filter print one two end", "start one two print end", ""},
		{"start Filter print one two end", "start one two end", "start Filter one two end"},
	} {
		for _, sides := range [][2]string{{c.guarded, c.other}, {c.other, c.guarded}} {
			got, ok := Merge(lines(base), lines(sides[0]), lines(sides[1]))
			if ok != (c.want != "") || ok && got != lines(c.want) {
				t.Errorf("%q: got %q, %v; want %q", sides, got, ok, c.want)
			}
		}
	}
}
