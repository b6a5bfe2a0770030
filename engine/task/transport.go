package task

import (
	"maps"
	"slices"
)

// Transport carries messages to the threads of a module that run in other processes.
type Transport interface {
	// IsLocal reports whether a thread runs in this process.
	IsLocal(thread int) bool
	// Send takes messages for a thread that does not, in order, and keeps not the slice. It must not wait.
	Send(thread int, ms []Message)
	// Quiet is asked again and again by threads that are to end, and have nothing left that has begun on their tasks. It
	// tells the other processes, and reports whether they have said the same.
	Quiet() bool
}

// IsLocal reports whether a thread runs in this process.
func (e *Env) IsLocal(thread int) bool { return e.Transport == nil || e.Transport.IsLocal(thread) }

// Deliver gives a message of a thread of another process to its task.
func (e *Env) Deliver(m Message) { e.Post(m) }

// Broken tells a task that threads of other processes have died, and with them what they had in memory of records and
// queries: who waits for that would wait until it takes too long.
type Broken struct{ Task int }

// Dest implements Message.
func (m *Broken) Dest() int { return m.Task }

func (m *Broken) fields(w *wire) { integer(w, &m.Task) }

func (m *Broken) run(t *Task) {
	const text = "a worker of the module crashed while the record was being processed"
	for _, s := range t.streams {
		s.giveUp(t.th.now, CauseDied, text)
	}
	for _, m := range t.batches {
		if m.runner != nil {
			m.runner.broken()
		}
	}
	for _, p := range t.parts {
		if q, ok := p.(*query); ok {
			for _, n := range slices.Sorted(maps.Keys(q.asked)) {
				q.answer(q.asked[n], nil, &Failure{
					Topology: q.Name, Cause: CauseDied, Text: "a worker of the module crashed while the query was running: retry " +
						"the query",
				})
			}
		}
	}
}
