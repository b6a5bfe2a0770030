package grade_test

import (
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

func TestTestPStateWithoutSpanIsTracedOnlyIfUnique(t *testing.T) {
	for got, traced := range map[int]bool{1: true, 2: false, 3: false} {
		o := grade.Options{Journal: func([]*journal.Entry) {}}
		r := grade.Run(t.Context(), func(g *grade.T) {
			for _, n := range []int{1, 2, 2} {
				p := g.TestPState(MapSchema(String, Long))
				defer p.Close()
				g.NoError("write", writeAsLearner(p, n))
				_, err := p.Select(Key("k"))
				g.NoError("read", err)
			}
			g.Check("value", func(k *grade.C) { k.Equal(got, 0, "The value is wrong.") })
		}, o)
		if trace := r.Checks[2].Trace; (trace != nil) != traced {
			t.Errorf("got %d has the trace %v", got, trace)
		}
	}
}

//line main.go:1
func writeAsLearner(p *TestPState, n int) error { return p.Transform(Key("k"), TermVal(n)) }
