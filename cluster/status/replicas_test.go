package status

import (
	"fmt"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry"
)

// replicatedModule returns a module with one replicated worker. The leader (term 2) is on node "a", and the followers
// are on "b" and "c". The given nodes are marked as lost.
func replicatedModule(lost ...string) *meta.Module {
	i := &meta.Instance{Number: 1, Replication: 3, Replicas: make([][]meta.Replica, 1)}
	for n, node := range []string{"a", "b", "c"} {
		i.Replicas[0] = append(i.Replicas[0], meta.Replica{ID: uint64(n + 1), Worker: meta.Worker{Node: node, State: meta.Serving}})
	}
	i.Replicas[0][0].Leads = meta.Leadership{Term: 2, State: meta.Serving}
	i.Workers = []meta.Worker{{Node: "a", State: meta.Serving, Incarnation: meta.LeaderIncarnation(1, 2)}}
	s := &meta.State{Modules: map[string]*meta.Module{"M": {Name: "M", State: meta.Running, Instances: []*meta.Instance{i}}}}
	s, _ = s.Observed(nil, lost)
	return s.Modules["M"]
}

func TestNoProgressIsClaimedWithoutLeader(t *testing.T) {
	replicas := []Replica{{Node: "b", Condition: Joining}, {Node: "b", Condition: Damaged, Leaving: true}}
	if got := Advice([]Group{{Condition: Unknown, Replicas: replicas}}, nil); got != nil {
		t.Errorf("the advice is %q", got)
	}
}

func TestReplicatedConditions(t *testing.T) {
	reports := func(term uint64, c telemetry.Follower) Evidence {
		c.ID = 3
		b := telemetry.Follower{ID: 2, Voter: true, Active: true, Current: true}
		return Evidence{Asked: true, Leaders: map[int]*telemetry.Group{0: {Term: term, Followers: []telemetry.Follower{b, c}}}}
	}
	changed := func(change func(i *meta.Instance)) *meta.Module {
		m := replicatedModule()
		change(m.Now())
		return m
	}
	replacement := meta.Replica{ID: 4, Joining: true, Worker: meta.Worker{Node: "d", State: meta.Serving}}
	for _, c := range []struct {
		name             string
		m                *meta.Module
		evidence         Evidence
		want, wantAdvice string
	}{
		{"healthy", replicatedModule(), Evidence{}, "3 [leader follower follower] is running", ""},
		{"lost follower", replicatedModule("c"), Evidence{},
			"2 [leader follower lost] is under-replicated: the replica of worker 0 on c is lost",
			`"ramaworkshop node remove c"`},
		{"election", replicatedModule("a"), Evidence{},
			"2 [lost follower follower] is degraded: worker 0 is electing a leader, the replica " +
				"of worker 0 on a is lost", "Clients wait during an election"},
		{"no quorum", replicatedModule("a", "b"), Evidence{},
			"1 [lost lost follower] is down: worker 0 has no quorum, the replica of " +
				"worker 0 on a is lost, the replica of worker 0 on b is lost",
			"until 2 of its 3 replicas are running with their data. " +
				"Start or reconnect node a. Start or reconnect node b. If the other replicas are lost permanently"},
		{"the leader notices first", replicatedModule(), reports(2, telemetry.Follower{Voter: true}),
			"2 [leader follower unreachable] is under-replicated: the replica of worker 0 on c is unreachable", "Check that node c"},
		{"report from before a loss", replicatedModule("c"), reports(2, telemetry.Follower{Voter: true, Active: true}),
			"2 [leader follower lost] is under-replicated: the replica of worker 0 on c is lost", "Start or reconnect node c"},
		{"lag", replicatedModule(), reports(2, telemetry.Follower{Voter: true, Active: true}),
			"2 [leader follower catching up] is under-replicated: the replica of worker 0 on c is catching up", "If the lag on c"},
		{"report of another term", replicatedModule(), reports(1, telemetry.Follower{}),
			"3 [leader follower follower] is running", ""},
		{"silent leader", replicatedModule(), Evidence{Asked: true, Silent: []int{0}},
			"3 [unknown follower follower] is in an unknown state: worker 0 on a did not respond", ""},
		{"no lead conductor", replicatedModule(), Evidence{NoLeader: true},
			"3 [unknown unknown unknown] is in an unknown state", ""},
		{"deposed leader", changed(func(i *meta.Instance) { i.Replicas[0][1].Leads.Term = 1 }), Evidence{},
			"3 [leader unknown follower] is running", ""},
		{"drain", changed(func(i *meta.Instance) {
			i.Replicas[0][2].Leaving = true
			i.Replicas[0] = append(i.Replicas[0], replacement)
		}), Evidence{}, "3 [leader follower follower joining] is running; the replica of worker 0 on d is joining", "No action is needed"},
		{"damaged", changed(func(i *meta.Instance) {
			r := &i.Replicas[0][2]
			r.State, r.Damaged, r.Leaving = meta.Down, true, true
		}), Evidence{}, "2 [leader follower damaged] is under-replicated: the replica of worker 0 on c is damaged", "is being rebuilt"},
	} {
		r := c.evidence.Row(c.m)
		var conditions []Condition
		for _, x := range r.Groups[0].Replicas {
			conditions = append(conditions, x.Condition)
		}
		if got := fmt.Sprint(r.Groups[0].Working, " ", conditions, " ", r.Summary()); got != c.want || r.Groups[0].Term != 2 {
			t.Errorf("%s: %s in term %d, want %s", c.name, got, r.Groups[0].Term, c.want)
		}
		if got := strings.Join(Advice(r.Groups, nil), " "); !strings.Contains(got, c.wantAdvice) || c.wantAdvice == "" && got != "" {
			t.Errorf("%s: the advice is %q, want %q", c.name, got, c.wantAdvice)
		}
	}
}

// After a failover, the tasks answer through the new leader while the metadata still names the old one.
func TestRecordedLeaderMustConfirm(t *testing.T) {
	m := replicatedModule()
	earlier := []meta.Worker{{Node: "b", State: meta.Serving}}
	for _, c := range []struct {
		name    string
		reports map[int]*telemetry.Group
		queried []meta.Worker
		want    Condition
	}{
		{"its own term", map[int]*telemetry.Group{0: {Term: 2}}, m.Now().Workers, Condition(meta.Running)},
		{"no report", nil, m.Now().Workers, Unknown},
		{"a later term", map[int]*telemetry.Group{0: {Term: 3}}, m.Now().Workers, Unknown},
		{"queried before the election", nil, earlier, Condition(meta.Running)},
	} {
		h := &Health{leaderReports: c.reports, queriedWorkers: c.queried}
		if got := h.Evidence(m, false).Row(m); got.Condition != c.want {
			t.Errorf("%s: the module %s, want %s", c.name, got.Summary(), c.want)
		}
	}
}

func TestNodeRows(t *testing.T) {
	s := &meta.State{Modules: map[string]*meta.Module{"M": replicatedModule(), "N": replicatedModule("a")}}
	rows := Nodes{{Name: "a"}, {Name: "b"}, {Name: "d"}}.Rows(s)
	for n, want := range [][2]int{{2, 1}, {2, 0}, {0, 0}} {
		if got := [2]int{rows[n].Replicas, rows[n].Leaders}; got != want {
			t.Errorf("node %s has and leads %v replicas, want %v", rows[n].Name, got, want)
		}
	}
}
