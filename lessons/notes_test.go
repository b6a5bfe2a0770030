package lessons_test

import (
	"regexp"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/ramaworkshop/ramaworkshop/lessons"
)

func TestSummaryDoesNotEndAtAnAbbreviation(t *testing.T) {
	for _, sentence := range []string{
		"Some types, e.g. `UUID`, differ.", "Some (i.e. Java's) differ.", "Some differ, e.g.\n> Kafka.",
		"Maps, sets etc. differ, cf. Java vs. Go.", "Manche, z. B. Listen.", "It is *e.g.* 5 ms.", "It is Rama's.",
	} {
		chapters, err := lessons.Load(fstest.MapFS{
			"1-c/chapter.md": {Data: []byte("# C")},
			"1-c/1-l.md":     {Data: []byte("# T\n> **Difference from Rama.** " + sentence + " More.")},
		})
		if err != nil {
			t.Fatal(err)
		}
		summary := chapters[0].Lessons[0].Page().Parts[0].Summary
		if got := string(summary.Source[:summary.End]); !strings.HasSuffix(got, sentence) {
			t.Errorf("%q folds after %q", sentence, got)
		}
	}
}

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
