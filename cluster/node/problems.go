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
	checkInterval, idleCheckInterval = 2 * time.Second, 5 * time.Minute
	// After a check that found nothing new, the next one waits pausePerCheck times as long as that check took, up to
	// maxPause. This limits the load, because the workers send every failing record.
	pausePerCheck, maxPause = 30, 15 * time.Second
	// maxChecks limits the modules that are checked at the same time.
	maxChecks = 8
)

// A checkSchedule decides when a module is checked for problems.
type checkSchedule struct {
	// metadata and logBytes describe the cluster state and the logs of the module's workers at the latest check. A
	// worker logs its failing records and blocked threads, and most other problems start with new metadata.
	metadata string
	logBytes int64
	// Unless the metadata changes, the next check runs between earliest and latest, as soon as the logs have changed.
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
		metadata := fmt.Sprint(v.version(), v.digest, v.lostNodes)
		var checks sync.WaitGroup
		slots := make(chan struct{}, maxChecks)
		for name, m := range v.displayState.Modules {
			if schedules[name] == nil {
				schedules[name] = &checkSchedule{}
			}
			s, logBytes, now := schedules[name], n.logBytes(m), time.Now()
			if due := metadata != s.metadata || now.After(s.latest) || now.After(s.earliest) && logBytes != s.logBytes; !due {
				continue
			}
			s.metadata, s.logBytes = metadata, logBytes
			slots <- struct{}{}
			checks.Go(func() {
				defer func() { <-slots }()
				n.checkModule(ctx, m, s)
			})
		}
		checks.Wait()
	}
}

// logBytes returns the total size of the logs of a module's workers on this node.
func (n *Node) logBytes(m *meta.Module) (total int64) {
	if m.Now() == nil {
		return 0
	}
	for number, w := range m.Now().Workers {
		if w.Node != n.cfg.Name {
			continue
		}
		if log, err := os.Stat(n.logPath(m.Name, number)); err == nil {
			total += log.Size()
		}
	}
	return total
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
	s.earliest = start
	if changed := n.problems.update(n.log, m.Name, found, complete); !changed {
		s.earliest = start.Add(min(maxPause, pausePerCheck*time.Since(start)))
	}
	s.latest = s.earliest
	if len(found) == 0 && complete && !migrating { // a worker does not log that its migration has stopped
		s.latest = start.Add(idleCheckInterval)
	}
}
