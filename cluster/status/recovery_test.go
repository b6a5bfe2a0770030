package status_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	. "github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// TestRemedyLeadsToRunning applies random operations and failures that leave one copy of each worker's data. It then runs
// only the commands that status recommends. Each must be accepted, and the module must end up serving its data.
func TestRemedyLeadsToRunning(t *testing.T) {
	remedies := map[string]int{}
	for seed := range suite.Size(300, 10_000) {
		c := launchModel(t, uint64(seed))
		for range 1 + c.random.IntN(8) {
			c.disturb()
			c.run(c.random.IntN(25))
		}
		c.nodes, c.stopped = append(c.nodes, c.stopped...), nil
		for attempt := 0; !c.settle(); attempt++ {
			var err error
			switch remedy := status.Recovery(c.module()).Text; {
			case attempt == 20:
				c.fail("the module does not recover; the remedy is %q", remedy)
			case strings.Contains(remedy, `"ramaworkshop rebuild m"`):
				remedies["rebuild when "+string(c.module().State)]++
				err = c.apply(&Rebuild{Module: "m", Nodes: c.nodes})
			case strings.Contains(remedy, `"ramaworkshop deploy --action update"`):
				remedies["update when "+string(c.module().State)]++
				err = c.update(works)
			}
			if err != nil {
				c.fail("the remedy was refused: %v", err)
			}
		}
	}
	for _, want := range []string{"rebuild when running", "rebuild when updating", "update when running", "update when updating"} {
		if remedies[want] == 0 {
			t.Errorf("no run needed %s: %v", want, remedies)
		}
	}
}

// The behaviours of a module's code. Only worker 0 panics or hangs.
const (
	works = iota
	failsToLoad
	panicsAtStart
	hangsAtStart
)

// model plays the nodes and Raft groups of a cluster with one module.
type model struct {
	t              *testing.T
	random         *rand.Rand
	state          *State
	nodes, stopped []string
	behaviour      map[string]int // by the hash of the source
	groups         map[[2]uint64]*raftGroup
	// wrote has the instances that have processed events.
	wrote   map[uint64]bool
	history []string
}

type raftGroup struct {
	voters                          []uint64
	hasData, wiped                  map[uint64]bool
	term, leader, generation, reset uint64
}

func launchModel(t *testing.T, seed uint64) *model {
	c := &model{
		t: t, random: rand.New(rand.NewPCG(seed, 0)), state: &State{}, nodes: []string{"a", "b", "c", "d"},
		behaviour: map[string]int{}, groups: map[[2]uint64]*raftGroup{}, wrote: map[uint64]bool{},
		history: []string{fmt.Sprint("seed ", seed)},
	}
	if err := c.apply(&LaunchReplicated{Launch: Launch{
		Module: "m", Source: []byte("first"), Tasks: 2, Threads: 2, Workers: 1 + c.random.IntN(2),
		Replication: 1 + c.random.IntN(3), Nodes: c.nodes,
	}}); err != nil || !c.settle() {
		c.fail("the launch failed: %v", err)
	}
	return c
}

func (c *model) module() *Module { return c.state.Modules["m"] }

func (c *model) fail(format string, args ...any) {
	c.t.Helper()
	for _, i := range c.module().Instances {
		for n, w := range i.Workers {
			c.t.Logf("%s, instance %d, worker %v: replicas %v, group %v", c.module().State, i.Number, w, i.Processes(n),
				*c.group(i, n))
		}
	}
	c.t.Fatalf("%s\n%s", fmt.Sprintf(format, args...), strings.Join(c.history, "\n"))
}

func (c *model) apply(a Action) (err error) {
	c.state, _, err = c.state.Apply(Command{Do: a, Revision: Revision})
	if _, ok := a.(*Report); !ok {
		c.history = append(c.history, fmt.Sprintf("%T: %v", a, err))
	}
	m := c.module()
	if i := m.Now(); i.ServesSome() && !m.Provisional(i.Number) {
		c.wrote[i.Number] = true
	} else if m.Next() != nil && strings.Contains(m.Reason, "rolled back") && c.wrote[i.Number] {
		c.fail("instance %d was rolled back after it had processed events", i.Number)
	}
	return err
}

func (c *model) update(behaviour int) error {
	u := Update{Module: "m", Source: fmt.Append(nil, c.state.Version)}
	if c.behaviour[Hash(u.Source)] = behaviour; c.random.IntN(3) > 0 {
		u.Back = []byte("{}")
	}
	return c.apply(&Mend{Update: u})
}

// disturb performs a random operation or injects a failure. An operation may be refused.
func (c *model) disturb() {
	at := c.random.IntN(len(c.nodes))
	node, others := c.nodes[at], slices.Delete(slices.Clone(c.nodes), at, at+1)
	kind := c.random.IntN(12)
	c.history = append(c.history, fmt.Sprint("disturbance ", kind, " on ", node))
	switch kind {
	case 0, 1, 2:
		c.update(c.random.IntN(4))
	case 3:
		c.apply(&ScaleReplicated{Scale: Scale{
			Module: "m", Workers: 1 + c.random.IntN(2), Replication: 1 + c.random.IntN(3), Nodes: c.nodes,
		}})
	case 4:
		c.apply(&Replace{Module: "m", Node: node, Nodes: others})
	case 5:
		if c.settle(); c.module().Now().Rebuildable() {
			c.apply(&Rebuild{Module: "m", Nodes: c.nodes})
		}
	case 6: // for example, a secret has changed
		c.behaviour[c.module().Now().Source] = failsToLoad + c.random.IntN(2)
	case 7:
		if len(others) > 0 {
			c.nodes, c.stopped = others, append(c.stopped, node)
		}
	default:
		if c.wipe(node) && kind > 9 {
			c.nodes = append(others, node+"2")
		}
	}
}

func (c *model) group(i *Instance, worker int) *raftGroup {
	key := [2]uint64{i.Store, uint64(worker)}
	if c.groups[key] == nil {
		first := i.Processes(worker)[0].ID
		c.groups[key] = &raftGroup{voters: []uint64{first}, hasData: map[uint64]bool{first: true}, wiped: map[uint64]bool{}}
	}
	return c.groups[key]
}

// wipe destroys a node's data, unless that would destroy the last copy of a worker's data. A replica
// counts as a copy once the conductors know that it has joined.
func (c *model) wipe(node string) bool {
	for _, i := range c.module().Instances {
		for n := range i.Workers {
			g := c.group(i, n)
			if !slices.ContainsFunc(i.Processes(n), func(r Replica) bool {
				return r.Node != node && !r.Joining && g.hasData[r.ID] && slices.Contains(g.voters, r.ID)
			}) {
				return false
			}
		}
	}
	for _, i := range c.module().Instances {
		for n := range i.Workers {
			for _, r := range i.Processes(n) {
				if g := c.group(i, n); r.Node == node {
					g.hasData[r.ID], g.wiped[r.ID] = false, g.wiped[r.ID] || r.Opened > 0
				}
			}
		}
	}
	return true
}

// settle lets all processes report several times, and reports whether the module then serves.
func (c *model) settle() bool {
	c.run(400)
	return c.module().State == Running && c.module().Now().Serves()
}

// run lets random processes report their states.
func (c *model) run(steps int) {
	for range steps {
		m := c.module()
		i := m.Instances[c.random.IntN(len(m.Instances))]
		n := c.random.IntN(len(i.Workers))
		p := i.Processes(n)[c.random.IntN(len(i.Processes(n)))]
		if !slices.Contains(c.nodes, p.Node) {
			if p.State != Lost {
				c.apply(&Gone{Node: p.Node})
			}
		} else if r := c.report(m, i, n, p); r.State != p.State || r.Leads != p.Leads || r.Damaged != p.Damaged {
			c.apply(r)
		}
	}
}

// report returns the next state of process p of worker n.
func (c *model) report(m *Module, i *Instance, n int, p Replica) *Report {
	r := &Report{Module: "m", Instance: i.Number, Worker: n, Replica: p.ID, Incarnation: 1, State: Serving}
	g, behaviour := c.group(i, n), c.behaviour[i.Source]
	refuse := func() {
		r.State, r.Reason, r.Leads = Down, "launch m: failed", Leadership{}
		r.Refuses = m.State != Running && i == m.Instances[len(m.Instances)-1]
	}
	switch {
	case i.Leaving:
		r.State = Ended
	case behaviour == failsToLoad:
		refuse()
	case i == m.Next() && m.State == Updating:
		r.State = Prepared
	case g.wiped[p.ID]:
		r.State, r.Damaged, r.Reason = Down, true, "its data is missing"
	case !i.Replicated() || c.leads(g, i.Replicas[n], p):
		worker := &r.State
		if i.Replicated() {
			r.Leads, worker = Leadership{Term: g.term, State: Serving, Settled: g.generation}, &r.Leads.State
		}
		switch {
		case !g.hasData[p.ID]:
			c.fail("replica %d of worker %d leads without the data", p.ID, n)
		case i.Replicated() && g.generation == 0:
			*worker = Starting
		case i == m.Next() && m.Now().Leaving && !m.Now().ServesSome():
			*worker = Copied
		case i == m.Next():
			*worker = Prepared
		case n == 0 && behaviour == panicsAtStart:
			refuse()
		case n == 0 && behaviour == hangsAtStart:
			*worker = Starting
		}
	}
	return r
}

// leads advances a Raft group on behalf of replica p, and reports whether p is the leader.
func (c *model) leads(g *raftGroup, replicas []Replica, p Replica) bool {
	if p.Reset.Generation > g.reset {
		g.voters, g.term, g.reset = []uint64{p.ID}, max(g.term+1, p.Reset.Term), p.Reset.Generation
	}
	var voting, wanted []uint64
	complete := true
	for _, r := range replicas {
		runs := r.State == Serving && !g.wiped[r.ID] && slices.Contains(c.nodes, r.Node)
		if runs && slices.Contains(g.voters, r.ID) {
			voting = append(voting, r.ID)
		}
		if !r.Leaving {
			wanted, complete = append(wanted, r.ID), complete && (runs || slices.Contains(g.voters, r.ID))
		}
	}
	if len(voting) <= len(g.voters)/2 || !slices.Contains(voting, p.ID) {
		return false
	}
	if !slices.Contains(voting, g.leader) {
		g.leader, g.term = p.ID, g.term+1
	}
	if g.leader == p.ID && complete && g.generation < Generation(replicas) {
		g.voters, g.generation = wanted, Generation(replicas)
		for _, id := range wanted {
			g.hasData[id] = !g.wiped[id]
		}
	}
	return g.leader == p.ID
}
