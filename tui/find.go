package tui

import (
	"strings"

	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/lessons"
)

// lineWith returns the index of the first line that contains a search phrase, or -1. The phrase may be wrapped across
// lines, so if "a b c" is not found, lineWith tries "a b" and then "a".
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

// text returns the instructions of an exercise, or the text of a lesson as it appears on the given route through the
// course.
func (i item) text(route *lessons.Route) string {
	if i.exercise != nil {
		return i.exercise.Task
	}
	return i.lesson.On(route).Text
}
