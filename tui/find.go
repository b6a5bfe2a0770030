package tui

import (
	"strings"

	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/lessons"
)

// lineWith returns the index of the first line that contains a phrase, or -1. Because the phrase may span lines,
// lineWith drops words from its end until it matches.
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

// text returns the exercise's task, or the version of the lesson's text for the given route.
func (i item) text(route *lessons.Route) string {
	if i.exercise != nil {
		return i.exercise.Task
	}
	return i.lesson.On(route).Text
}
