package tui

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/course"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/tuitest"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/verdictview"
	"github.com/ramaworkshop/ramaworkshop/workshop"
	"github.com/ramaworkshop/ramaworkshop/workshop/grading"
)

// attemptAt is an attempt whose verdict has some checks.
func attemptAt(text string, entries []*journal.Entry, cs ...grade.Check) *verdictview.Attempt {
	v := &exercises.Verdict{Journal: entries}
	v.Status, v.Checks = grade.NotYet, cs
	return attemptOf([]byte(text), v)
}

func attemptOf(text []byte, v *exercises.Verdict) *verdictview.Attempt {
	a, ev := &verdictview.Attempt{}, grading.Event{Kind: grading.Verdict}
	ev.Result = grading.Result{Files: grading.Files{Text: text}, Verdict: v}
	a.Update(ev)
	return a
}

func TestSameCauseMeansThePreviousCheck(t *testing.T) {
	failed := func(name, finding string) grade.Check {
		return grade.Check{Name: name, Status: grade.NotYet, Finding: finding}
	}
	a := attemptAt("package main\n", nil, failed("first", "A."), grade.Check{Name: "passed", Status: grade.Passed},
		failed("second", "A."), failed("third", "B."), failed("fourth", "A."))
	for _, c := range a.Checks() {
		if c.Again != (c.Name == "second") {
			t.Errorf("%s: Again is %v", c.Name, c.Again)
		}
	}
}

// What does not hold comes first, with the text of its line.
func TestVerdictOrder(t *testing.T) {
	a := attemptAt("package main\n\n\tfunc wrong() {\n", nil,
		grade.Check{Name: "first", Status: grade.Passed},
		grade.Check{Name: "second", Status: grade.NotYet, Finding: "Because.", At: "main.go:3:2"},
		grade.Check{Name: "third", Status: grade.NotYet, Finding: "Because.", At: "main.go:3:2"})
	a.Result.Verdict.SolutionChecks = 3
	var v verdictview.View
	want := `▸ • not yet  second
    Because.
    main.go:3:2  func wrong() {

  • not yet  third
    Same cause as above.

  ✓ 1 check passed`
	if got := tuitest.PlainLines(v.Render(60, 10, a, verdictview.Keys{})); got != want {
		t.Errorf("got\n%s", got)
	}
	if a.Summary(); !strings.Contains(tuitest.PlainLines([]string{a.Summary()}), "1 of 3 checks passed") {
		t.Errorf("got %q", a.Summary())
	}
	one := attemptAt("", nil, grade.Check{Name: "first", Status: grade.NotYet, Code: "x"})
	one.Result.Verdict.SolutionChecks = 1
	if got := tuitest.PlainLines([]string{one.Summary()}); got != "• not yet · 0 of 1 check passed" {
		t.Errorf("got %q", got)
	}
}

func TestSummaryOfAPassCountsItsWarnings(t *testing.T) {
	a := attemptAt("", nil, grade.Check{Name: "first", Status: grade.Passed})
	a.Result.Verdict.Status = grade.Passed
	a.Result.Verdict.Differences = []string{"one", "two"}
	got := tuitest.PlainLines([]string{a.Summary()})
	if want := "✓ passed · 2 warnings"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// A check without an entry is about the error that was raised at its place.
func TestCheckOfAnError(t *testing.T) {
	r := journal.NewRecorder(0, nil)
	r.Add(journal.Entry{Kind: journal.Launch, Module: "M", To: 1, Partition: 1})
	r.Add(journal.Entry{Kind: journal.Error, Module: "M", At: "main.go:1:1", Text: "no"})
	a := attemptAt("x", r.Entries(), grade.Check{Name: "a", Status: grade.NotYet, At: "main.go:1:1"},
		grade.Check{Name: "b", Status: grade.NotYet, At: "main.go:2:1"})
	for i, want := range []int64{2, 0} {
		if got := a.Event(a.Checks()[i]); got != want {
			t.Errorf("check %d is about entry %d, want %d", i, got, want)
		}
	}
}

// enter leads to the line when there is no entry, and says so when there is neither.
func TestCheckLeadsToTheLine(t *testing.T) {
	h := newHarness(t, 80, 24).open(countsID)
	text := strings.Repeat("// a line\n", 30) + "// grader: broken\n"
	h.save(countsID, text).press("2").has("does not compile", "main.go:12:3", "\n     // a line", "\n       ^")
	h.press("3").has("No run recorded: the file").press("2")
	h.press("enter").has("▸6 Source", "▸ 12  // a line", "The check refers to this line.")
	if _, n := h.exercise().EditTarget(h.bench().Run, h.bench().focus); n != 12 {
		t.Errorf("e would open line %d", n)
	}
	h.press("2").save(countsID, solution(h)).press("enter").has("This check applies to the whole run.")
}

// The same verdict again is told: otherwise nothing would move.
func TestSameVerdict(t *testing.T) {
	h := newHarness(t, 80, 24).open(countsID)
	save := func(text string) *harness { return h.edit(countsID, text) }
	save("// one\n").has("Graded again: the verdict has not changed.")
	h.press("c").has("Graded again: the verdict has not changed.")
	save(solution(h)).has("✓ passed. Press n to continue.")
	save("").has("The file is empty. Press R to restore the start file.")
}

// A grading that takes long says for how long, and when it will be stopped.
func TestLongGrading(t *testing.T) {
	h := newHarness(t, 80, 24).open(countsID).press("2")
	var ticks []tea.Msg
	h.set.later = func(d time.Duration, f func(time.Time) tea.Msg) tea.Cmd {
		if d == time.Second {
			ticks = append(ticks, f(time.Time{}))
		}
		return nil
	}
	ev := grading.Event{Kind: grading.Started, Exercise: h.exercise().Exercise, State: h.exercise().Attempt.State}
	ev.Grading = true
	for range 2 { // the timer of the first grading must not count
		ev.Seq++
		h.report(ev)
	}
	h.send(ticks[0], ticks[1])
	h.has("◌ grading · 1 s")
	h.send(ticks[2])
	h.has("◌ grading · 2 s", "limit is 10s")
	h.graded(startVerdict(), grading.BySave)
	h.send(ticks[3])
	if h.exercise().Attempt.Seconds != 0 || len(ticks) != 4 {
		t.Error("it goes on counting")
	}
}

// After the last exercise there is nothing to go on to.
func TestTheEnd(t *testing.T) {
	h := newHarness(t, 80, 24).skipAll()
	for id, read := range reviewsRead() {
		if err := h.workshop.Folder.UpdateLessonRecord(id, func(r *workshop.LessonRecord) { *r = read }); err != nil {
			t.Fatal(err)
		}
	}
	all := h.workshop.Folder.Catalog.Exercises
	last := all[len(all)-1]
	h.open(last.ID).save(last.ID, solution(h)).has("✓ passed. Press n to continue.")
	h.press("n").has("Review: design decisions").press("n").has("Moving to Rama").press("n").has("A first Rama project")
	h.press("n").has("Conclusion")
	h.press("n").has("Course summary", fmt.Sprintf("passed 1 of %d", len(all)))
	h.press("esc").press("esc").has("Course complete").press("n").has("Course summary")
	h.has("ramaworkshop new myapp", "ramaworkshop review myapp", "moving-to-rama")
	h.press("esc").press("esc").has("You have completed the course")
	if strings.Contains(h.text(), "← next") {
		t.Errorf("something is next in\n%s", h.text())
	}
	if h.workshop.Progress.Status[last.ID] != workshop.Passed {
		t.Error("the last is not passed")
	}
	// One in the middle is not the last, though nothing else is open.
	h.open(all[0].ID).save(all[0].ID, solution(h)).has("✓ passed. No exercises remain.").press("n").has("Course summary")
}

// A route can end with an exercise, so that not even a lesson follows.
func TestTheLastExercise(t *testing.T) {
	h := newHarness(t, 80, 24).press("r", "r").has("ramaworkshop · two-day").skipAll()
	const last = "kill-the-leader"
	h.open(last).save(last, solution(h)).has("✓ passed. Press n to continue")
	h.press("n").has("Review: production").press("n").has("Course summary")

	// Another course can end with an exercise.
	h = newHarness(t, 80, 24).skipAll()
	chapter, first := *lessons.All()[0], exercises.All().Exercises[:1]
	chapter.Lessons = chapter.Lessons[:1]
	h.workshop.Course = course.New([]*lessons.Chapter{&chapter}, &exercises.Catalog{Exercises: first})
	h.open(first[0].ID).save(first[0].ID, solution(h)).has("✓ passed. No exercises remain.")
	h.press("n").has("Course summary")
}

func TestCoreOffersTheFinaleAfterItsLastReview(t *testing.T) {
	h := newHarness(t, 80, 24).press("r", "r", "r").has("ramaworkshop · core").skipAll()
	h.open("first-update").press("n").has("Review: deploy").continueToEnd()
	h.press("end").has("Press enter for the finale")
}

func (h *harness) skipAll() *harness {
	h.t.Helper()
	if err := h.workshop.Folder.Skip(h.workshop.Folder.Catalog.Exercises...); err != nil {
		h.t.Fatal(err)
	}
	p, err := h.workshop.Session.Progress()
	if err != nil {
		h.t.Fatal(err)
	}
	h.workshop.update(p)
	return h
}

// The ends of a pane say that there is more.
func TestMoreAboveAndBelow(t *testing.T) {
	h := newHarness(t, 80, 24).open(countsID).press("6", "g")
	at := func(line int) string {
		r := []rune(strings.Split(h.text(), "\n")[line])
		return string(r[len(r)-1])
	}
	if at(3) != " " || at(19) != draw.BelowGlyph {
		t.Errorf("at the top: %q, %q", at(3), at(19))
	}
	if h.press("j"); at(3) != draw.AboveGlyph || at(19) != draw.BelowGlyph {
		t.Errorf("in the middle: %q, %q", at(3), at(19))
	}
	if h.press("G"); at(3) != draw.AboveGlyph || at(19) != " " {
		t.Errorf("at the end: %q, %q", at(3), at(19))
	}
}

func TestTallCheckScrollsBeforeTheNextIsSelected(t *testing.T) {
	a := attemptAt("", nil,
		grade.Check{Name: "first", Status: grade.NotYet, Finding: strings.Repeat("a row\n", 30) + "the advice"},
		grade.Check{Name: "second", Status: grade.NotYet})
	var v verdictview.View
	var last string
	for i := 0; v.Cursor == 0 && i < 50; i++ {
		last = tuitest.PlainLines(v.Render(60, 10, a, verdictview.Keys{}))
		v.Move(1, a)
	}
	if v.Cursor != 1 || !strings.HasSuffix(last, "the advice") {
		t.Errorf("check %d is selected after\n%s", v.Cursor, last)
	}
}

func TestLateTraceMovesNothingAboveIt(t *testing.T) {
	c := grade.Check{Name: "n", Status: grade.NotYet, Finding: "Wrong. Fix it.", Want: "1", Got: "2", At: "main.go:1:1"}
	rows := func() []string {
		return new(verdictview.View).Render(60, 20, attemptAt("f()", nil, c), verdictview.Keys{})
	}
	before := rows()
	c.Trace = &grade.Trace{{Text: "a record"}, {At: c.At, Code: "f()", Depth: 1, Deciding: true}}
	after := rows()
	at := slices.IndexFunc(after, func(row string) bool { return strings.Contains(row, "f()") })
	inOrder := regexp.MustCompile(`(?s)Wrong.*want.*got.*f\(\).*Fix it.*a record`)
	if !inOrder.MatchString(tuitest.PlainLines(after)) || !slices.Equal(before[:at], after[:at]) {
		t.Errorf("before:\n%s\nafter:\n%s", tuitest.PlainLines(before), tuitest.PlainLines(after))
	}
}

func TestProgressCountsChecksThatHaveNotRun(t *testing.T) {
	for total, want := range map[int]string{
		15: "1 of 15 checks passed; More checks follow once nothing fails.",
		2:  "1 of 2 checks passed; ",
		1:  "1 of 2 checks passed; ",
		0:  "1 check passed so far; More checks may follow once nothing fails.",
	} {
		a := attemptAt("", nil, grade.Check{Status: grade.Passed}, grade.Check{Status: grade.NotYet})
		a.Result.Verdict.SolutionChecks = total
		if got := a.Holding() + "; " + a.Result.Verdict.Outlook(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestCheckWithoutCaretIsAtItsDecidingStatement(t *testing.T) {
	trace := &grade.Trace{{At: "main.go:1:1"}, {At: "main.go:2:1", Deciding: true}, {At: "main.go:3:1"}}
	for at, want := range map[string]string{"": "main.go:2:1", "main.go:4:1": "main.go:4:1"} {
		if got := (verdictview.Checks{Check: grade.Check{At: at, Trace: trace}}).Position(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
