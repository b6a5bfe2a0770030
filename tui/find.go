package tui

import (
	"strings"

	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/lessons"
)

// lineWith returns the index of the first line that contains word, or -1. word may be a phrase that wraps across lines.
// If "a b c" is not found, lineWith therefore tries "a b" and then "a".
func lineWith(lines []string, word string) int {
	word = strings.ToLower(strings.TrimSpace(word))
	for ; word != ""; word = strings.TrimSpace(word[:strings.LastIndex(word, " ")+1]) {
		for i, l := range lines {
			if strings.Contains(strings.ToLower(ansi.Strip(l)), word) {
				return i
			}
		}
	}
	return -1
}

// text returns an exercise's instructions or a lesson's text. A lesson's text depends on the learner's route through
// the course.
func (i item) text(route *lessons.Route) string {
	if i.exercise != nil {
		return i.exercise.Task
	}
	return i.lesson.On(route).Text
}
