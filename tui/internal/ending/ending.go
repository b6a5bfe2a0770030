// Package ending chooses the steps that end the route core: replicate the to-do app, add an item to a list, predict
// its fate, kill the list's leader, and restart it. Except for the item and the prediction, each step follows from the
// state of the local cluster and from its history of faults, so it does not matter who ran the previous one. A kill
// counts only if a Guide has read the app before it. The package reads nothing from the nodes itself: it uses what the
// views of the cluster and the app have read.
package ending

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/cluster/local"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/cliargs"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
	"github.com/ramaworkshop/ramaworkshop/internal/live/clustercmd"
	"github.com/ramaworkshop/ramaworkshop/internal/protocol"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/app"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/clusterview"
)

const (
	// Checking is the text until the cluster has been observed.
	Checking = "Checking the cluster."

	factor = 3 // the fewest replicas that keep a quorum without one node
)

// A Step is what the learner can do next.
type Step struct {
	Text    string // describes the cluster; it is "" if the app says all there is to say
	Command string // the command to offer, or ""; Guide.Accept returns its input for the prompt
	Asks    bool   // Text is a question, which Guide.Predict answers
	Waiting bool   // the cluster is expected to change by itself
	Done    bool   // there is nothing more to offer
	// Completed is set if there is nothing more to offer, and the learner has seen the failover.
	Completed bool
	// Explanation is a paragraph that follows Text, or "".
	Explanation string
	// Failing says that the app cannot process some records, and introduces the command Remedy. Otherwise both are "".
	Failing, Remedy string
	// Unsaved is a fault with a new outcome, which the caller passes to Save.
	Unsaved *local.Fault

	write *write // the append that Command stands for, or nil
}

// state is an observation of a local cluster and its app.
type state struct {
	*clusterview.Snapshot
	module   *meta.Module   // nil if the app is not deployed
	groups   []status.Group // nil unless the app is replicated
	data     *app.Snapshot
	list     app.List
	problems []status.Problem // of the app
}

// Next returns the next step. It offers a command only if the prompt's target is the workshop folder's cluster.
func (g *Guide) Next(prompt *clustercmd.Runner, cluster *clusterview.View, a *app.View) Step {
	switch {
	case !AtHome(prompt):
		return Step{Text: `The failover needs this folder's cluster. Enter "connect" at the prompt.`}
	case cluster.Snapshot == nil || a.Snapshot() == nil:
		return Step{Text: Checking, Waiting: true}
	}
	if cluster.Reachable() && cluster.Snapshot.State.Cluster != g.cluster {
		*g = Guide{cluster: cluster.Snapshot.State.Cluster}
	}
	s := &state{Snapshot: cluster.Snapshot, data: a.Snapshot(), list: g.list(a), problems: cluster.Problems(app.Module)}
	s.module, s.groups = cluster.Module(app.Module)
	return g.next(s)
}

// list returns the list that has received the write, as long as the app has it, or else the selected one.
func (g *Guide) list(a *app.View) app.List {
	if data := a.Snapshot(); g.write != nil && data != nil && (data.Err() != nil || data.Has(g.write.List)) {
		return g.write.List
	}
	return a.Selected()
}

// Holders returns the nodes' roles for the list that the steps refer to, or for task 0 if there is no list.
func (g *Guide) Holders(cluster *clusterview.View, a *app.View) clusterview.Holders {
	list := g.list(a)
	return cluster.Holders(app.Module, list.Task, cmp.Or(list.Name, "task 0"))
}

// AtHome reports whether the commands of a prompt go to the workshop folder's cluster.
func AtHome(prompt *clustercmd.Runner) bool {
	target, connected := prompt.Target()
	return connected && target.Dir != "" && target == prompt.Home
}

// Outdated reports whether a node of a workshop folder's cluster has changed since a snapshot, which may be nil. A step
// from that snapshot could kill a second node.
func Outdated(dir string, s *clusterview.Snapshot) bool {
	c, err := local.At(dir)
	if err != nil || s == nil {
		return true
	}
	nodes, _ := c.Nodes()
	return !reflect.DeepEqual(nodes, s.Processes)
}

func (g *Guide) next(s *state) Step {
	step := g.choose(s)
	g.asking = step.Asks
	step.Completed = step.Done && lastOutcome(s.Faults) != ""
	step.Failing, step.Remedy = s.failing()
	return step
}

// failing describes the app's first problem with processing records, and returns the command that deals with it.
func (s *state) failing() (text, command string) {
	for _, p := range s.problems {
		if !slices.Contains([]status.Kind{status.ThreadBlocked, status.RecordsFailing, status.MicrobatchFailing}, p.Kind) {
			continue
		}
		for _, r := range p.Remedies {
			if p.Kind == status.RecordsFailing && r.Discards != "" {
				return value.Escape(p.Text + " To skip an invalid record, and discard " + r.Discards + ", run:"),
					value.Escape(lists.Join(r.Command, " ", cliargs.Quote))
			}
		}
		return value.Escape(p.Text + " For the cause and the remedies, run:"), "ramaworkshop status " + app.Module
	}
	return "", ""
}

func (g *Guide) choose(s *state) Step {
	var dead []string
	for _, n := range s.Processes {
		switch {
		case n.PID == 0:
			dead = append(dead, n.Name)
		case n.Paused:
			return Step{Text: n.Name + " is paused.", Command: "cluster resume " + cliargs.Quote(n.Name)}
		case n.Cut:
			return Step{Text: n.Name + " is partitioned.", Command: "cluster heal " + cliargs.Quote(n.Name)}
		}
	}
	g.remember(s)
	up := fmt.Sprint("cluster up --nodes ", max(factor, len(s.Processes)))
	seen := lastOutcome(s.Faults) != ""
	switch {
	case errors.Is(s.Err, clustercmd.ErrNoCluster):
		return Step{Text: `No node is running. "cluster up" starts the cluster.`, Done: true}
	case s.Processes == nil:
		return Step{Text: fmt.Sprint("Cannot read the cluster: ", s.Err)}
	case s.Stopped && seen:
		return Step{Done: true}
	case s.Stopped, len(dead) == len(s.Processes):
		return Step{Text: "To continue, start the nodes.", Command: up}
	case errors.Is(s.Err, protocol.ErrMismatch):
		return Step{Text: "The nodes run another release. Stop them, and start them again. They keep their data.",
			Command: "cluster stop"}
	case len(s.Processes) < factor:
		return Step{Text: "The failover needs three or more nodes.", Command: up}
	case len(dead) > 1:
		return Step{Text: s.describeOutage(dead), Command: up}
	case s.Err != nil:
		return Step{Text: "Waiting for the cluster: " + s.Err.Error(), Waiting: true}
	case s.module == nil:
		const remedy = "To deploy it, open the exercise launch-the-app."
		return Step{Text: app.Module + " is not deployed, so it cannot fail over. " + remedy, Done: true}
	case len(dead) == 1:
		return g.afterKill(s, dead[0])
	case seen && s.groups != nil:
		return s.afterRestart(s.Faults[len(s.Faults)-1].Node)
	}
	return g.beforeKill(s)
}

func (g *Guide) beforeKill(s *state) Step {
	switch {
	case s.module.State != meta.Running:
		return Step{Text: fmt.Sprintf("Waiting for the app, whose state is %q.", s.module.State), Waiting: true}
	case s.module.Now().Replication < factor:
		return Step{
			Text:    "Losing a node can stop your app. Give each of its tasks three copies (replicas), on different nodes.",
			Command: fmt.Sprintf("scale --module %s --replication-factor %d", app.Module, factor),
		}
	case slices.ContainsFunc(s.groups, isBehind):
		return Step{Text: "Waiting for all replicas to catch up.", Waiting: true}
	case s.data.Err() != nil:
		return Step{Text: "Waiting until the app can read its data.", Waiting: true}
	case s.list == app.List{}:
		return Step{Text: `Before you kill a node, create a list in the app.`}
	}
	return g.towardKill(s)
}

func killStep(leader string, list app.List) Step {
	return Step{
		Text: fmt.Sprintf("%s leads %s: it serves the reads and writes. Kill %[1]s to see what happens.",
			leader, list.Name),
		Command: "cluster kill " + cliargs.Quote(leader),
	}
}

// workerOf returns the number of a list's worker.
func (s *state) workerOf(list app.List) int {
	i := s.module.Now()
	return i.Layout().WorkerOfTask(list.Task % i.Tasks) // the app may have been read before a relaunch
}

// isBehind reports whether a worker has a replica that its leader has not confirmed to be in sync.
func isBehind(g status.Group) bool {
	return g.Leader == "" || slices.ContainsFunc(g.Replicas, func(r status.Replica) bool {
		inSync := r.Condition == status.Follower && r.Lag != nil
		return !inSync && r.Condition != status.Leader
	})
}

func (s *state) afterRestart(node string) Step {
	step := Step{
		Text:        node + " is running again, and its copies have caught up, so it can be elected again.",
		Explanation: whyMajority(s.groups[0]), Done: true,
	}
	if slices.ContainsFunc(s.groups, isBehind) {
		step.Text, step.Waiting = node+" is running again. Waiting for its replicas to catch up.", true
	}
	return step
}
