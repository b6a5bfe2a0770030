package node

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
)

const (
	// A module is checked every checkInterval while something happens to it, and otherwise every idleCheckInterval.
	checkInterval, idleCheckInterval = 2 * time.Second, 5 * time.Minute
	// After a check that found nothing new, the next one waits pausePerCheck times as long as that check took, up to
	// maxPause. This limits the load, because the workers send every failing record.
	pausePerCheck, maxPause = 30, 15 * time.Second
	// maxChecks limits the modules that are checked at the same time.
	maxChecks = 8
)

// A checkSchedule decides when a module is checked for problems.
type checkSchedule struct {
	// metadata and alerts describe the cluster state and the alerts of the module's workers at the latest check. A
	// worker sends alerts for its failing records and blocked threads, and most other problems start with new metadata.
	metadata string
	alerts   int64
	// Unless the metadata changes, the next check runs between earliest and latest, as soon as there is a new alert.
	earliest, latest time.Time
	// destroyed is the number of the operation that destroyed the previous module of this name, or 0.
	destroyed uint64
}

// watchProblems keeps n.problems up to date. It finds the problems that the metadata shows, and those that this node's
// own workers report, so it needs no leader.
func (n *Node) watchProblems(ctx context.Context) {
	schedules := map[string]*checkSchedule{}
	for {
		select {
		case <-ctx.Done():
			return
		case <-time.After(checkInterval):
		}
		v, _ := n.views.get()
		if v.displayState == nil {
			continue
		}
		n.updateSchedules(schedules, v.displayState)
		metadata := fmt.Sprint(v.version(), v.digest, v.lostNodes)
		var checks sync.WaitGroup
		slots := make(chan struct{}, maxChecks)
		for name, m := range v.displayState.Modules {
			s, alerts, now := schedules[name], int64(0), time.Now()
			if m.Now() != nil {
				alerts = n.workers.Alerts(m.Now().Number)
			}
			if due := metadata != s.metadata || now.After(s.latest) || now.After(s.earliest) && alerts != s.alerts; !due {
				continue
			}
			s.metadata, s.alerts = metadata, alerts
			slots <- struct{}{}
			checks.Go(func() {
				defer func() { <-slots }()
				n.checkModule(ctx, m, s)
			})
		}
		checks.Wait()
	}
}

// updateSchedules adds the schedules of new modules, and forgets the destroyed modules and their problems. It reads the
// operation log, because a module can be destroyed and launched again between two calls.
func (n *Node) updateSchedules(schedules map[string]*checkSchedule, state *meta.State) {
	destroyed := map[string]uint64{}
	for _, o := range state.Log {
		if o.What == "destroy" && o.Ended != nil && o.Failed == "" {
			destroyed[o.Module] = o.Number
		}
	}
	for name, s := range schedules {
		if state.Modules[name] == nil || destroyed[name] > s.destroyed {
			delete(schedules, name)
			n.problems.remove(n.log, name)
		}
	}
	for name := range state.Modules {
		if schedules[name] == nil {
			schedules[name] = &checkSchedule{destroyed: destroyed[name]}
		}
	}
}

// checkModule looks for a module's problems, and schedules the next check.
func (n *Node) checkModule(ctx context.Context, m *meta.Module, s *checkSchedule) {
	var own []meta.Worker
	if m.Now() != nil {
		own = lists.Filter(m.Now().Workers, func(w meta.Worker) bool { return w.Node == n.cfg.Name })
	}
	var h *status.Health
	start, complete, migrating := time.Now(), len(own) == 0, false
	if status.Checkable(m) && slices.ContainsFunc(own, status.Available) {
		// The connection is not kept, because its heartbeats would cost an idle node more than the checks do.
		if c, err := client.Open(ctx, n.localAddress, n.clientTLS); err == nil {
			defer c.Close()
			h = new(status.HealthOn(ctx, c, m, n.cfg.Name))
			complete = h.Complete() && !slices.ContainsFunc(own, func(w meta.Worker) bool { return !status.Available(w) })
			migrating = slices.ContainsFunc(h.Migrations, status.Migration.Unfinished)
		}
	}
	if ctx.Err() != nil {
		return
	}
	found := h.Evidence(m, false).Problems(m, h)
	result := checkResult{
		found: found, complete: complete,
		tasksOf:  func(p status.Problem) []int { return h.TasksOf(m, p) },
		answered: func(tasks []int) bool { return h != nil && h.Answered(m, tasks) },
	}
	s.earliest = start
	if changed := n.problems.update(n.log, m.Name, result); !changed {
		s.earliest = start.Add(min(maxPause, pausePerCheck*time.Since(start)))
	}
	s.latest = s.earliest
	if len(found) == 0 && complete && !migrating { // a worker sends no alert when its migration stops
		s.latest = start.Add(idleCheckInterval)
	}
}
