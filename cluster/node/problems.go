package node

import (
	"context"
	"fmt"
	"os"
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
	checkInterval, idleCheckInterval = 2 * time.Second, time.Minute
	// maxChecks limits the modules that are checked at the same time.
	maxChecks = 8
)

// A checkSchedule decides when a module is checked for problems.
type checkSchedule struct {
	// signs is the result of signsOfChange at the latest check.
	signs string
	// The next check runs between earliest and latest, as soon as the signs differ.
	earliest, latest time.Time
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
		for name := range schedules {
			if v.displayState.Modules[name] == nil {
				delete(schedules, name)
				n.problems.remove(n.log, name)
			}
		}
		var checks sync.WaitGroup
		slots := make(chan struct{}, maxChecks)
		for name, m := range v.displayState.Modules {
			if schedules[name] == nil {
				schedules[name] = &checkSchedule{}
			}
			s, signs, now := schedules[name], n.signsOfChange(v, m), time.Now()
			if now.Before(s.earliest) || now.Before(s.latest) && signs == s.signs {
				continue
			}
			s.signs = signs
			slots <- struct{}{}
			checks.Go(func() {
				defer func() { <-slots }()
				n.checkModule(ctx, m, s)
			})
		}
		checks.Wait()
	}
}

// signsOfChange returns a text that changes when a problem may have started, and that costs the workers nothing. A
// worker logs failing records and blocked threads, and every other problem starts with a change of the metadata.
func (n *Node) signsOfChange(v *view, m *meta.Module) string {
	signs := fmt.Sprint(v.version(), v.digest, v.lostNodes)
	if m.Now() == nil {
		return signs
	}
	for number, w := range m.Now().Workers {
		if w.Node != n.cfg.Name {
			continue
		}
		if log, err := os.Stat(n.logPath(m.Name, number)); err == nil {
			signs += fmt.Sprint(" ", log.Size())
		}
	}
	return signs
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
	healthy := n.problems.update(n.log, m.Name, h.Evidence(m, false).Problems(m, h), complete)
	s.earliest = start.Add(h.Pause(time.Since(start)))
	s.latest = s.earliest
	if healthy && complete && !migrating { // a worker does not log that its migration has stopped
		s.latest = start.Add(idleCheckInterval)
	}
}
