package clustertest_test

import (
	"errors"
	"fmt"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// TestLeadersLeaveImpairedNodes checks that leadership moves away from nodes that have a broken link or a bad disk.
// Each worker has its replica 1 on the node "n1", its replica 2 on "n2", and so on.
func TestLeadersLeaveImpairedNodes(t *testing.T) {
	c := startLedger(t)
	l := startLoad(t, c)
	for _, step := range []struct {
		impaired meta.Impairments
		want     uint64
	}{
		{meta.Impairments{"n1": {CutFrom: []string{"n2"}}, "n2": {CutFrom: []string{"n1"}}}, 3},
		{meta.Impairments{"n1": {Disk: meta.DiskSlow}, "n3": {Disk: meta.DiskStalled}}, 2},
	} {
		l.awaitProgress(t)
		for worker := range 2 {
			for _, r := range c.Replicas("Ledger", worker) {
				r.Impair(step.impaired)
			}
		}
		suite.Eventually(t, fmt.Sprint("both workers are led on n", step.want), func() bool {
			return awaitLeader(t, c, 0).ID == step.want && awaitLeader(t, c, 1).ID == step.want
		})
	}
	l.awaitProgress(t)
	l.verify(t)
}

func TestWatchIsStaleDuringOutage(t *testing.T) {
	c := startLedger(t)
	p, err := path.Compile([]path.Nav{{Name: "Key", Args: []any{"four"}}})
	must(t, err)
	w, err := c.Watch(t.Context(), "Ledger", "$$seen", p, nil, &feed{})
	must(t, err)
	closed, err := c.Watch(t.Context(), "Ledger", "$$seen", p, nil, &feed{})
	must(t, err)
	defer w.Close()
	suite.Eventually(t, "the watch is current", func() bool { return !w.Stale() })
	first, second := c.Replicas("Ledger", 0), c.Replicas("Ledger", 1)
	must(t, errors.Join(first[1].Kill(), first[2].Kill(), second[1].Kill(), second[2].Kill()))
	suite.Eventually(t, "the watch is stale", w.Stale)
	closed.Close()
	must(t, errors.Join(first[1].Start(t.Context()), second[1].Start(t.Context())))
	suite.Eventually(t, "the watch has resynced", func() bool { return !w.Stale() })
	if !closed.Stale() {
		t.Error("a watch that was closed during the outage has been registered again")
	}
}
