package grade_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

func TestShortenedScenario(t *testing.T) {
	for _, test := range []struct {
		name    string
		seed    uint64
		fails   func(sent []int) bool
		want    string
		maxRuns int
	}{
		{"pass", 1, func([]int) bool { return false }, "passed", 1},
		{"pair", 1, func(s []int) bool { return slices.Contains(s, 7) && slices.Contains(s, 93) }, ":\n  1. 7\n  2. 93", 50},
		{"limit", 1, func(s []int) bool { return len(s) > 10 }, "only 11 of the 100 generated records.", 50},
		{"all needed", 1, func(s []int) bool { return len(s) == 100 }, "Wrong.", 20},
		{"unsound", 10, func(s []int) bool { return len(s) < 100 }, "Omits leaves out records: Wrong.", 2},
	} {
		runs := 0
		r := grade.Run(t.Context(), func(g *grade.T) {
			g.Separately(func(g *grade.T) {
				runs++
				g.Cluster()
				var sent []int
				for i := range 100 {
					if !g.Omits(i) {
						sent = append(sent, i)
					}
				}
				g.Check("sum", func(k *grade.C) { k.True(!test.fails(sent), "Wrong.") })
			})
		}, grade.Options{Seeds: []uint64{test.seed}})
		if got := string(r.Status) + r.Checks[0].Finding + r.Reason; !strings.HasSuffix(got, test.want) || runs > test.maxRuns {
			t.Errorf("%s: got %q after %d runs", test.name, got, runs)
		}
	}
}
