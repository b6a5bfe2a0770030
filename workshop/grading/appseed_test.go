package grading

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// The exercise analytics continues no other one, but receives the learner's handlers.
func TestCopiedHandlersAreNoSave(t *testing.T) {
	f := newFixture(t, Config{})
	last, analytics := f.Folder.Catalog.Find("remove-list"), f.Folder.Catalog.Find("analytics")
	f.SetOpen(analytics)
	f.must(f.Folder.Graded(last, []byte(strings.ReplaceAll(string(last.Solution), "*left", "*mine")), grade.Passed))
	f.must(f.Folder.CarryApp(t.Context(), f))
	f.noticed(workshop.Saved{Exercise: analytics, Text: f.Folder.Start(analytics), Start: true, At: time.Now()})
	if ev := f.expect(analytics, Started); ev.Cause != BySeed || !strings.Contains(string(ev.Files.Text), "*mine") {
		t.Errorf("got the cause %d and the text %s", ev.Cause, ev.Files.Text)
	}
}

// heldLaunches is a grader whose checks of merged apps wait until they are released.
type heldLaunches struct {
	*fixture
	released chan struct{}
}

func (h heldLaunches) Grade(
	ctx context.Context, e *exercises.Exercise, text []byte, o exercises.Options,
) (*exercises.Verdict, error) {
	if o.Folder == "" {
		select {
		case <-h.released:
		case <-ctx.Done():
		}
	}
	return h.fixture.Grade(ctx, e, text, o)
}

func TestCarryingDelaysNoVerdict(t *testing.T) {
	f, released := newFixture(t, Config{}), make(chan struct{})
	f.Grader = heldLaunches{f, released}
	for _, name := range []string{"*older", "*newer"} {
		f.save(user, "main.go", strings.ReplaceAll(string(user.Solution), "*since", name))
		f.Check(user)
		f.expect(user, Started)
		f.finish(user, grade.Passed)
	}
	close(released)
	f.expect(user, Carried)
	f.expectNothing()
	if text, err := f.Folder.Read(f.Folder.Catalog.Find("places")); !strings.Contains(string(text), "*newer") {
		t.Errorf("places has %s, %v", text, err)
	}
}

func TestMissingCodeIsReportedOnce(t *testing.T) {
	f := newFixture(t, Config{})
	next := f.Folder.Catalog.Find("edit-profile-field")
	f.save(next, "main.go", string(next.Start)+"// begun\n")
	f.must(f.Folder.Graded(user, []byte(string(user.Solution)+"type SetDue struct{}\n"), grade.Passed))
	check := func() {
		f.Check(next)
		f.expect(next, Started)
		f.finish(next, grade.NotYet)
	}
	check()
	if ev := f.expect(next, Incomplete); !strings.Contains(ev.Note, "SetDue") {
		t.Errorf("got the note %q", ev.Note)
	}
	check()
	f.expectNothing()
}
