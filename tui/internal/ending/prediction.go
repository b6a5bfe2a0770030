package ending

import (
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/internal/live"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/app"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/prompt"
)

// This file has the write that precedes the kill, and the learner's prediction about it. Neither is stored before the
// kill has an outcome, so a program that is restarted earlier begins with a new write.

// A choice is a possible prediction. Its claim follows the name of the item.
type choice struct{ letter, claim, verdict string }

var choices = []choice{
	{"a", "may be lost, if the leader has not copied it yet", "wrong: a leader copies a write before acknowledging it"},
	{"b", "can still be read, from another node", "right: the new leader has every acknowledged write"},
	{"c", "cannot be read until the leader is restarted", "wrong: a new leader does not wait for the old one"},
}

// Letters returns the letters of the choices.
func Letters() (letters []string) {
	for _, c := range choices {
		letters = append(letters, c.letter)
	}
	return letters
}

// Choices returns a line for each choice, if the step asks for the prediction.
func (s Step) Choices() (lines []string) {
	if !s.Asks {
		return nil
	}
	for _, c := range choices {
		lines = append(lines, c.letter+". It "+c.claim+".")
	}
	return lines
}

// A write is the append of an item to one of the learner's lists.
type write struct {
	app.Item
	// data and group are the app's data and the list's replicas when the append was offered.
	data  *app.Snapshot
	group status.Group
	reply atomic.Pointer[reply] // nil until the append has had an output

	asked     bool
	predicted *choice
}

type reply struct {
	at           time.Time
	acknowledged bool
}

// observe receives the outputs of the append, on any goroutine. A command that fails ends with a Problem.
func (w *write) observe(o live.Output) {
	if o.Kind == live.Printed || o.Kind == live.Problem {
		w.reply.Store(&reply{time.Now(), o.Kind == live.Printed})
	}
}

// Accept returns the input of the prompt for a step that has a command.
func (g *Guide) Accept(step Step) prompt.Request {
	w := step.write
	if w == nil {
		return prompt.Request{Text: step.Command}
	}
	g.write = w
	w.data.Reveal(w.Item)
	return prompt.Request{Text: w.Input, Echo: w.Echo, Observe: w.observe}
}

// IsAsking reports whether the latest step has asked for the prediction, and has not received it.
func (g *Guide) IsAsking() bool { return g.asking }

// Predict answers the question of the latest step. It reports whether there was one, with a choice of that letter.
func (g *Guide) Predict(letter string) bool {
	i := slices.Index(Letters(), letter)
	if i < 0 || !g.asking {
		return false
	}
	g.write.predicted, g.asking = &choices[i], false
	return true
}

// towardKill returns the next of three steps: the write, the prediction and the kill of the list's leader.
func (g *Guide) towardKill(s *state) Step {
	w, group := g.write, s.groups[s.workerOf(s.list)]
	if w == nil || w.List != s.list || w.reply.Load() == nil || w.asked && !s.data.Shows(w.Item) {
		return g.offerWrite(s, group)
	}
	kill := killStep(group.Leader, s.list)
	switch r := w.reply.Load(); {
	case !r.acknowledged:
		kill.Text = fmt.Sprintf("The append of %s was not acknowledged, so there is nothing to predict. %s",
			w.Name, kill.Text)
	case s.data.Began.Before(r.at):
		return Step{Text: "Reading the app's data.", Waiting: true}
	case !s.data.Shows(w.Item):
		kill.Text = fmt.Sprintf("The append of %s was acknowledged, but your app does not show the item, so there is "+
			"nothing to predict. %s", w.Name, kill.Text)
	case w.predicted == nil:
		w.asked = true
		return Step{Asks: true, Text: fmt.Sprintf("The append of %s has been acknowledged. Next, you will kill %s, "+
			"which leads %s. What will happen to the item?", w.Name, group.Leader, s.list.Name)}
	default:
		kill.Text = w.recap() + " " + kill.Text
	}
	return kill
}

// offerWrite returns the step that appends an item. Its command stays the same until it has had a reply.
func (g *Guide) offerWrite(s *state, group status.Group) Step {
	if g.draft == nil || g.draft.List != s.list || g.draft.reply.Load() != nil {
		g.draft = &write{Item: s.data.NewItem(s.list, "buy stamps")}
	}
	g.draft.data, g.draft.group = s.data, group
	return Step{
		Text:    fmt.Sprintf("Your app is replicated. Before you kill a node, add the item %s to your list.", g.draft.Name),
		Command: g.draft.Echo, write: g.draft,
	}
}

func (w *write) recap() string {
	return fmt.Sprintf("You predicted that %s %s.", w.Name, w.predicted.claim)
}

// outcome describes the prediction and the write, with a space after each sentence. It returns "" unless the question
// was asked and the app showed the item until the kill. after is nil if the app could not be read.
func (w *write) outcome(before, after *read) string {
	if w == nil || !w.asked || !before.Shows(w.Item) {
		return ""
	}
	var b strings.Builder
	if w.predicted != nil {
		fmt.Fprintf(&b, "%s That is %s. ", w.recap(), w.predicted.verdict)
	}
	fmt.Fprintf(&b, "At least %d of the %d copies had %s on disk when it was acknowledged", w.group.Quorum, w.group.Factor,
		w.Name)
	switch {
	case after == nil:
	case after.Shows(w.Item):
		b.WriteString(", and the app read it after the kill")
	default:
		b.WriteString(", but the app did not show it after the kill")
	}
	return b.String() + ". "
}
