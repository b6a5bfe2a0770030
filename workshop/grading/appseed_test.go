package grading

import (
	"strings"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// The exercise analytics continues no other one, but receives the learner's handlers.
func TestCopiedHandlersAreNoSave(t *testing.T) {
	f := newFixture(t, Config{})
	last, analytics := f.Folder.Catalog.Find("remove-list"), f.Folder.Catalog.Find("analytics")
	f.SetOpen(analytics)
	f.must(f.Folder.Graded(last, []byte(strings.ReplaceAll(string(last.Solution), "*left", "*mine")), grade.Passed))
	f.noticed(workshop.Saved{Exercise: analytics, Text: f.Folder.Start(analytics), Start: true, At: time.Now()})
	if ev := f.expect(analytics, Started); ev.Cause != BySeed || !strings.Contains(string(ev.Files.Text), "*mine") {
		t.Errorf("got the cause %d and the text %s", ev.Cause, ev.Files.Text)
	}
}
