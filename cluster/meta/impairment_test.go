package meta

import (
	"slices"
	"strings"
	"testing"
)

var stalled = Impairment{Disk: DiskStalled}

func cut(from ...string) Impairment { return Impairment{CutFrom: from} }

func TestLeadersMoveToLessImpairedNodes(t *testing.T) {
	for _, c := range []struct {
		name string
		all  Impairments
		// want lists the nodes that would make a better leader than node "a". For example, "cd" means nodes "c" and
		// "d".
		want   string
		faults string
	}{
		{"healthy", nil, "", ""},
		{"stalled", Impairments{"a": stalled}, "bcd", "the disk of a has stalled"},
		{"slow", Impairments{"a": {Disk: DiskSlow}}, "", "the disk of a is slow"},
		{"shared disk", Impairments{"a": stalled, "b": stalled, "c": {Disk: DiskSlow}}, "d",
			"the disk of a has stalled, the disk of b has stalled, the disk of c is slow"},
		{"cut link", Impairments{"a": cut("b"), "b": cut("a")}, "cd", "the link between a and b is cut"},
		{"another link", Impairments{"b": cut("c"), "c": cut("b")}, "", "the link between b and c is cut"},
		{"two links of a", Impairments{"a": cut("b", "e"), "b": cut("a"), "c": cut("e"), "d": cut("e", "f")}, "c",
			"the link between a and b is cut, the link between a and e is cut, the link between c and e is cut, " +
				"the link between d and e is cut, the link between d and f is cut"},
	} {
		got := ""
		for _, to := range []string{"b", "c", "d"} {
			if c.all.Relieves(to, "a") {
				got += to
			}
		}
		if faults := strings.Join(c.all.Faults(), ", "); got != c.want || faults != c.faults {
			t.Errorf("%s: a is relieved by %q, want %q; the faults are %q", c.name, got, c.want, faults)
		}
	}
}

func TestImpairmentsAreNotCommitted(t *testing.T) {
	c := newRunningModule(t)
	shown := c.s.WithImpairments(Impairments{"b": stalled, "e": stalled})
	if got := shown.Modules["m"].Now().Impaired; len(got) != 1 || got["b"].Disk != DiskStalled {
		t.Errorf("the instance on a, b and c has the impairments %v", got)
	}
	if c.module().Now().Impaired != nil || shown.Version != c.s.Version {
		t.Error("the committed state has changed")
	}
}

func TestUpdateContinuesWithoutStraggler(t *testing.T) {
	// Each case lists the two replicas that exit. The remaining replica is the straggler: first a follower (3), then
	// the leader (1).
	for _, ended := range [][]uint64{{1, 2}, {2, 3}} {
		c := newRunningModule(t)
		c.do(&Update{Module: "m", Source: []byte("y")})
		c.reportState(2, Prepared, ended...)
		c.reportState(1, Ended, ended[0])
		if reports, _ := c.module().Stragglers(); reports != nil {
			t.Fatalf("%d replicas are stragglers while a quorum runs", len(reports))
		}
		c.reportState(1, Ended, ended[1])
		reports, nodes := c.module().Stragglers()
		if len(reports) != 1 || slices.Contains(ended, reports[0].Replica) || nodes[0] != fiveNodes[reports[0].Replica-1] {
			t.Fatalf("the stragglers are %v on %v", reports, nodes)
		}
		c.do(reports[0])
		c.reportState(2, Serving, ended...)
		c.reportLeader(2, 2, 3, Serving)
		c.expect(Running, Serving)
	}
}

func TestObstructedScalingLeavesModuleUnchanged(t *testing.T) {
	for _, test := range []struct {
		all  Impairments
		want string
	}{
		{Impairments{"a": stalled}, "the disk of a has stalled"}, // the data is copied from the leader on "a"
		{Impairments{"e": stalled}, "worker 0 on e: stopped while data was being copied (the disk of e has stalled)"},
		{Impairments{"a": cut("c"), "c": cut("a")}, "the link between a and c is cut"},
		{Impairments{"c": cut("e"), "e": cut("c")}, "the link between c and e is cut"},
		{Impairments{"b": stalled}, ""}, // "b" has only a follower of the old instance
		{Impairments{"d": cut("e"), "e": cut("d")}, ""},
		{Impairments{"c": {Disk: DiskSlow}}, ""},
	} {
		c := newRunningModule(t)
		if c.module().Obstructed(test.all) != nil {
			t.Fatal("a running module is obstructed")
		}
		c.do(&ScaleReplicated{Scale{Module: "m", Threads: 2, Nodes: []string{"c", "d", "e"}}})
		r := c.module().Obstructed(test.all)
		if (r != nil) != (test.want != "") {
			t.Errorf("%v: the report is %+v", test.all, r)
		} else if r != nil {
			c.do(r)
			if c.expect(Running, Serving); !strings.Contains(c.module().Reason, test.want) || c.module().Now().Number != 1 {
				t.Errorf("%v: %s", test.all, c.module().Reason)
			}
		}
	}
}

func TestNewReplicasAreOnlyRequested(t *testing.T) {
	c := newRunningModule(t)
	damaged := report(1, 2, Down)
	damaged.Damaged = true
	c.do(damaged)
	c.do(&Replace{Module: "m", Node: "c", Nodes: fiveNodes})
	var got []bool
	for _, o := range c.s.Log {
		got = append(got, o.Requested())
	}
	if !slices.Equal(got, []bool{false, true, true}) {
		t.Errorf("requested: %v of %+v", got, c.s.Log)
	}
}

func TestReplacementIsCompleted(t *testing.T) {
	c := newRunningModule(t)
	damaged := report(1, 2, Down)
	damaged.Damaged = true
	c.do(damaged)
	i := c.s.Modules["m"].Now()
	settled := report(1, i.Leader(0).ID, Serving)
	settled.Incarnation, settled.Leads = i.Leader(0).Incarnation, i.Leader(0).Leads
	settled.Leads.Settled = Generation(i.Replicas[0])
	before := c.s
	c.do(settled)
	if was, is := before.Log[1], c.s.Log[1]; !was.Requested() || is.Requested() {
		t.Errorf("the replacement was %+v, and is %+v", was, is)
	}
}
