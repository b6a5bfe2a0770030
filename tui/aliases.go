package tui

import (
	"github.com/ramaworkshop/ramaworkshop/tui/internal/prompt"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/subject"
)

// These aliases let other packages name types of the internal packages.
type (
	// Ran is the result of running a program's Main.
	Ran = stepper.Ran
	// Repeat describes how a run ended, and how to repeat it with injected faults.
	Repeat = stepper.Repeat
	// Project is a program of the user's own, and the operations that the workbench performs on its saved files.
	Project = subject.Program
	// FindingRuns holds the recorded runs that demonstrate a finding of a review.
	FindingRuns = subject.FindingRuns
	// ConsoleOptions configures the prompt. With the zero value, there is no prompt.
	ConsoleOptions = prompt.Config
)

// Errors that Step returns when the learner wants to predict a program's output, but there is no output to predict.
var (
	// ErrNoPrints means that the run prints nothing.
	ErrNoPrints = stepper.ErrNoPrints
	// ErrPrintsLater means that the journal was truncated before the program printed anything.
	ErrPrintsLater = stepper.ErrPrintsLater
)
