// Package scope names the places in which a key binding applies.
package scope

// Set is where a key means something.
type Set uint64

// The scopes. One screen is several of them at a time: the focused pane, the workbench, the
// stepper and what is everywhere.
const (
	Home Set = 1 << iota
	Lesson
	Marked   // a lesson with marked words
	Marking  // they are typed
	Exercise // an exercise
	Stepper
	RealData // the panes show a real cluster
	Task
	Verdict
	Partitions
	PStates
	Journal
	Source
	Cluster
	Cost
	OtherPane // a pane without keys of its own
	Screen    // on every screen, unless something lies over it
	Overlay
	Help
	Hints
	Solution
	Notes
	Names   // what things are called in Rama
	Whole   // what a pane shows cut
	Faults  // what can go wrong at an entry
	Futures // a run with and without that
	Palette
	Filter
	Predict // the next print is typed
	Repl    // Go is typed at the prompt
	Small   // the window is too small to draw anything
	File    // the recorded run of a file that is no exercise
	Project // the workbench of a program of the user's own
	Review  // its Verdict pane
	Tour
	TourName  // the learner types a name
	Sample    // a sample of a lesson is edited
	SampleRun // a pane beside a lesson
	App
	AppMenu     // an action of the App pane is chosen
	AppText     // its text is typed
	PredictText // a prediction has some text
	Question    // an unanswered question of a lesson is on the screen
	Summary     // the course summary
	Choice      // the finale asks for its prediction
)

// Anywhere has every scope.
const Anywhere = ^Set(0)

// Text is what lies over a screen and is read, and not gone through row by row.
const Text = Help | Hints | Solution | Notes | Names

// TextPanes has the panes that are read from top to bottom, and that do not show a position in a run.
const TextPanes = Task | Verdict | Review | Cluster | Cost

// Panes has the scope of every pane.
const Panes = Task | Verdict | Review | Partitions | PStates | Journal | Source | Cluster | Cost | App | OtherPane
