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
	reads []*app.Snapshot // the latest complete reads of the app, oldest first

	kill     local.Fault // the last kill that this guide has described
	takeover string      // says who took over after that kill
	tookOver time.Time   // when the takeover was observed
}

// maxReads covers about ten seconds, because a kill is noticed later than it happens.
const maxReads = 32

// remember keeps a complete read of the app, unless the reads around the current kill are already known.
func (g *Guide) remember(s *state) {
	if s.data.Err() != nil || slices.Contains(g.reads, s.data) {
		return
	}
	if kill := s.currentKill(); kill != nil {
		if _, after := g.readsAround(kill.At); after != nil {
			return
		}
	}
	g.reads = append(g.reads[max(0, len(g.reads)-maxReads):], s.data)
}

// readsAround returns the last read before a time, and the first one after it. Either can be nil.
func (g *Guide) readsAround(t time.Time) (before, after *app.Snapshot) {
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
	restart, kill := "cluster start "+cliargs.Quote(node), s.currentKill()
	justDown := Step{Text: node + " is down. To continue, start it.", Command: restart}
	if kill == nil || kill.Node != node || s.module.Now().Replication < factor {
		return justDown
	}
	invitation := " Use your app while " + node + " is down, and then restart the node."
	if !g.kill.At.Equal(kill.At) {
		leader := s.groups[s.worker()].Leader
		switch {
		case kill.Outcome != "": // from an earlier visit
			return Step{Text: kill.Outcome + invitation, Command: restart}
		case slices.ContainsFunc(s.groups, func(g status.Group) bool { return g.Leader == node || !serves(g) }):
			return Step{Text: node + " is down. Waiting for the other replicas to take over.", Waiting: true}
		case s.list == app.List{}:
			return justDown
		case !slices.Contains(kill.Workers[app.Module], s.worker()):
			return Step{Text: fmt.Sprintf("%s is down, and %s leads %s. To see the list fail over, first start %[1]s.",
				node, leader, s.list.Name), Command: restart}
		}
		g.kill, g.tookOver = *kill, s.At
		g.takeover = fmt.Sprintf("%s led %s until you killed it. %s had a copy of every acknowledged write, and took over. ",
			node, s.list.Name, leader)
	}
	data := g.compare(s.data)
	if data == "" {
		return Step{Text: g.takeover + "Reading the app's data.", Waiting: true}
	}
	step := Step{Text: g.takeover + data + invitation, Command: restart}
	if outcome := g.takeover + data; outcome != g.kill.Outcome {
		g.kill.Outcome = outcome
		step.Unsaved = new(g.kill)
	}
	return step
}

func serves(g status.Group) bool {
	return g.Condition == status.UnderReplicated || g.Condition == status.Condition(meta.Serving)
}

// compare describes the app's data before and after the kill. It returns "" until the app has been read again.
func (g *Guide) compare(latest *app.Snapshot) string {
	switch before, after := g.readsAround(g.kill.At); {
	case after != nil && before != nil:
		return before.CompareAfterKill(after)
	case after != nil:
		return "The app could read its data afterward, but there is no earlier read to compare it with."
	case latest.Began.After(g.tookOver): // a read that began during the election may just have timed out
		return fmt.Sprintf("The app's data could not be read afterward: %v.", latest.Err())
	}
	return ""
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
	return course.Recap{Exists: len(nodes) > 0, Running: running, Saw: lastOutcome(faults)}
}
