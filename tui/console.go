package tui

import "context"

// Console evaluates the input of the prompt pane. Only one goroutine calls it at a time.
type Console interface {
	// Run runs an input until it finishes or ctx is done.
	Run(ctx context.Context, text string) error
	// Reread reloads the source file for which the prompt was opened, if that file has changed.
	Reread(ctx context.Context) error
	// Complete returns the completions at the cursor's position in text. Each completion can replace text[from:cursor].
	// See PromptOptions.Complete.
	Complete(text string, cursor int) (from int, list []Completion)
	// Steps returns the stepper options for the last call that was typed at the prompt. If there is nothing to step
	// through, reason explains why to the user.
	Steps() (o StepOptions, reason string, err error)
	Close() error
}

// ConsoleOptions configures the prompt pane.
type ConsoleOptions struct {
	Open ConsoleOpener
	// Whole reports whether the text is a complete input. It returns false if more lines are needed. See
	// PromptOptions.Whole.
	Whole func(text string) bool
}

// ConsoleOpener starts a Console that can use the declarations of a Go file. The Console passes everything that it
// prints to the output callback, even between inputs. history lists earlier inputs, oldest first.
type ConsoleOpener func(ctx context.Context, file string, output func(Said)) (c Console, history []string, err error)

// A Said value is one item of REPL output, such as a value or an error.
type Said struct {
	Kind  SaidKind
	Text  string
	Value any // set if Kind is SaidValue
}

// SaidKind is the kind of a piece of REPL output, such as a value or an error.
type SaidKind int

// The kinds of output.
const (
	SaidPrinted SaidKind = iota // a chunk of the program's output
	SaidValue                   // a Rama value, stored in Said.Value
	SaidResult                  // any other value, as text
	SaidWrong                   // an error
	SaidNote                    // an informational message
	saidTyped                   // the echoed input
)
