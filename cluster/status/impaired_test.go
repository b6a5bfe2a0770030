package status

import (
	"fmt"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

func cutLink(a, b string) meta.Impairments {
	return meta.Impairments{a: {CutFrom: []string{b}}, b: {CutFrom: []string{a}}}
}

func TestImpairedConditions(t *testing.T) {
	unreplicated := func() *meta.Module {
		return &meta.Module{Name: "M", State: meta.Running, Instances: []*meta.Instance{{
			Workers: []meta.Worker{{Node: "a", State: meta.Serving}, {Node: "b", State: meta.Serving}},
		}}}
	}
	for _, c := range []struct {
		m                *meta.Module
		impaired         meta.Impairments
		want, wantAdvice string
		ready            bool
	}{
		{replicatedModule(), meta.Impairments{"c": {Disk: meta.DiskStalled}},
			"is under-replicated: the disk of c has stalled, the replica of worker 0 on c is stalled", "Check the disk", true},
		{replicatedModule(), meta.Impairments{"a": {Disk: meta.DiskStalled}},
			"is degraded: the disk of a has stalled, worker 0 on a " +
				"is stalled, the replica of worker 0 on a is stalled", "The disk of a has stalled", false},
		{replicatedModule(), meta.Impairments{"c": {Disk: meta.DiskSlow}},
			"is running; the disk of c is slow", "Check the disk", true},
		{replicatedModule(), cutLink("a", "b"),
			"is under-replicated: the link between a and b is cut, the replica of worker 0 on b " +
				"is unreachable", "Check the network", true},
		{replicatedModule(), cutLink("b", "c"),
			"is running; the link between b and c is cut", "Check the network", true},
		{unreplicated(), cutLink("a", "b"), "is degraded: the link between a and b is cut, worker 0 on a is partitioned, " +
			"worker 1 on b is partitioned", "", false},
		{unreplicated(), cutLink("a", "c"), "is running; the link between a and c is cut", "", true},
	} {
		s := (&meta.State{Modules: map[string]*meta.Module{"M": c.m}}).WithImpairments(c.impaired)
		r := Evidence{}.Checked(s.Modules["M"], nil)
		if advice := fmt.Sprint(r.Problems); r.Summary() != c.want || !strings.Contains(advice, c.wantAdvice) {
			t.Errorf("%v: the module %s, want %s; the advice is %q", c.impaired, r.Summary(), c.want, advice)
		}
		for _, module := range []string{"", "M"} {
			if err := Ready(s, module); (err == nil) != c.ready {
				t.Errorf("%v: Ready(%q) = %v", c.impaired, module, err)
			}
		}
	}
}

func TestImpairedNodesAreListed(t *testing.T) {
	all := cutLink("a", "b")
	all["c"] = meta.Impairment{Disk: meta.DiskStalled}
	nodes := Nodes{{Name: "a", Impairment: all["a"]}, {Name: "b", Impairment: all["b"]}, {Name: "c", Impairment: all["c"]}}
	got := fmt.Sprint(nodes.Notes(nodes[0]), nodes.Notes(nodes[2]), nodes.Problems()[:2], Warnings(all))
	if want := ", cut off from b, disk stalled[The link between a and b is cut. The disk of c has stalled.] " +
		"[warning: nodes with a stalled disk: 1 warning: cut links between nodes: 1]"; got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

// TestRebuildIsPromisedOnlyOnOtherNodes checks the advice to the operator after node c is lost. If the replacement for
// c's replica is on node d, the advice must say that a rebuild is in progress. If the replacement is on c itself, the
// advice must be to start c.
func TestRebuildIsPromisedOnlyOnOtherNodes(t *testing.T) {
	for node, want := range map[string]bool{"c": false, "d": true} {
		m := replicatedModule("c")
		group := &m.Now().Replicas[0]
		state := map[string]meta.WorkerState{"c": meta.Lost, "d": meta.Serving}[node]
		(*group)[2].Leaving = true
		*group = append(*group, meta.Replica{ID: 4, Joining: true, Worker: meta.Worker{Node: node, State: state}})
		advice := fmt.Sprint(Evidence{}.Problems(m, nil))
		if strings.Contains(advice, "are being rebuilt") != want || strings.Contains(advice, "Start or reconnect node c") == want {
			t.Errorf("with a replacement on %s, the advice is %q", node, advice)
		}
	}
}
