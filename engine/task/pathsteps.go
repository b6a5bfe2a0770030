package task

import (
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
)

// pathSteps is a thread's scratch space for recording, in the journal, the values that each step of a path visits.
type pathSteps struct {
	// writes buffers a transform's journal entries until the transform ends, so that the complete list of steps can be
	// added to the first entry.
	writes *[]journal.Entry
	// selectSteps holds the navigation steps of the last select: the values that each navigator visited.
	selectSteps []path.Step
	// selectPos is the source position of the last select.
	selectPos string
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
func (h *host) transform(at dataflow.Pos, object string, e *path.Env, run func() error) error {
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
			writes = []journal.Entry{{Kind: journal.Unchanged, Object: object, Event: h.entry, At: string(at)}}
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
func (h *host) reading(e *path.Env) (finish func()) {
	steps := h.th.follow(e)
	if steps == nil {
		return func() {}
	}
	return func() {
		e.Steps = nil
		h.th.steps.selectSteps, h.th.steps.selectPos = steps.All(), e.At
	}
}

// stepsTo returns and clears the recorded steps of the last select. It returns nil if that select was not on the same
// source line as the given position.
func (th *Thread) stepsTo(at dataflow.Pos) []path.Step {
	if th.steps.selectSteps == nil || lineOf(th.steps.selectPos) != lineOf(string(at)) {
		return nil
	}
	steps := th.steps.selectSteps
	th.steps.selectSteps = nil
	return steps
}

// lineOf removes the column from a source position: "main.go:12:5" becomes "main.go:12".
func lineOf(at string) string { return at[:max(0, strings.LastIndexByte(at, ':'))] }
