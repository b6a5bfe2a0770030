package ending

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/local"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/internal/cliargs"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/app"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/course"
)

// This file describes the outcome of a kill. The description is stored with the fault, so it outlives the program.

// A Guide chooses the steps. The zero value is ready to use.
type Guide struct {
	cluster string  // the ID of the cluster that the other fields refer to
	reads   []*read // the latest ones, oldest first

	draft, write *write // the last one that was offered, and the last one that was accepted
	asking       bool   // see IsAsking

	kill     local.Fault // the last kill that this guide has described
	takeover string      // says who took over after that kill
	tookOver time.Time   // when the takeover was observed
}

// A read is a complete read of the app, with the list that was selected then.
type read struct {
	*app.Snapshot
	list app.List
}

// maxReads covers about ten seconds, because a kill is noticed later than it happens.
const maxReads = 32

// remember keeps a complete read of the app, unless the reads around the current kill are already known.
func (g *Guide) remember(s *state) {
	isKnown := len(g.reads) > 0 && g.reads[len(g.reads)-1].Snapshot == s.data
	if isKnown || s.data.Err() != nil {
		return
	}
	if kill := s.currentKill(); kill != nil {
		if _, after := g.readsAround(kill.At); after != nil {
			return
		}
	}
	g.reads = append(g.reads[max(0, len(g.reads)-maxReads):], &read{s.data, s.list})
}

// readsAround returns the last read before a time, and the first one after it. Either can be nil.
func (g *Guide) readsAround(t time.Time) (before, after *read) {
	for _, r := range g.reads {
		if r.Began.After(t) {
			return before, r
		}
		if r.Ended.Before(t) {
			before = r
		}
	}
	return before, nil
}

// currentKill returns the latest kill of a node that has not been restarted since, or nil.
func (s *state) currentKill() *local.Fault {
	for _, f := range slices.Backward(s.Faults) {
		if f.Kind == local.Killed && f.Restarted.IsZero() {
			return &f
		}
	}
	return nil
}

// lastOutcome returns the description of the last failover that the learner has seen, or "".
func lastOutcome(faults []local.Fault) (outcome string) {
	for _, f := range faults {
		outcome = cmp.Or(f.Outcome, outcome)
	}
	return outcome
}

// afterKill returns the step for a cluster in which exactly one node is down.
func (g *Guide) afterKill(s *state, node string) Step {
	step := Step{Text: node + " is down. To continue, start it.", Command: "cluster start " + cliargs.Quote(node)}
	kill := s.currentKill()
	if kill == nil || kill.Node != node || s.module.Now().Replication < factor {
		return step
	}
	invitation := " Try your app, and then restart " + node + "."
	before, after := g.readsAround(kill.At)
	isFollowed := g.kill.At.Equal(kill.At) && before != nil
	if !isFollowed {
		switch {
		case kill.Outcome != "": // as from an earlier visit
			step.Text = kill.Outcome + invitation
			return step
		case before == nil, before.list == app.List{}, !slices.Contains(kill.Workers[app.Module], s.workerOf(before.list)):
			return step // the learner has not seen this node lead a list
		case slices.ContainsFunc(s.groups, func(g status.Group) bool { return g.Leader == node || !serves(g) }):
			return Step{Text: node + " is down. Waiting for the other replicas to take over.", Waiting: true}
		}
		g.kill, g.tookOver = *kill, s.At
		g.takeover = fmt.Sprintf("%s led %s until you killed it. %s had a copy, and took over. ",
			node, before.list.Name, s.groups[s.workerOf(before.list)].Leader)
	}
	outcome := g.takeover
	switch {
	case after != nil:
		outcome += g.write.outcome(before, after) + before.CompareAfterKill(after.Snapshot)
	case s.data.Began.After(g.tookOver): // a read during the election may just have timed out
		outcome += g.write.outcome(before, nil) + fmt.Sprintf("The app's data could not be read afterward: %v.", s.data.Err())
	default:
		return Step{Text: outcome + "Reading the app's data.", Waiting: true}
	}
	step.Text = outcome + invitation
	if outcome != g.kill.Outcome {
		g.kill.Outcome = outcome
		step.Unsaved = new(g.kill)
	}
	return step
}

func serves(g status.Group) bool {
	return g.Condition == status.UnderReplicated || g.Condition == status.Condition(meta.Serving)
}

// Save stores the outcome of a fault in a workshop folder's cluster. If it cannot, the failover is offered again.
func Save(ctx context.Context, dir string, f local.Fault) {
	if c, err := local.At(dir); err == nil {
		_ = c.StoreOutcome(ctx, f)
	}
}

// Recall returns the recap of a workshop folder. It leaves out what it cannot read.
func Recall(dir string) course.Recap {
	c, err := local.At(dir)
	if err != nil {
		return course.Recap{}
	}
	nodes, _ := c.Nodes()
	faults, _ := c.Faults()
	running := slices.ContainsFunc(nodes, func(n *local.Node) bool { return n.PID != 0 })
	down := slices.ContainsFunc(nodes, func(n *local.Node) bool { return n.PID == 0 })
	return course.Recap{Running: running, Degraded: running && down, Saw: lastOutcome(faults)}
}
