package main

import (
	"regexp"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/lessons"
)

// TestScaleLessonsContainNoAnswer checks that no lesson uses a PState of its exercise's solution, or has one of the
// solution's reads or writes with only the names changed.
func TestScaleLessonsContainNoAnswer(t *testing.T) {
	names, pstates := regexp.MustCompile(`"[^"\n]*"`), regexp.MustCompile(`"\$\$\w+"`)
	// A plain lookup of one key reveals nothing, so only paths with several navigators count.
	access := regexp.MustCompile(`(LocalSelect|LocalTransform)\(_, \w+\([_, ]*\), .*|Compound\(.*`)
	for _, id := range []string{"hot-keys", "precompute", "no-scans", "long-events", "graphs"} {
		l := lessons.Find(lessons.All(), id)
		solution := string(exercises.All().Find(l.Exercises[0]).Solution)
		text := l.Text + names.ReplaceAllString(l.Text, "_")
		statements := access.FindAllString(names.ReplaceAllString(solution, "_"), -1)
		for _, part := range append(pstates.FindAllString(solution, -1), statements...) {
			if strings.Contains(text, part) {
				t.Errorf("the lesson %s contains %s from its exercise's solution", id, part)
			}
		}
	}
}
