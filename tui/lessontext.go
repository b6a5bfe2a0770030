package tui

import (
	"strings"

	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/lessons"
)

// lineWith returns the index of the first line that contains phrase, or -1. The phrase may be wrapped across lines, so
// lineWith drops words from the end until there is a match: "a b c", then "a b", then "a".
func lineWith(lines []string, phrase string) int {
	phrase = strings.ToLower(strings.TrimSpace(phrase))
	for ; phrase != ""; phrase = strings.TrimSpace(phrase[:strings.LastIndex(phrase, " ")+1]) {
		for i, l := range lines {
			if strings.Contains(strings.ToLower(ansi.Strip(l)), phrase) {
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
