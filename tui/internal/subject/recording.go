package subject

import (
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/environ"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/pane"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/scope"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
)

// Recording is a recorded run, which may be of a saved file.
type Recording struct {
	base
	Versions Versions
}

// NewRecording returns a recording without a run. file is the program's path, or "". read returns its files as they are
// saved now; it may be nil.
func NewRecording(
	title, file string, ran []exercises.File, read func() ([]exercises.File, error), env environ.Env,
) *Recording {
	return &Recording{newBase(title, filePrompt(file, env)), Versions{Ran: ran, read: read}}
}

// Status implements Subject.
func (r *Recording) Status() string { return draw.Muted.Render("stepper") }

// Keys implements Subject.
func (r *Recording) Keys() scope.Set { return scope.File }

// Panes implements Subject.
func (r *Recording) Panes() []pane.Pane { return pane.Run(1) }

// Files implements Subject.
func (r *Recording) Files() []exercises.File { return r.Versions.Ran }

// Store implements Subject.
func (r *Recording) Store(ran stepper.Ran) {
	r.base.Store(ran)
	r.Versions.Ran = ran.Files
}
