package linediff

import (
	"strings"
	"testing"
)

func TestGuardIsNotSeparatedFromMovedLine(t *testing.T) {
	lines := func(words string) string { return strings.ReplaceAll(words, " ", "\n") }
	const base = "start print one two end"
	for _, c := range []struct{ base, guarded, other, want string }{
		{base, "start If( print ), one two end", "start one two print end", ""},
		{base, "start Filter print one two end", "start one two print end", ""},
		{base, "start Filter print one two end", "start one two end", "start Filter one two end"},
		{base, "start If( print ), one two end", "start one two print//why end", ""},
		{"hop one two end", "hop write one two end", "one two hop end", ""},
		{"print a print b c end", "If( print ), a print b c end", "a b c print end", ""},
		{"print a print end", "Filter print a print end", "a print end", "Filter a print end"},
	} {
		for _, sides := range [][2]string{{c.guarded, c.other}, {c.other, c.guarded}} {
			got, ok := Merge(lines(c.base), lines(sides[0]), lines(sides[1]))
			if ok != (c.want != "") || ok && got != lines(c.want) {
				t.Errorf("%q: got %q, %v; want %q", sides, got, ok, c.want)
			}
		}
	}
}
