package rama_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// TestFailedTickWarns checks that a failed tick prints a warning. The failure would otherwise go unnoticed, because a
// tick is not retried and has no client.
func TestFailedTickWarns(t *testing.T) {
	runenv.ForgetWarnings()
	defer runenv.ForgetWarnings()
	c, sim := simulatedOn(t, 1)
	m := Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareTickDepot("*tick", time.Second)
		s := topologies.Stream("t")
		s.DeclarePState("$$n", Long, Global)
		s.Source("*tick", "*t", GlobalPartition(), LocalTransform("$$n", Term(ops.Inc)))
	})
	if err := c.Launch(t.Context(), m, Launch{Tasks: 2, Threads: 1}); err != nil {
		t.Fatal(err)
	}
	sim.Advance(2500)
	isTickWarning := func(m dataflow.Mistake) bool {
		return strings.HasPrefix(m.At, "failedtick_test.go:") && strings.Contains(m.Text, "*tick") &&
			strings.Contains(m.Text, "NilToVal(0)")
	}
	if ws := runenv.Warnings(); !slices.ContainsFunc(ws, isTickWarning) {
		t.Errorf("only %v was told", ws)
	}
}
