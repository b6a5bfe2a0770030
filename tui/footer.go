package tui

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/scope"
)

// footerKeys is the number of keys that the footer shows before those for help and quit.
const footerKeys = 5

// footer is the keys of the place where the learner is: those that can be pressed now, the likely
// ones first, up to footerKeys. The keys that lead to all others are always there.
func (u *window) footer() string {
	var as []*action
	for _, a := range u.keys.in(u.scope()) {
		if a.short != "" && a.keys[0] != u.ignored && a.isOffered() {
			as = append(as, a)
		}
	}
	if u.scope()&scope.Whole != 0 {
		as = append(as, &action{id: "select", keys: []string{"↑↓"}, short: "select", rank: 3})
	}
	likely := u.screen.likely()
	rank := func(a *action) int {
		if a.id == likely {
			return -1
		}
		return u.screen.rank(a)
	}
	slices.SortStableFunc(as, func(a, b *action) int { return rank(a) - rank(b) })
	last := ""
	room := u.w - 2
	for _, a := range as {
		if a.id == "help" || a.id == "quit" {
			last += "  " + footerKey(a, "")
		}
	}
	room -= draw.Width(last)
	if u.scope()&scope.Screen != 0 { // a popup has no help, so its footer lists every key
		as = as[:min(len(as), footerKeys)]
	}
	s := ""
	for _, a := range as {
		if a.id == "help" || a.id == "quit" {
			continue
		}
		next := footerKey(a, likely)
		if s != "" {
			next = "  " + next
		}
		if draw.Width(s)+draw.Width(next) > room {
			break
		}
		s += next
	}
	return " " + s + last
}

func footerKey(a *action, likely string) string {
	key, word := keyLabel(a.keys[0]), a.short
	if a.footer != nil {
		key, word = a.footer()
	}
	if a.id == likely {
		return draw.Suggested.Render(key + " " + word)
	}
	return draw.Key.Render(key) + " " + draw.Muted.Render(word)
}

func (a *action) isOffered() bool {
	if a.offer != nil {
		return a.offer()
	}
	return a.reason() == ""
}

// rank orders the footer. Who reads the task or the verdict is not stepping now.
func (b *workbench) rank(a *action) int {
	const (
		texts    = scope.TextPanes | scope.App
		runPanes = scope.Partitions | scope.PStates | scope.Journal | scope.Source
	)
	switch in := b.ui.scope(); {
	case a.id == "history" && b.inspectors.shown(b.focus) != nil:
		return 4
	case a.id == "step.back" && b.inspectors.shown(b.focus) != nil:
		return 3
	case (a.id == "leave" && b.inspectors.returns() || a.id == "whole") && b.inspectors.shown(b.focus) != nil:
		return 2
	case (a.id == "find.offset" || a.id == "find.key") && b.inspectors.shown(b.focus) != nil:
		return 2
	case a.id == "clojure" && b.ui.over == nil, a.id == "table" && in&scope.Partitions != 0:
		return 4
	case a.id == "history" && in&scope.PStates != 0, a.id == "repl" && in&runPanes != 0:
		return 3
	case a.id == "repl":
		return 5
	case a.id == "fault" && b.Repeat != nil && in&texts == 0:
		return 4 // the learner is stepping through a run that can take a fault
	case a.section == stepperSection && in&texts != 0:
		return a.rank + 12
	case a.id == "module" && b.Travel.AtInitial() && !b.Travel.AtEnd():
		return 1 // it was not gone through yet, and there is more than is seen
	case a.id == "pane.right" && in&(scope.Task|scope.Source) != 0:
		return 4 // a command or a statement is cut off
	case a.id == "pane.right" && in&scope.Journal != 0:
		return 13 // most are cut, and enter shows all of one
	case a.id == "names" || a.id == "terms":
		return a.rank + 12 // there is more to do
	}
	return a.rank
}

func (b *workbench) likely() string {
	if b.quiz.prediction != nil {
		return "predict.answer"
	}
	return "step.on"
}
