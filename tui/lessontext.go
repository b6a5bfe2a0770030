package tui

import (
	"strings"

	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/lessons"
)

// lineWith returns the index of the first line that contains the search text, or -1. A phrase may be wrapped across
// lines, so lineWith also tries its prefixes: "a b c", then "a b", then "a".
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
