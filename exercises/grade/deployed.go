package grade

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/local"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/internal/protocol"
	"github.com/ramaworkshop/ramaworkshop/rama"
)

// Deployed is a snapshot of the local cluster in the learner's folder. The learner operates that cluster from a shell.
// Graders only inspect the cluster, and must not change it.
type Deployed struct {
	// Cluster is a client for the modules' data. Use a deadline, because calls to an unavailable
	// worker block.
	Cluster *rama.Cluster
	Nodes   []Node
	Modules []DeployedModule // sorted by name
	Log     []Operation      // oldest first
	// Elsewhere is the address in RAMAWORKSHOP_CLUSTER, if that variable sends the learner's commands to a different
	// cluster. It is normally empty.
	Elsewhere string

	ctx     context.Context
	address string
	folder  string
	state   *meta.State
	faults  []local.Fault
}

// Node is a node of the learner's cluster.
type Node struct {
	Name  string
	State string // as seen by the other nodes: alive, leaving, left or failed
	Leads bool
	// Runs is set if the node has a process. Paused is set if that process is suspended. Cut is set if a network
	// partition isolates the node.
	Runs, Paused, Cut bool
}

// DeployedModule is a module of the learner's cluster.
type DeployedModule struct {
	Name           string
	State          string // launching, running, updating, scaling, destroying or failed
	Reason         string // why the last launch, update or scaling failed
	Tasks, Threads int
	Workers        []Worker
	// Returned is the number of worker restarts since the launch.
	Returned int
}

// Worker is a process of a module.
type Worker struct{ Node, State, Reason string }

// Operation is an administrative operation on a module.
type Operation struct {
	What   string // the first word of its description, such as launch, update, scale, destroy or set
	Module string
	Ended  bool
	Failed string // the reason, if it failed
}

// requestTimeout is the timeout for requests about the cluster's state.
const requestTimeout = 3 * time.Second

// Deployed inspects the cluster of the learner's workshop folder. If the cluster does not respond, Deployed records a
// failed check and stops the grader. The failure message tells the learner which command to run.
func (t *T) Deployed() *Deployed {
	d, code, why := t.inspectCluster(t.folder)
	t.Check("your cluster responds", func(c *C) {
		if why != "" {
			c.Fail(code, "%s", why)
		}
	})
	if why != "" {
		t.stop("")
	}
	return d
}

// inspectCluster returns a snapshot of a workshop folder's cluster. On failure, it returns a code such as "no-folder",
// and an explanation for the learner.
func (t *T) inspectCluster(folder string) (d *Deployed, code, why string) {
	if folder == "" {
		return nil, "no-folder", "This exercise runs on your workshop folder's cluster, but you are not using a workshop " +
			"folder."
	}
	envAddress := os.Getenv("RAMAWORKSHOP_CLUSTER")
	at, err := local.At(folder)
	if err != nil {
		return nil, "cluster-unread", err.Error()
	}
	nodes, err := at.Nodes()
	switch {
	case err != nil:
		return nil, "cluster-unread", err.Error()
	case len(nodes) == 0:
		return nil, "no-cluster", fmt.Sprintf("There is no cluster in %s. At the prompt, or in a shell in that folder, "+
			"run:\n  ramaworkshop cluster up --nodes 3", folder)
	}
	address, err := at.Address()
	if err != nil {
		return nil, "no-node-runs", err.Error()
	}
	const noQuorum = "The cluster has no quorum, because too many of its conductors are unavailable. To restart the " +
		"stopped nodes, run:\n  ramaworkshop cluster up"
	if lacksQuorum(nodes) {
		return nil, "nobody-leads", noQuorum
	}
	conn, err := api.Dial(address, nil)
	if err != nil {
		return nil, "cluster-silent", err.Error()
	}
	defer conn.Close()
	ctx, cancel := context.WithTimeout(t.ctx, requestTimeout)
	defer cancel()
	// If all nodes are running and connected, a timeout says nothing about the learner's work.
	defer func() {
		if why != "" && ctx.Err() != nil && !slices.ContainsFunc(nodes, isUnreachable) {
			t.stop(fmt.Sprintf("the nodes are running, but the cluster did not respond within %v; try again, or inspect "+
				`it with "ramaworkshop status"`, requestTimeout))
		}
	}()
	members, err := conn.Nodes(ctx)
	if errors.Is(err, protocol.ErrMismatch) { // this says nothing about the learner's work either
		t.stop(err.Error())
	}
	if err != nil {
		return nil, "cluster-silent", fmt.Sprintf("The node at %s is not responding: %v", address, err)
	}
	now, err := conn.State(ctx, api.StateQuery{Fresh: true, Log: true})
	if err != nil {
		return nil, "nobody-leads", noQuorum
	}
	d = newDeployed(nodes, members, now.State)
	d.ctx, d.address, d.folder = t.ctx, address, at.Folder()
	if d.faults, err = at.Faults(); err != nil {
		return nil, "cluster-unread", err.Error()
	}
	if d.Cluster, err = rama.OpenCluster(ctx, address); err != nil {
		return nil, "cluster-silent", err.Error()
	}
	t.clusters = append(t.clusters, d.Cluster)
	isNode := func(n *local.Node) bool { return n.RPC == envAddress }
	if envAddress != "" && !slices.ContainsFunc(nodes, isNode) {
		d.Elsewhere = envAddress
	}
	return d, "", ""
}

func isUnreachable(n *local.Node) bool { return n.PID == 0 || n.Paused || n.Cut }

// lacksQuorum reports whether too few nodes are reachable to elect a leader. It does not contact the cluster.
//
// In a cluster of more than five nodes, only some nodes vote. A simple count proves nothing there, so the result is
// false.
func lacksQuorum(nodes []*local.Node) bool {
	reachable := 0
	for _, n := range nodes {
		if !isUnreachable(n) {
			reachable++
		}
	}
	return len(nodes) <= 5 && 2*reachable <= len(nodes)
}

// newDeployed builds a snapshot of the learner's cluster. "nodes" describes the local processes, and "members" is the
// cluster's own view of the same nodes.
func newDeployed(nodes []*local.Node, members []api.Node, state *meta.State) *Deployed {
	d := &Deployed{state: state}
	for _, n := range nodes {
		node := Node{Name: n.Name, State: api.NodeFailed, Runs: n.PID != 0, Paused: n.Paused, Cut: n.Cut}
		if i := slices.IndexFunc(members, func(s api.Node) bool { return s.Name == n.Name }); i >= 0 {
			node.State, node.Leads = members[i].State, members[i].Leader
		}
		d.Nodes = append(d.Nodes, node)
	}
	for _, o := range state.Log {
		what, _, _ := strings.Cut(o.What, " ") // keep the first word; the rest of o.What is a description
		d.Log = append(d.Log, Operation{what, o.Module, o.Ended != nil, o.Failed})
	}
	for _, m := range state.Modules {
		d.Modules = append(d.Modules, d.module(m))
	}
	slices.SortFunc(d.Modules, func(a, b DeployedModule) int { return strings.Compare(a.Name, b.Name) })
	return d
}

func (d *Deployed) module(m *meta.Module) DeployedModule {
	out := DeployedModule{Name: m.Name, State: string(m.State), Reason: m.Reason}
	i := m.Now()
	if i == nil {
		return out
	}
	out.Tasks, out.Threads = i.Tasks, i.Threads
	for _, w := range i.Workers {
		out.Workers = append(out.Workers, Worker{w.Node, string(w.State), w.Reason})
	}
	// Compute out.Returned, the number of worker restarts. Each restart adds 1 to the epoch. Operations such as a
	// launch or an update each add 2, which must be subtracted.
	maxEpoch := 0
	for _, g := range i.Assignments {
		maxEpoch = max(maxEpoch, int(g.Epoch))
	}
	for _, o := range d.Log {
		if o.Module != m.Name || o.Failed != "" || !o.Ended {
			continue
		}
		switch o.What {
		case "launch", "restore":
			out.Returned = maxEpoch - 2
		case "update", "scale":
			out.Returned -= 2
		}
	}
	out.Returned = max(out.Returned, 0)
	return out
}

// Objects returns the names of a module's depots and PStates. It lists only depots that clients can append to. A grader
// uses Objects when the learner is free to choose these names.
func (d *Deployed) Objects(module string) (depots, pstates []string, err error) {
	ctx, cancel := context.WithTimeout(d.ctx, requestTimeout)
	defer cancel()
	o, err := client.Open(ctx, d.address, nil)
	if err != nil {
		return nil, nil, err
	}
	defer o.Close()
	p, err := o.Program(module)
	if err != nil {
		return nil, nil, err
	}
	for _, x := range p.Depots {
		if x.Mirror == nil && x.Every == 0 {
			depots = append(depots, x.Name)
		}
	}
	for _, x := range p.PStates {
		if x.Mirror == nil {
			pstates = append(pstates, x.Name)
		}
	}
	return depots, pstates, nil
}

// Module returns the module with the given name, or nil.
func (d *Deployed) Module(name string) *DeployedModule {
	for i := range d.Modules {
		if d.Modules[i].Name == name {
			return &d.Modules[i]
		}
	}
	return nil
}
