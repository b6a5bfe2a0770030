package task

import (
	"maps"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/topology"
)

// Transport carries a module's messages to task threads in other processes.
type Transport interface {
	// IsLocal reports whether a thread runs in this process.
	IsLocal(thread int) bool
	// Send sends messages, in order, to a thread in another process. Send must not block, and must not keep a reference
	// to ms.
	Send(thread int, ms []Message)
	// Quiet notifies the other processes that the local tasks are idle, and reports whether those processes are idle
	// too. It is polled during shutdown.
	Quiet() bool
}

// IsLocal reports whether a thread runs in this process.
func (e *Env) IsLocal(thread int) bool { return e.Transport == nil || e.Transport.IsLocal(thread) }

// Deliver passes m, which came from another process, to the task that m is addressed to.
func (e *Env) Deliver(m Message) { e.Post(m) }

// Broken is the message that a task receives when another process of the module has crashed. The task then fails its
// in-flight records and queries immediately, instead of waiting for their timeouts.
type Broken struct{ Task int }

// Dest implements Message.
func (m *Broken) Dest() int { return m.Task }

func (m *Broken) fields(w *wire) { integer(w, &m.Task) }

func (m *Broken) run(t *Task) {
	const text = "a worker of the module stopped or crashed while the record was being processed"
	for _, s := range t.streams {
		s.failRecords(CauseDied, text, func(*topology.Tree) bool { return true })
	}
	for _, m := range t.batches {
		if m.runner != nil {
			m.runner.handleWorkerCrash()
		}
	}
	for _, p := range t.parts {
		if q, ok := p.(*query); ok {
			for _, n := range slices.Sorted(maps.Keys(q.asked)) {
				q.answer(q.asked[n], nil, &Failure{
					Topology: q.Name, Cause: CauseDied,
					Text: "a worker of the module stopped or crashed while the query was running: retry the query",
				})
			}
		}
	}
}
