package telemetry

import (
	"fmt"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// activity is what a topology is doing at the moment of the workers' reports.
type activity struct {
	isStream, isPaused bool
	lacksWorkers       bool // some workers have not reported
	// hadBacklog is set if records were already waiting at the time of the previous reports.
	hadBacklog       bool
	running, failing int // see task.TopologyStats
	// inEvent is set if a thread was too busy with one of the topology's events to report its counters.
	inEvent bool
	// blocked is the thread of the module that has been blocked for the longest time, or nil.
	blocked *task.Stats
}

func activityOf(topology string, changes []Change) (a activity) {
	a.lacksWorkers = len(changes) < changes[0].Now.Workers
	for _, c := range changes {
		sum := c.Now.Sum()
		for i, t := range c.Now.Topologies {
			if t.Name == topology {
				a.isStream = t.Kind == Stream
				a.running += sum.Topologies[i].Running
				a.failing += sum.Topologies[i].Failing
				a.hadBacklog = a.hadBacklog || c.Before != nil && c.Before.Sum().Topologies[i].Behind > 0
			}
		}
		for _, th := range c.Now.Threads {
			if th.Doing != nil && th.Doing.Topology == topology {
				a.inEvent = true
			}
			if th.Blocked() && (a.blocked == nil || th.For > a.blocked.For) {
				a.blocked = &th
			}
		}
	}
	return a
}

// describeBacklog describes the backlog of a lagging topology. A topology can work for minutes before a record
// finishes, as in a long microbatch or with a long queue of hops, so a rate of zero does not mean that it has stopped.
func describeBacklog(w Work, a activity) string {
	backlog := fmt.Sprintf("a backlog of %.0f records", w.Behind)
	if a.lacksWorkers {
		backlog = fmt.Sprintf("a backlog of at least %.0f records", w.Behind)
	}
	// Retries are not progress. A stream can fail on some records while it works on others, but a microbatch cannot.
	inProgress := a.running > 0 && w.Failed == 0
	if a.isStream {
		inProgress = a.running > a.failing
	}
	microbatchFailed := !a.isStream && a.failing > 0
	switch {
	case a.isPaused && a.running == 0:
		return backlog + " is not being processed"
	case microbatchFailed && a.blocked == nil:
		return backlog + " is waiting for a failed microbatch, which is retried"
	case w.Records > 0 && !microbatchFailed:
		return fmt.Sprintf("%s will take about %v to process", backlog,
			time.Duration(w.Behind/w.rate()*float64(time.Second)).Round(time.Second))
	case a.blocked != nil:
		return fmt.Sprintf("%s is waiting, and one event has occupied thread %d for %v", backlog, a.blocked.Thread,
			a.blocked.For.Round(time.Second))
	case a.inEvent, inProgress && w.Events > 0:
		return backlog + " is being processed"
	case inProgress: // the events may wait for Async, another module or a lost worker
		return fmt.Sprintf("%s has %d in progress, but no event has finished recently", backlog, a.running)
	case !a.isStream && !a.hadBacklog && w.Failed == 0:
		return backlog + " is waiting for the next microbatch"
	}
	return backlog + " is not being processed"
}
