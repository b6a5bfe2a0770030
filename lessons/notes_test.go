package lessons_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/lessons"
)

// TestNotesAboutRama checks that all notes about differences from Rama use the same label.
func TestNotesAboutRama(t *testing.T) {
	const label = "> **Difference from Rama.** "
	texts := map[string]string{}
	for _, c := range lessons.All() {
		texts["chapter "+c.ID] = c.Intro
		for _, l := range c.Lessons {
			texts["lesson "+l.ID] = l.Text
		}
	}
	for _, term := range lessons.Terms() {
		texts["term "+term.Word] = term.Text
	}
	otherWording := regexp.MustCompile(`(?i)\b(Rama\s+itself|real\s+Rama|differences?\s+from\s+Rama)\b`)
	notes := 0
	for where, text := range texts {
		for paragraph := range strings.SplitSeq(text, "\n\n") {
			rest, isNote := strings.CutPrefix(paragraph, label)
			if isNote {
				notes++
			}
			if found := otherWording.FindString(rest); found != "" {
				t.Errorf("%s has %q: state the difference in a paragraph that starts with %q", where, found, label)
			}
		}
	}
	if notes == 0 {
		t.Errorf("no paragraph starts with %q", label)
	}
}
