package status

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/supervisor"
)

// Condition is the state of a module or worker as it is shown to people: the recorded state, unless there is reason to
// doubt it. Commands, the cluster pane and the web UI all derive it here.
type Condition string

// The conditions that are not also states.
const (
	// Degraded is a module that serves only some of its tasks.
	Degraded Condition = "degraded"
	// Unknown is a module or worker that is recorded as running, which could not be confirmed.
	Unknown Condition = "unknown"
	// NotResponding is a worker whose process exists but does not answer its node's heartbeats.
	NotResponding Condition = "not responding"
)

// NoLeader is the first line of any status from a node that knows no leader.
const NoLeader = "The cluster has no leader, so the state shown may be out of date. Electing a leader requires a " +
	"majority of the conductors."

func serves(w meta.Worker) bool { return w.State == meta.Serving }

func frozen(w meta.Worker) bool {
	return serves(w) && strings.HasPrefix(w.Reason, supervisor.Unresponsive)
}

// Available reports whether the cluster expects a worker to answer.
func Available(w meta.Worker) bool { return serves(w) && !frozen(w) }

// Evidence is what is known about the workers of a module besides their recorded state.
type Evidence struct {
	// NoLeader means that the recorded state cannot change, whatever happens to the workers.
	NoLeader bool
	// Asked means that the workers of the module's current instance were asked. Silent lists those that did not answer.
	Asked  bool
	Silent []int
	// Blocked means that a Go function blocks a task thread.
	Blocked bool
}

// Evidence returns what the answers of the workers of m show. A nil Health means that they were not asked.
func (h *Health) Evidence(m *meta.Module, noLeader bool) Evidence {
	e := Evidence{NoLeader: noLeader, Asked: h != nil}
	if h == nil || m.Now() == nil {
		return e
	}
	e.Blocked = len(h.Busy) > 0
	for n := range m.Now().Workers {
		silent := func(w Missing) bool { return w.Worker == n && !w.Partial }
		if !h.blocked[n] && (h.Silent != "" || slices.ContainsFunc(h.Missing, silent)) {
			e.Silent = append(e.Silent, n)
		}
	}
	return e
}

// Worker returns the condition of worker n of a module's current instance.
func (e Evidence) Worker(n int, w meta.Worker) Condition {
	switch {
	case frozen(w):
		return NotResponding
	case serves(w) && (slices.Contains(e.Silent, n) || e.NoLeader && !e.Asked):
		return Unknown
	}
	return Condition(w.State)
}

// WorkerOf is Worker for any instance of m.
func (e Evidence) WorkerOf(m *meta.Module, i *meta.Instance, n int) Condition {
	if i != m.Now() {
		e = Evidence{NoLeader: e.NoLeader}
	}
	return e.Worker(n, i.Workers[n])
}

// Row is a module in a list.
type Row struct {
	Name   string           `json:"name"`
	State  meta.ModuleState `json:"state"`
	Reason string           `json:"reason,omitempty"`
	// Condition is State, except that a running module may be degraded, down or unknown. Detail names the workers that
	// are not simply running.
	Condition Condition `json:"condition"`
	Detail    string    `json:"detail,omitempty"`
	// NoLeader means that the row may be out of date.
	NoLeader    bool   `json:"no_leader,omitempty"`
	Tasks       int    `json:"tasks"`
	Threads     int    `json:"threads"`
	Workers     int    `json:"workers"`
	Replication int    `json:"replication_factor"`
	Instance    uint64 `json:"instance"`
	// Down is the number of workers that are not running or have restarted recently, and Back the number of the latter.
	Down int `json:"down"`
	Back int `json:"back"`
	// Unresponsive is the number of workers that are NotResponding. Down does not include them.
	Unresponsive int `json:"unresponsive"`
	// WorkerConditions has the condition of each worker of the current instance.
	WorkerConditions []Condition `json:"worker_conditions"`
}

// Down is the state of a module that would run if any of its workers did.
const Down meta.ModuleState = "down"

// Away is the number of workers that are not running.
func (r Row) Away() int { return r.Down - r.Back }

// Summary is the predicate of a sentence about the module, such as "is degraded: worker 1 on node2 is lost".
func (r Row) Summary() string {
	s := "is " + string(r.Condition)
	if r.Condition == Unknown {
		s = "is in an unknown state"
	}
	switch {
	case r.Detail == "":
		return s
	case r.Condition == Condition(r.State) && r.State != Down:
		return s + "; " + r.Detail
	}
	return s + ": " + r.Detail
}

// RowOf returns the row of a module from the state of a cluster that has a leader.
func RowOf(m *meta.Module) Row { return Evidence{}.Row(m) }

// Row returns the row of a module.
func (e Evidence) Row(m *meta.Module) Row {
	r := Row{
		Name: m.Name, State: m.State, Reason: m.Reason, Condition: Condition(m.State), NoLeader: e.NoLeader,
		WorkerConditions: []Condition{},
	}
	i := m.Now()
	if i == nil {
		return r
	}
	r.Tasks, r.Threads, r.Workers = i.Tasks, i.Threads, len(i.Workers)
	r.Replication, r.Instance = i.Replication, i.Number
	var faults, restarts []string
	for n, w := range i.Workers {
		c := e.Worker(n, w)
		r.WorkerConditions = append(r.WorkerConditions, c)
		switch {
		case c == NotResponding:
			r.Unresponsive++
		case !serves(w):
			r.Down++
		case w.Reason != "":
			r.Down++
			r.Back++
			if c != Unknown {
				restarts = append(restarts, named(n, w)+" has restarted")
			}
		}
		// Workers start and stop by design while a module is launched, updated, scaled or destroyed.
		failed := c == NotResponding || w.State == meta.Lost || w.State == meta.Down
		if failed || m.State == meta.Running && (!serves(w) || c == Unknown && e.Asked) {
			faults = append(faults, named(n, w)+" "+predicate(c))
		}
	}
	if e.Blocked {
		faults = append(faults, "a task thread is blocked")
	}
	r.Detail = firstOf(append(faults, restarts...))
	if m.State != meta.Running {
		return r
	}
	if r.Away() == r.Workers {
		r.State = Down
	}
	switch unavailable := r.Away() + r.Unresponsive; {
	case unavailable == r.Workers:
		r.Condition = Condition(Down)
	case unavailable > 0 || e.Blocked:
		r.Condition = Degraded
	case slices.Contains(r.WorkerConditions, Unknown):
		r.Condition = Unknown
	}
	return r
}

func named(n int, w meta.Worker) string { return fmt.Sprintf("worker %d on %s", n, w.Node) }

func predicate(c Condition) string {
	switch c {
	case Unknown:
		return "did not respond"
	case Condition(meta.Ended):
		return "has stopped"
	}
	return "is " + string(c)
}

// mostNamed is the number of workers that one sentence names.
const mostNamed = 3

func firstOf(all []string) string {
	if n := len(all) - mostNamed; n > 0 {
		all = append(all[:mostNamed:mostNamed], fmt.Sprintf("and %d more", n))
	}
	return strings.Join(all, ", ")
}

// Awaited names the workers of a running module that its records wait for, or returns "" if there are none.
func (e Evidence) Awaited(m *meta.Module) string {
	if m.State != meta.Running || m.Now() == nil {
		return ""
	}
	var all []string
	for n, w := range m.Now().Workers {
		if !Available(w) || slices.Contains(e.Silent, n) {
			all = append(all, named(n, w))
		}
	}
	return firstOf(all)
}
