package tui

import "github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"

// These aliases let other packages name types of the internal stepper package.
type (
	// Ran is the result of running a program's Main.
	Ran = stepper.Ran
	// Repeat describes how a run ended, and how to repeat it with injected faults.
	Repeat = stepper.Repeat
)

// Errors that Step returns when the learner wants to predict a program's output, but there is no output to predict.
var (
	// ErrNoPrints means that the run prints nothing.
	ErrNoPrints = stepper.ErrNoPrints
	// ErrPrintsLater means that the journal was truncated before the program printed anything.
	ErrPrintsLater = stepper.ErrPrintsLater
)
