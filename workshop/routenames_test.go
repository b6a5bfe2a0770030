package workshop

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/linediff"
	"github.com/ramaworkshop/ramaworkshop/lessons"
)

var (
	otherLanguage = regexp.MustCompile("(?s)```(text|clojure|java).*?```")
	markdownCode  = regexp.MustCompile("(?s)```.*?```|`[^`]+`")
	notCode       = regexp.MustCompile(`"[^"]*"|//.*|ramaworkshop .*`)
	exportedName  = regexp.MustCompile(`\b[A-Z]\w*`)
)

// vocabulary records which of the DSL's names a learner has seen.
type vocabulary map[string]bool

func newVocabulary() vocabulary {
	v := vocabulary{}
	for _, table := range lessons.NameTables() {
		for _, row := range table.Rows {
			for _, name := range row.Names() {
				v[name] = false
			}
		}
	}
	return v
}

// unseen returns the DSL's names in Go code that the learner has not seen.
func (v vocabulary) unseen(code string) (names []string) {
	for _, name := range exportedName.FindAllString(notCode.ReplaceAllString(code, ""), -1) {
		if seen, isDSL := v[name]; isDSL && !seen && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// read marks the names in the Go code of a Markdown text as seen, and returns the new ones.
func (v vocabulary) read(text string) []string {
	names := v.unseen(strings.Join(markdownCode.FindAllString(otherLanguage.ReplaceAllString(text, ""), -1), "\n"))
	for _, name := range names {
		v[name] = true
	}
	return names
}

// TestRoutesTeachWhatTheyNeed checks that each DSL name in a review, or in the lines that a solution adds, has appeared
// in a lesson or task of the route by then. Hints and start files do not count.
func TestRoutesTeachWhatTheyNeed(t *testing.T) {
	// An answer can do without these names, which some solutions beyond core and half-day use.
	optional := strings.Fields("AllowYield At Cancel Compare Concat NotNil Path Reverse Round Seed Select Value WithoutSize")
	for _, r := range lessons.Routes() {
		v := newVocabulary()
		v["Partitions"] = true // the lesson logs shows this field in a comment
		for _, l := range routeLessons(r) {
			if names := v.read(l.Text); len(names) > 0 && len(l.Page().Questions) > 0 {
				t.Errorf("%s uses %q, which the route %s has not taught", l.ID, names, r.ID)
			}
			for _, id := range l.Exercises {
				e := exercises.All().Find(id)
				v.read(e.Task)
				added := ""
				for _, edit := range linediff.Diff(strings.Split(string(e.Start), "\n"), strings.Split(string(e.Solution), "\n")) {
					if edit.Op == '+' {
						added += edit.Text + "\n"
					}
				}
				names := slices.DeleteFunc(v.unseen(added), func(name string) bool {
					return r.ID != lessons.CoreRoute && r.ID != "half-day" && slices.Contains(optional, name)
				})
				if len(names) > 0 {
					t.Errorf("%s needs %q, which the route %s has not taught", id, names, r.ID)
				}
			}
		}
	}
}

// TestCorePagesIntroduceFewNames exempts the first lesson, which shows a whole module without explaining it.
func TestCorePagesIntroduceFewNames(t *testing.T) {
	v := newVocabulary()
	for i, l := range routeLessons(coreRoute()) {
		names := v.read(l.Text)
		terms := lessons.TermsOf(lessons.Find(lessons.All(), l.ID))
		t.Logf("%s: %d names and %d terms: %s", l.ID, len(names), len(terms), names)
		if i == 0 && len(names) < 10 {
			t.Errorf("found only %q in a whole module", names)
		}
		if i > 0 && len(names) > 9 || len(terms) > 7 {
			t.Errorf("%s introduces too much", l.ID)
		}
	}
}
