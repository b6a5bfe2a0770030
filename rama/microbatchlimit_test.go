package rama_test

import (
	"strings"
	"sync/atomic"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// TestMicrobatchIsNotEndless checks that a microbatch fails if it changes more than task.MostChanged rows. It must fail
// early, without first holding all the changed rows in memory.
func TestMicrobatchIsNotEndless(t *testing.T) {
	old := task.MostChanged // shared by all clusters, so this test is not parallel
	task.MostChanged = 100
	defer func() { task.MostChanged = old }()
	var rows atomic.Int64
	c := NewCluster()
	defer c.Close()
	m := microbatchModule(func(mb *MicrobatchTopology) { mb.DeclarePState("$$seen", MapSchema(Long, Long)) },
		Invoke("%mb").Out("*n"),
		ops.Range(0, "*n").Out("*i"),
		Call(func(int) { rows.Add(1) }, "*i"),
		LocalTransform("$$seen", Key("*i"), TermVal(1)),
	)
	if err := c.Launch(t.Context(), m, Launch{Tasks: 1}); err != nil {
		t.Fatal(err)
	}
	if _, err := c.Depot("M", "*in").Append(t.Context(), 100_000); err != nil {
		t.Fatal(err)
	}
	err := c.WaitForMicrobatch(t.Context(), "M", "mb", 1)
	if err == nil || !strings.Contains(err.Error(), "changed more than 100 PState rows") {
		t.Errorf("got %v", err)
	}
	if n := rows.Load(); n > 101*10 {
		t.Errorf("%d rows were made in the first attempts, of which each has 101", n)
	}
}
