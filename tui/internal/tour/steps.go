// Package tour holds the text of the five-minute tour, and records the runs that it shows. Package tui presents them,
// on a screen or as plain text.
package tour

import (
	"slices"
	"strconv"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
)

// Focus is the subject of a step. It selects the panes if the window cannot hold all of them.
type Focus int

// The subjects of steps.
const (
	Code Focus = iota
	Data
	Replicas
)

// Step is one screen of the tour.
type Step struct {
	// Text is Markdown. TestStory checks its claims against the runs.
	Title, Text string
	// Next completes the sentence "Press enter to ...".
	Next    string
	Version Version
	Focus   Focus
	// Notes are shown below lines of the source, by line number.
	Notes map[int][]string
	// AsksName is set if the learner types a name. OwnRun is set if the step shows the run of RecordName.
	AsksName, OwnRun bool
	// Backward is set if the learner should step backward before continuing.
	Backward bool
	// From is the position at which the step opens, or nil if the step needs no run. If To is set, the run plays up to
	// that position.
	From, To Position
}

// Steps lists the screens of the tour in order.
var Steps = []Step{
	{
		Title: "Rama in five minutes", Next: "run it", Version: Buggy, Focus: Code,
		Text: "This is a complete backend for friendships, on a Go model of Rama. Pairs of friends arrive in a log, " +
			"the **depot** `*pairs`. A **topology** adds each person to the other's set in an index, the **PState** " +
			"`$$friends`. It has a bug.",
	},
	{
		Title: "Add yourself", Next: "append it", Version: Buggy, Focus: Data, From: first(journal.Launch), AsksName: true,
		Text: "The data is divided among four **tasks**, which can run on different machines. Become Ada's friend.",
	},
	{
		Title: "Records move between tasks", Next: "count Ada's friends", Version: Buggy, Focus: Data, OwnRun: true,
		From: first(journal.Append), To: last(journal.Ack),
		Text: "Your record arrives on a random task. `HashPartition` moves the work to task " + ownTask +
			", which owns your name, and then to Ada's.",
	},
	{
		Title: "The count is wrong", Next: "see the bug", Version: Buggy, Focus: Data, From: last(journal.Select),
		Text: "In a new run, Ada makes **3** friends, but the count is **1**. The client asks only task 3, which owns " +
			"\"ada\". Two friends were written on tasks 0 and 1, where no client looks for them.",
	},
	{
		Title: "The bug", Next: "apply the two-line fix", Version: Buggy, Focus: Code, From: last(journal.Select),
		Notes: map[int][]string{
			15: {"moves to the task of *b, but the next line writes the key *a"},
			17: {"moves to the task of *a, but the next line writes the key *b"},
		},
		Text: "`LocalTransform` writes on the current task, so the code must first move to the task that owns the key. " +
			"The two `HashPartition` lines are swapped.",
	},
	{
		Title: "The fix", Next: "look at the data", Version: Fixed, Focus: Code, From: last(journal.Select),
		Notes: map[int][]string{15: {"changed from *b"}, 17: {"changed from *a"}},
		Text:  "Each write now happens on the task that owns its key. The program ran again, and the count is **3**.",
	},
	{
		Title: "Step backward", Next: "continue", Version: Fixed, Focus: Data, From: last(journal.Select), Backward: true,
		Text: "All of Ada's friends are on task 3. The workshop records each run, so you can rewind it and watch " +
			"the writes disappear.",
	},
	{
		Title: "Three replicas", Next: "crash the leader", Version: Replicated, Focus: Replicas, From: last(journal.Append),
		Text: "The same module now runs with three **replicas**, or copies, of its data. The **leader** does the work, " +
			"and two followers copy its writes. Ada's third friendship has just arrived.",
	},
	{
		Title: "The leader crashes", Next: "count again", Version: Replicated, Focus: Replicas,
		From: first(journal.Fault), To: takeover,
		Text: "The leader crashes before it finishes that record. The followers elect a new leader. " +
			"(This model uses Raft for the election; Rama uses ZooKeeper.)",
	},
	{
		Title: "The data survived", Next: "finish", Version: Replicated, Focus: Data, From: last(journal.Select),
		Text: "The count is still **3**. The new leader had the data, and retried the unfinished record. That is safe " +
			"here, because adding to a set twice changes nothing. In the course, you write such modules yourself.",
	},
}

// ownTask is the placeholder in a step's text for the task of the learner's name.
const ownTask = "{task}"

// TextFor returns the step's text for the run that it shows, which may not have been recorded yet.
func (s Step) TextFor(entries []*journal.Entry) string {
	task := "…"
	if n := first(journal.Hop)(entries); n > 0 {
		task = strconv.Itoa(entries[n-1].To)
	}
	return strings.ReplaceAll(s.Text, ownTask, task)
}

// Position finds an entry in a journal, and returns its number, counted from 1.
type Position func([]*journal.Entry) int

func first(kind journal.Kind) Position {
	return func(entries []*journal.Entry) int {
		return 1 + slices.IndexFunc(entries, func(e *journal.Entry) bool { return e.Kind == kind })
	}
}

func last(kind journal.Kind) Position {
	return lastMatch(func(e *journal.Entry) bool { return e.Kind == kind })
}

var takeover = lastMatch(func(e *journal.Entry) bool { return e.Why == journal.ReplicaWins })

func lastMatch(match func(*journal.Entry) bool) Position {
	return func(entries []*journal.Entry) int {
		n := len(entries)
		for n > 0 && !match(entries[n-1]) {
			n--
		}
		return n
	}
}

// Seek returns the next (d = 1) or previous (d = -1) position that the tour shows, or from if there is none. It skips
// entries that change little in the panes.
func Seek(entries []*journal.Entry, from, d int) int {
	for n := from + d; n >= 1 && n <= len(entries); n += d {
		if kind := entries[n-1].Kind; kind != journal.Event && kind != journal.Bind && kind != journal.Commit {
			return n
		}
	}
	return from
}
