package node

import (
	"log/slog"
	"maps"
	"sync"

	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// A problemLog holds the problems that a node has found, and logs when each starts and ends. A problem starts when two
// checks in a row have found it, so that a record which succeeds on a retry causes no alert. The zero value is empty.
type problemLog struct {
	mu sync.Mutex
	// started has the problems of each checked module. The value is false for one that only the latest check has found.
	started map[string]map[problemID]bool
}

// A problemID identifies a problem of a module from one check to the next.
type problemID struct {
	kind             status.Kind
	topology, object string
}

func (id problemID) logger(log *slog.Logger, module string) *slog.Logger {
	log = log.With("module", module, "kind", string(id.kind))
	if where := id.topology + id.object; where != "" {
		return log.With("in", where)
	}
	return log
}

// update records the result of a check, and reports whether the problems have changed. If the check was not complete,
// the problems of topologies and migrations are not known to have ended, and stay.
func (l *problemLog) update(log *slog.Logger, module string, found []status.Problem, complete bool) (changed bool) {
	l.mu.Lock()
	before := l.started[module]
	l.mu.Unlock() // a log on a stalled disk must not block the metrics
	now := map[problemID]bool{}
	for _, p := range found {
		id := problemID{p.Kind, p.Topology, p.Object}
		started, foundBefore := before[id]
		now[id] = foundBefore
		if foundBefore && !started {
			id.logger(log, module).Warn("problem started", "problem", value.Escape(p.Brief()))
		}
	}
	_, lacksWorker := now[problemID{kind: status.WorkerUnavailable}]
	for id, started := range before {
		switch {
		case !started || now[id]:
		// A microbatch needs every worker, so the loss of one hides whether it would still fail.
		case !complete && id.topology+id.object != "", lacksWorker && id.kind == status.MicrobatchFailing:
			now[id] = true
		default:
			id.logger(log, module).Info("problem ended")
		}
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.started == nil {
		l.started = map[string]map[problemID]bool{}
	}
	l.started[module] = now
	return !maps.Equal(before, now)
}

// remove ends the problems of a module that no longer exists.
func (l *problemLog) remove(log *slog.Logger, module string) {
	l.update(log, module, nil, true)
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.started, module)
}

// counts returns the number of problems for each checked module and each kind.
func (l *problemLog) counts() map[string]map[string]int {
	l.mu.Lock()
	defer l.mu.Unlock()
	out := map[string]map[string]int{}
	for module, problems := range l.started {
		out[module] = map[string]int{}
		for _, kind := range status.Kinds {
			out[module][string(kind)] = 0
		}
		for id, started := range problems {
			if started {
				out[module][string(id.kind)]++
			}
		}
	}
	return out
}
