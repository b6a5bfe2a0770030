package lessons

import (
	"crypto/sha256"
	"fmt"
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

// Version identifies the text of the lesson on a route, without the cost of parsing it.
func (l *Lesson) Version(r *Route) string {
	route := FullRoute
	if r != nil {
		route = r.ID
	}
	return fmt.Sprintf("%.8x %s", sha256.Sum256([]byte(l.source)), route)
}
