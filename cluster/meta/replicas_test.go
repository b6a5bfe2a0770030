package meta

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"
)

// replicaFixture is the state of a cluster with one replicated module, named "m".
type replicaFixture struct {
	*testing.T
	s *State
}

var fiveNodes = []string{"a", "b", "c", "d", "e"}

// newRunningModule returns a cluster whose module has one worker. The replicas 1, 2 and 3 are on the nodes a, b and c.
// Replica 1 leads in term 2.
func newRunningModule(t *testing.T) *replicaFixture {
	c := &replicaFixture{t, &State{}}
	c.do(&LaunchReplicated{Launch{Module: "m", Source: []byte("x"), Tasks: 4, Replication: 3, Nodes: fiveNodes}})
	c.reportState(1, Serving, 1, 2, 3)
	c.expect(Launching, Starting)
	c.reportLeader(1, 1, 2, Serving)
	c.expect(Running, Serving)
	return c
}

func (c *replicaFixture) module() *Module { return c.s.Modules["m"] }

func (c *replicaFixture) try(a Action) (err error) {
	c.Helper()
	before, _ := c.s.Encode()
	was := c.s
	c.s, _, err = c.s.Apply(Command{Do: a})
	if after, _ := was.Encode(); !bytes.Equal(before, after) {
		c.Fatalf("%T changed the previous state", a)
	}
	return err
}

func (c *replicaFixture) do(a Action) {
	c.Helper()
	if err := c.try(a); err != nil {
		c.Fatalf("%T: %v", a, err)
	}
}

func (c *replicaFixture) expectRefusal(a Action, want string) {
	c.Helper()
	if err := c.try(a); err == nil || !strings.Contains(err.Error(), want) {
		c.Errorf("%T: %v; want %q", a, err, want)
	}
}

func report(instance, id uint64, state WorkerState) *Report {
	return &Report{Module: "m", Instance: instance, Replica: id, Incarnation: 1, State: state, Address: fmt.Sprint(id)}
}

// reportState makes the listed replicas of worker 0 report the given state.
func (c *replicaFixture) reportState(instance uint64, state WorkerState, ids ...uint64) {
	c.Helper()
	for _, id := range ids {
		c.do(report(instance, id, state))
	}
}

// reportLeader applies a Report in which the given replica is the leader of worker 0, with no membership change
// pending.
func (c *replicaFixture) reportLeader(instance, id, term uint64, state WorkerState) {
	c.Helper()
	at := slices.IndexFunc(c.module().Instances, func(i *Instance) bool { return i.Number == instance })
	r := report(instance, id, Serving)
	r.Leads = Leadership{term, state, Generation(c.module().Instances[at].Replicas[0])}
	c.do(r)
}

func (c *replicaFixture) expect(module ModuleState, worker WorkerState) {
	c.Helper()
	if m := c.module(); m.State != module || m.Now().Workers[0].State != worker {
		c.Fatalf("the module is %s (%s), and its worker is %+v; want %s, %s", m.State, m.Reason, m.Now().Workers[0], module,
			worker)
	}
}

func (c *replicaFixture) expectGroup(want string) {
	c.Helper()
	var got []string
	for _, r := range c.module().Now().Replicas[0] {
		got = append(got, fmt.Sprint(r.Node, r.ID, map[bool]string{true: "+"}[r.Joining], map[bool]string{true: "-"}[r.Leaving]))
	}
	if strings.Join(got, " ") != want {
		c.Fatalf("the group is %s, want %s", got, want)
	}
}

func TestReplicaPlacement(t *testing.T) {
	for nodes := 2; nodes <= 5; nodes++ {
		for factor := 2; factor <= nodes; factor++ {
			c := &replicaFixture{t, &State{}}
			c.do(&LaunchReplicated{Launch{
				Module: "m", Source: []byte("x"), Tasks: 8, Threads: 8, Workers: nodes, Replication: factor,
				Nodes: fiveNodes[:nodes],
			}})
			leaders, load := map[string]bool{}, map[string]int{}
			for _, group := range c.module().Now().Replicas {
				distinct := map[string]bool{}
				for _, r := range group {
					distinct[r.Node] = true
					load[r.Node]++
				}
				if leaders[group[0].Node] = true; len(distinct) != factor {
					t.Errorf("%d nodes, factor %d: a group is %+v", nodes, factor, group)
				}
			}
			for node, n := range load {
				if len(leaders) != nodes || n > factor+1 {
					t.Errorf("%d nodes, factor %d: %d nodes lead, and %s has %d replicas", nodes, factor, len(leaders), node, n)
				}
			}
		}
	}
	(&replicaFixture{t, &State{}}).expectRefusal(&LaunchReplicated{Launch{
		Module: "m", Source: []byte("x"), Tasks: 1, Replication: 3, Nodes: []string{"a", "b", "b"},
	}}, "replication factor 3 needs 3 nodes")
}

func TestWorkerFollowsLatestLeader(t *testing.T) {
	c := newRunningModule(t)
	c.reportLeader(1, 2, 3, Serving)
	c.reportLeader(1, 1, 2, Serving) // a report from a leader that does not yet know that it was deposed
	if w := c.module().Now().Workers[0]; w.Node != "b" || w.Address != "2" || w.Incarnation != LeaderIncarnation(1, 3) {
		t.Errorf("the worker is %+v", w)
	}
	c.do(&Gone{Node: "b"})
	c.expect(Running, Starting)
	c.do(&Gone{Node: "c"})
	c.expect(Running, Down)
	c.expectRefusal(&Update{Module: "m", Source: []byte("y")}, "a majority of the replicas of worker 0")
	// A report without a replica ID is refused.
	c.expectRefusal(&Report{Module: "m", Instance: 1, State: Serving}, "has no replica 0")
}

func TestUpdateNeedsQuorum(t *testing.T) {
	c := newRunningModule(t)
	c.do(&Gone{Node: "c"})
	c.do(&Update{Module: "m", Source: []byte("y"), Back: []byte("1")})
	c.reportState(2, Prepared, 1)
	if c.module().Now().Leaving {
		t.Fatal("the old instance leaves before a quorum is prepared")
	}
	c.reportState(2, Prepared, 2)
	c.reportState(1, Ended, 1)
	if c.module().Next() == nil {
		t.Fatal("the new instance starts while an old replica has its directory")
	}
	c.reportState(1, Ended, 2)
	c.reportState(2, Serving, 1, 2)
	c.reportState(2, Down, 3) // a follower's failure must not cause a rollback
	c.expect(Updating, Starting)
	c.reportLeader(2, 2, 3, Serving)
	c.expect(Running, Serving)
	if opened := c.module().Now().Replicas[0][2].Opened; opened == 0 {
		t.Error("the update forgot that the missing replica has data")
	}
}

func TestScalingAndFailures(t *testing.T) {
	for name, f := range map[string]struct {
		fail  func(c *replicaFixture)
		fatal bool
	}{
		"an old follower crashes": {func(c *replicaFixture) { c.reportState(1, Down, 2) }, false},
		"the old leader crashes":  {func(c *replicaFixture) { c.reportState(1, Down, 1) }, true},
		"the old leader changes":  {func(c *replicaFixture) { c.reportLeader(1, 2, 3, Starting) }, true},
		"a new follower crashes":  {func(c *replicaFixture) { c.reportState(2, Down, 2) }, true},
		"a node is lost":          {func(c *replicaFixture) { c.do(&Gone{Node: "c"}) }, true},
	} {
		c := newRunningModule(t)
		c.do(&ScaleReplicated{Scale{Module: "m", Threads: 2, Nodes: fiveNodes}})
		c.reportState(2, Serving, 1, 2, 3)
		c.reportLeader(2, 1, 2, Prepared)
		if f.fail(c); (c.module().State == Running) != f.fatal || c.module().Now().Leaving == f.fatal {
			t.Errorf("%s: the module is %s: %s", name, c.module().State, c.module().Reason)
		}
	}
}

func TestReplaceReplicas(t *testing.T) {
	c := newRunningModule(t)
	c.expectRefusal(&Replace{Module: "m", Node: "a", Nodes: fiveNodes[:3]}, "no node can take the replica of worker 0")
	c.do(&Replace{Module: "m", Node: "a", Nodes: fiveNodes})
	c.expectGroup("d4+ a1- b2 c3")

	damaged := report(1, 3, Down)
	damaged.Damaged = true
	c.do(damaged)
	c.do(damaged)
	c.expectGroup("d4+ a1- b2 c5+ c3-")
	// Report the replacement (replica 5) as damaged too. It never had any data, so replacing it would not help. The
	// group must stay the same.
	damaged.Replica = 5
	c.do(damaged)

	outdated := report(1, 1, Serving)
	outdated.Leads = Leadership{2, Serving, 4}
	c.do(outdated)
	c.expectGroup("d4+ a1- b2 c5+ c3-")
	c.reportLeader(1, 2, 3, Serving)
	c.expectGroup("d4 b2 c5")
}

func TestRebuild(t *testing.T) {
	c := newRunningModule(t)
	c.do(&Gone{Node: "a"})
	c.expectRefusal(&Rebuild{Module: "m", Nodes: fiveNodes[1:]}, "nothing to rebuild")
	c.do(&Gone{Node: "b"})
	c.expectRefusal(&Rebuild{Module: "m", Nodes: fiveNodes[2:4]}, "needs 3 nodes")
	lost, _, _ := c.s.Apply(Command{Do: &Gone{Node: "c"}})
	(&replicaFixture{t, lost}).expectRefusal(&Rebuild{Module: "m", Nodes: fiveNodes}, "restore it from a backup")

	c.do(&Rebuild{Module: "m", Nodes: fiveNodes[2:]})
	c.expectGroup("c3 d4+ e5+")
	if got := c.module().Now().Replicas[0][0].Reset; got != (Reset{5, 2 + skippedTerms}) {
		t.Errorf("the survivor's reset is %+v", got)
	}
	c.expectRefusal(report(1, 1, Serving), "has no replica 1")
	c.reportLeader(1, 3, 2000, Serving)
	c.expectGroup("c3 d4 e5")
}

func TestObservedReplicas(t *testing.T) {
	c := newRunningModule(t)
	moved, leader := report(1, 3, Serving), report(1, 2, Serving)
	moved.Incarnation, moved.Address, leader.Leads = 2, "elsewhere", Leadership{Term: 3, State: Serving}
	// Replica 1 became the leader in term 2. Now a report arrives that says it is a follower. The report's Led field,
	// the last term in which the replica led, shows whether the report is outdated. With Led = 0, the report predates
	// the election and must be ignored. With Led = 2, the replica really has stepped down.
	follows := report(1, 1, Serving)
	for led, want := range map[uint64]WorkerState{0: Serving, 2: Starting} {
		follows.Led = led
		if s, _ := c.s.Observed([]Report{*follows}, nil); s.Modules["m"].Now().Workers[0].State != want {
			t.Errorf("after a report from term %d, the worker is %+v", led, s.Modules["m"].Now().Workers[0])
		}
	}
	s, used := c.s.Observed([]Report{*moved, *leader}, []string{"a"})
	if i := s.Modules["m"].Now(); len(used) != 2 || i.Workers[0].Node != "b" || i.Replicas[0][2].Address != "elsewhere" ||
		i.Replicas[0][0].State != Lost || c.module().Now().Replicas[0][0].State != Serving {
		t.Errorf("%d reports were used: %+v", len(used), i)
	}
}

func TestReplicasAreStored(t *testing.T) {
	b, err := newRunningModule(t).s.Encode()
	if err != nil {
		t.Fatalf("%s, %v", b, err)
	}
	s, err := DecodeState(b)
	if err != nil {
		t.Fatal(err)
	}
	(&replicaFixture{t, s}).expectGroup("a1 b2 c3")
}

// Revision 0 must keep its placement, or existing Raft logs would replay to another state.
func TestLeadersAcrossModules(t *testing.T) {
	for revision, want := range []string{"aaaaaa", "abcabc"} {
		s, got := &State{}, ""
		for _, name := range strings.Split("uvwxyz", "") {
			b, _ := Command{Revision: revision, Do: &LaunchReplicated{Launch{
				Module: name, Source: []byte("x"), Tasks: 1, Replication: 3, Nodes: fiveNodes[:3],
			}}}.Encode()
			c, err := DecodeCommand(b)
			if err == nil {
				s, _, err = s.Apply(c)
			}
			if err != nil || bytes.HasPrefix(b, []byte(`{"format":4,`)) != (revision == 0) {
				t.Fatalf("%s: %v", b, err)
			}
			got += s.Modules[name].Now().Workers[0].Node
		}
		if got != want {
			t.Errorf("revision %d: the leaders are %s, want %s", revision, got, want)
		}
	}
}
