// Package stepper moves through the journal of a run, and draws the panes that show the run at one position.
//
// A [Travel] is a position in a journal. Position n is the state after the first n entries, so position 0 is the start
// of the run. [PartitionsView], [PStatesView], [JournalView] and [SourceView] draw the state at the current position.
//
// A view derives its contents from the Travel, and stores only presentation state such as its scroll offset. The
// contents at a position are therefore the same whether the user stepped forward or backward. Journal entries are never
// modified.
//
// Two features build on [Travel]. A [Prediction] hides the later entries while the user predicts the program's output.
// [FaultRuns] compares a run with a rerun that has an injected fault. The fault shifts the positions of entries, so
// FaultRuns pairs the entries that have the same chain of causes.
//
// Key handling, goroutines and timers are all left to package tui. The plain mode of package tui also uses this
// package, to describe journal entries.
package stepper
