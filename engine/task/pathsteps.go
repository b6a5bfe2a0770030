package task

import (
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
)

// pathSteps is a thread's scratch space for tracing a select or transform. It collects the values that each navigator
// visits, so that the journal can show the path step by step.
type pathSteps struct {
	// A transform's first journal entry lists all the navigation steps, which are known only when the transform ends.
	// Until then, the transform's entries wait in this buffer.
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

// transform calls run(), which modifies the named object through a path. The journal can record what each navigator of
// the path did. If that is enabled, transform adds these details to the journal entry of the first write.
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

// reading starts to record each step that a select takes along its path, so that the journal can show the steps. Call
// finish when the select ends.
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

// stepsTo returns the navigation steps of the last select, so that the journal can show them with the variables that
// the select binds. It returns them only once, and only if the given position is on the select's source line.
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
