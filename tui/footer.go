package tui

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// footerKeys is the number of keys that the footer shows before those for help and quit.
const footerKeys = 5

// footer is the keys of the place where the learner is: those that can be pressed now, the likely
// ones first, up to footerKeys. The keys that lead to all others are always there.
func (m *model) footer() string {
	var as []*action
	for _, a := range m.keys.in(m.scope()) {
		if a.short != "" && m.offers(a) {
			as = append(as, a)
		}
	}
	if m.scope()&onWhole != 0 {
		as = append(as, &action{id: "select", keys: []string{"↑↓"}, short: "select", rank: 3})
	}
	likely := m.likely()
	slices.SortStableFunc(as, func(a, b *action) int { return m.rankOf(a, likely) - m.rankOf(b, likely) })
	last := ""
	room := m.w - 2
	for _, a := range as {
		if a.id == "help" || a.id == "quit" {
			last += "  " + footerKey(a, "")
		}
	}
	room -= draw.Width(last)
	if m.scope()&onScreen != 0 { // a popup has no help, so its footer lists every key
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

// offers reports whether an action belongs in the footer.
func (m *model) offers(a *action) bool {
	switch b := m.bench; {
	case a.id == "solution" || a.id == "hint.solution":
		return !m.progress.holds(b.exercise) // the key still works, so that it notices a release
	case a.id == "fault" && b.exercise != nil && !b.deploys && !b.Travel.IsEmpty() && b.main == 0 && m.hasMain():
		return true // in a run that cannot be repeated, the key explains how to get one that can
	case a.id == "table" && m.screen == tourScreen:
		return false // the pane names the key if the window is too small for all boxes
	case a.in == onFaults:
		for _, c := range faultChoices {
			if a.keys[0] == c.key {
				_, ok := b.Repeat.FaultAt(b.Travel.All, b.Travel.Current(), c.kind)
				return ok // at other entries, the key only moves to one that allows the fault
			}
		}
	}
	return a.reason(m) == ""
}

// rankOf orders the footer. Who reads the task or the verdict is not stepping now.
func (m *model) rankOf(a *action, likely string) int {
	switch {
	case a.id == likely:
		return -1
	case a.id == "check" && !m.bench.deploys, a.id == "hint" && likely == "next":
		return 12 // every save is graded, and a passed exercise needs no hint
	case a.id == "clojure" && m.over == nil, a.id == "table" && m.scope()&onPartitions != 0:
		return 4
	case a.id == "history" && m.scope()&onPStates != 0:
		return 3
	case a.id == "repl" && m.scope()&(onPartitions|onPStates|onJournal|onSource) != 0:
		return 3
	case a.id == "repl" && m.screen == benchScreen:
		return 5
	case a.id == "fault":
		if m.bench.Repeat != nil && m.scope()&(onTask|onVerdict|onReview|onCluster|onCost) == 0 {
			return 4 // the learner is stepping through a run that can take a fault
		}
		return 10
	case a.section == stepperSection && m.scope()&(onTask|onVerdict|onReview|onCluster|onCost) != 0:
		return a.rank + 12
	case a.id == "module" && m.bench.Travel.AtInitial() && !m.bench.Travel.AtEnd():
		return 1 // it was not gone through yet, and there is more than is seen
	case a.id == "pane.right" && m.scope()&(onTask|onSource) != 0:
		return 4 // a command or a statement is cut off
	case a.id == "pane.right" && m.scope()&onJournal != 0:
		return 13 // most are cut, and enter shows all of one
	case (a.id == "names" || a.id == "terms") && m.screen == benchScreen:
		return a.rank + 12 // there is more to do
	}
	return a.rank
}

func footerKey(a *action, likely string) string {
	key := keyLabel(a.keys[0])
	if a.id == likely {
		return draw.Suggested.Render(key + " " + a.short)
	}
	return draw.Key.Render(key) + " " + draw.Muted.Render(a.short)
}

// likely is the action that the learner probably wants next.
func (m *model) likely() string {
	switch {
	case m.predicting():
		return "predict.answer"
	case m.screen == tourScreen:
		return "tour.next"
	case m.screen == homeScreen:
		return "home.open"
	case m.screen == lessonScreen:
		return "lesson.more"
	case m.bench != nil && m.bench.versions.stale() && m.bench.main == 0:
		return "anew"
	case m.bench != nil && m.bench.project != nil && !m.bench.stepping():
		return "finding.open"
	case m.bench == nil || m.bench.exercise == nil:
		return "step.on"
	case m.try().status() == grade.Passed:
		return "next"
	case m.bench.focus == taskPane:
		return "edit"
	case m.bench.focus == verdictPane:
		return "verdict.go"
	case m.bench.focus == clusterPane:
		return "whole"
	}
	return "step.on"
}
