package lessons

import (
	"regexp"
	"strings"
)

var questionStart = regexp.MustCompile(`<!--\s*question:`)

// MayAsk reports whether the lesson appears to have a question, without the cost of parsing it. It is also true if all
// of its questions are invalid.
func (l *Lesson) MayAsk() bool {
	hasKey := strings.Contains(l.source, "[x]") || strings.Contains(l.source, "[X]")
	return hasKey && questionStart.MatchString(l.source)
}
