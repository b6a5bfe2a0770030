package grade_test

import (
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/rama"
)

func TestRunOnRealDataIsNotRepeated(t *testing.T) {
	m := rama.Module("M", func(setup *rama.Setup, _ *rama.Topologies) { setup.DeclareDepot("*d", rama.Random) })
	for onDisk, want := range map[bool]int{false: 2, true: 1} {
		runs := 0
		grade.Run(t.Context(), func(g *grade.T) {
			runs++
			var options []rama.ClusterOption
			if onDisk {
				options = append(options, rama.OnDisk(t.TempDir()))
			}
			c := g.ClusterWith(options...)
			g.NoError("it launches", c.Launch(g.Context(), m, rama.Launch{Tasks: 1}))
			_, err := c.Depot("M", "*d").Append(g.Context(), 1)
			g.NoError("it appends", err)
			g.Check("it fails", func(k *grade.C) { k.Equal(1, 2, "") })
		}, grade.Options{})
		if runs != want {
			t.Errorf("on disk: %v: the grader ran %d times, want %d", onDisk, runs, want)
		}
	}
}
