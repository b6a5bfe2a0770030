package clusterview

import (
	"regexp"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/cluster/local"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/tuitest"
)

// TestLocalFaults kills or partitions the lead conductor's node. The pane must show the fault even before the rest of
// the cluster has detected it.
func TestLocalFaults(t *testing.T) {
	for _, c := range []struct {
		nodes       []*local.Node
		want, never string
	}{
		{[]*local.Node{{Name: "node1"}}, "✗ node1 failed.*offline.*electing a lead conductor", "unknown|lost|has no leader"},
		{[]*local.Node{{Name: "node1", PID: 1, Cut: true}}, "node1 partitioned.*isolated.*still running", "failed|lost|✗"},
		{[]*local.Node{{Name: "node1"}, {Name: "node2"}}, "The cluster has no leader", "electing a lead conductor"},
	} {
		s, v := replicated(3, 1), View{}
		for i := range s.Nodes {
			s.Nodes[i].Voter = true
		}
		s.addLocal(c.nodes)
		v.Update(s)
		text := tuitest.PlainLines(v.Render(78, 17, "here"))
		if !regexp.MustCompile("(?s)"+c.want).MatchString(text) || regexp.MustCompile(c.never).MatchString(text) {
			t.Errorf("want %q without %q:\n%s", c.want, c.never, text)
		}
	}
}

func TestAutomaticRepair(t *testing.T) {
	log := []meta.Operation{{What: "replace the damaged replica of worker 0 on node node3", Module: "Words", By: "node3"}}
	if got := operations(&meta.State{Log: log})[0].Text; !strings.Contains(got, "0 of Words on node3 (automatic):") {
		t.Error(got)
	}
}
