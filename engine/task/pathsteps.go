package task

import (
	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
)

// pathSteps is a thread's scratch space for recording, in the journal, the values that each step of a path visits.
type pathSteps struct {
	// writes buffers a transform's journal entries until the transform ends, so that the complete list of steps can be
	// added to the first entry.
	writes *[]journal.Entry
	// lastSelect has the Event, At, Object, Path and Steps of the last select, until an entry takes them.
	lastSelect journal.Entry
}

// follow makes e record the navigation steps of a path, for the journal. It returns the new e.Steps, or nil if
// recording is turned off.
func (th *Thread) follow(e *path.Env) *path.Steps {
	// Do not record steps during a cost measurement. Recording a step reads rows, which would inflate the measured
	// cost.
	if !th.env.Journal.TellsSteps() || th.env.Cost != nil {
		return nil
	}
	e.Steps = &path.Steps{}
	return e.Steps
}

// transform calls run, which modifies the named object through a path. If step recording is on, the path's steps are
// added to the journal entry of the first write.
func (h *host) transform(at dataflow.Pos, object string, c *path.Compiled, e *path.Env, run func() error) error {
	steps := h.th.follow(e)
	if steps == nil {
		return run()
	}
	var writes []journal.Entry
	before := h.th.steps.writes
	h.th.steps.writes = &writes
	succeeded := false
	defer func() {
		e.Steps, h.th.steps.writes = nil, before
		if len(writes) == 0 && succeeded {
			writes = []journal.Entry{{
				Kind: journal.Unchanged, Object: object, Event: h.entry, At: string(at), Path: LeadingKeys(c.Nav(), e.Args),
			}}
		}
		for i, w := range writes {
			if i == 0 {
				w.Steps = steps.All()
			}
			h.t.journal(w)
		}
	}()
	err := run()
	succeeded = err == nil
	return err
}

// reading starts recording the steps of a select's path, for the journal. Call the returned function when the select
// ends.
func (h *host) reading(object string, c *path.Compiled, e *path.Env) (finish func()) {
	steps := h.th.follow(e)
	if steps == nil {
		return func() {}
	}
	return func() {
		e.Steps = nil
		h.th.steps.lastSelect = journal.Entry{
			Event: h.entry, At: e.At, Object: object, Path: LeadingKeys(c.Nav(), e.Args), Steps: steps.All(),
		}
	}
}

// journalStatement records an entry of the current event. If the last select was on the same source line, the entry
// describes that read too.
func (h *host) journalStatement(e journal.Entry) {
	e.Event, e.Topology = h.entry, h.p.Name
	s := &h.th.steps.lastSelect
	if s.Object != "" && s.Event == e.Event && dataflow.Pos(s.At).WithoutColumn() == dataflow.Pos(e.At).WithoutColumn() {
		e.Object, e.Path, e.Steps = s.Object, s.Path, s.Steps
		*s = journal.Entry{}
	}
	h.t.journal(e)
}

// ObservesDecisions implements dataflow.DecisionObserver.
func (h *host) ObservesDecisions() bool { return h.p != nil && h.th.env.Journal.TellsSteps() }

// Decided implements dataflow.DecisionObserver.
func (h *host) Decided(e journal.Entry) {
	if e.Kind == journal.Row && e.To < 0 {
		e.To = h.t.ID
	}
	h.journalStatement(e)
}

// foundNothing records that a select whose values arrive in a later event has none.
func (h *host) foundNothing(at dataflow.Pos) {
	if h.ObservesDecisions() {
		h.Decided(journal.Entry{Kind: journal.Stop, At: string(at), Why: journal.WhySelect})
	}
}
