package node

import (
	"log/slog"
	"maps"
	"sync"

	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// A problemLog holds the problems that a node has found, and logs when each starts and ends. A problem starts when two
// checks in a row have found it, so that a failover or a short delay causes no alert. The zero value is empty.
type problemLog struct {
	mu      sync.Mutex
	modules map[string]map[problemID]problemState
}

type problemState struct {
	started bool  // false if only the latest check has found the problem
	tasks   []int // see status.Health.TasksOf
}

// A checkResult is the result of one check of a module.
type checkResult struct {
	found []status.Problem
	// complete is set if all of the node's tasks have answered. Otherwise, answered reports whether the given ones have.
	complete bool
	answered func(tasks []int) bool
	tasksOf  func(status.Problem) []int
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

// update records the result of a check, and reports whether the problems have changed. The problem of a topology or a
// migration stays until the tasks that have reported it answer again.
func (l *problemLog) update(log *slog.Logger, module string, c checkResult) (changed bool) {
	l.mu.Lock()
	before := l.modules[module]
	l.mu.Unlock() // a log on a stalled disk must not block the metrics
	now := map[problemID]problemState{}
	for _, p := range c.found {
		id := problemID{p.Kind, p.Topology, p.Object}
		was, foundBefore := before[id]
		now[id] = problemState{foundBefore, c.tasksOf(p)}
		if foundBefore && !was.started {
			id.logger(log, module).Warn("problem started", "problem", value.Escape(p.Brief()))
		}
	}
	_, lacksWorker := now[problemID{kind: status.WorkerUnavailable}]
	for id, was := range before {
		answered := c.complete || was.tasks != nil && c.answered(was.tasks)
		switch {
		case !was.started || now[id].started:
		// A microbatch needs every worker, so the loss of one hides whether it would still fail.
		case !answered && id.topology+id.object != "", lacksWorker && id.kind == status.MicrobatchFailing:
			now[id] = was
		default:
			id.logger(log, module).Info("problem ended")
		}
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.modules == nil {
		l.modules = map[string]map[problemID]problemState{}
	}
	l.modules[module] = now
	return !maps.EqualFunc(before, now, func(a, b problemState) bool { return a.started == b.started })
}

// remove ends the problems of a module that no longer exists.
func (l *problemLog) remove(log *slog.Logger, module string) {
	l.update(log, module, checkResult{complete: true})
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.modules, module)
}

// counts returns the number of problems for each checked module and each kind.
func (l *problemLog) counts() map[string]map[string]int {
	l.mu.Lock()
	defer l.mu.Unlock()
	out := map[string]map[string]int{}
	for module, problems := range l.modules {
		out[module] = map[string]int{}
		for _, kind := range status.Kinds {
			out[module][string(kind)] = 0
		}
		for id, p := range problems {
			if p.started {
				out[module][string(id.kind)]++
			}
		}
	}
	return out
}
