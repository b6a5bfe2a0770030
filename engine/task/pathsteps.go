package task

import (
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
)

// pathSteps is a thread's scratch space for recording paths. The journal shows a path step by step, with the values
// that each navigator visited.
type pathSteps struct {
	// The writes field holds back the journal entries of the running transform. They are recorded when the transform
	// ends, so that the first entry can list all of the path's navigation steps.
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

// transform calls run(), which modifies the named object through a path. If step recording is on, the journal also
// shows how the path navigated. These steps are attached to the entry for the first write.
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

// The reading method starts recording a select's navigation steps. Call finish when the select ends. The journal shows
// these steps alongside the select's output variables.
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

// stepsTo returns the steps that the last select took along its path, for display in the journal, and then forgets
// them. It returns nil if the given position is on a different source line than that select.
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
