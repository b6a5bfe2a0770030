package tui

import (
	"fmt"
	"strings"
	"testing"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// answer presses the letter of the right choice or of a wrong one, and then enter.
func (h *harness) answer(right bool) *harness {
	h.t.Helper()
	q := h.lesson().question
	if q == nil {
		h.t.Fatalf("no question is on the screen:\n%s", h.text())
	}
	choice := q.Right
	if !right {
		choice = (choice + 1) % len(q.Choices)
	}
	return h.press(lessons.Letter(choice), "enter")
}

func questions(ids string) (text string) {
	for _, id := range ids {
		text += questionText(string(id))
	}
	return text + "\nEnd."
}

func TestReviewHasAResult(t *testing.T) {
	t.Parallel()
	h := newHarness(t, 80, 24).useCourse(questions("pqr"))
	h.openLesson("one").press("esc").has("not answered ← next")
	h.press("left").has("review not answered")
	h.press("n").answer(true).answer(false).press("esc").has("1 of 3 right, 1 will return, 1 not answered")
	h.send(tea.WindowSizeMsg{Width: previewWidth, Height: 24})
	h.has("▸   Title one  1 of 3 right", "A review: 1 of 3 right, 1 will return, 1 not answered.")
	h.press("left").has("review unfinished")
	h.press("n").answer(true).has("Result of this review: 2 of 3 right, 1 will return.")
	h.press("enter").has("Course summary", "You have 1 missed question left").lacks("0 of 0")
	h.press("r", "r").has("which you missed in “Title one”", "Asking q").lacks("why-", "not a review").answer(false)
	h.has("Course summary", "1 missed question").press("r").answer(true).has("2 of 3 right at first")
	h.lacks("missed question").press("esc", "esc", "left").has("review 2 of 3 right")
	if got := h.typePlain("list"); !strings.Contains(got, "Title one (2 of 3 right at first).") {
		t.Errorf("plain mode lists\n%s", got)
	}
}

func TestMissedQuestionReturnsUntilItIsRight(t *testing.T) {
	t.Parallel()
	h := newHarness(t, 80, 24).useCourse(questions("pqrs"), questions("t"), questions("u")).openLesson("one")
	h.answer(false).answer(false).answer(false).answer(false).has("0 of 4 right, 4 will return")
	h.openLesson("one").has("why-p-c").lacks("choose")

	h.openLesson("two").answer(true).has("question 2 of 4, which you missed", "Asking p").lacks("✓", "why-")
	if q := h.lesson().question; q.Right == q.Original.Right {
		t.Errorf("the right choice has kept its letter:\n%s", h.text())
	}
	h.answer(true).has("Asking q")
	h.openLesson("two").has("question 3 of 4", "Asking q").answer(false).answer(false).has("End.")
	h.openLesson("two").has("question 1 of 4").lacks("choose")

	h.openLesson("three").answer(true).has("Asking s").press("S", "enter").has("Asking q").answer(true).answer(true)
	h.press("enter").has("You have 1 missed question left").press("r").has("Asking s").answer(true)
	h.has("0 of 4 right at first")
}

func TestRetakeKeepsTheFirstChoices(t *testing.T) {
	t.Parallel()
	h := newHarness(t, 80, 24).useCourse(questions("pq")).openLesson("one")
	h.press("r").has("once you have reached its end").answer(true).answer(false).has("r take again")
	h.press("r").has("Asking p").lacks("why-", "Asking q").answer(false)
	h.openLesson("one").has("Asking q").lacks("why-q").answer(true).has("1 of 2 right, 1 will return")
	h.press("r").answer(true).answer(true).has("1 of 2 right at first")
}

func TestNextOpensACourseWithoutExercises(t *testing.T) {
	t.Parallel()
	for _, texts := range [][]string{{"Intro.", questions("p")}, {"Intro.", "More."}} {
		h := newHarness(t, 80, 24).useCourse(texts...)
		if got := h.typePlain("next"); !strings.Contains(got, "Intro.") {
			t.Errorf("plain mode starts with\n%s", got)
		}
		h = newHarness(t, 80, 24).useCourse(texts...)
		h.press("n").has("Intro.").press("enter").has("Title two")
	}
}

func TestFinaleIsAStepOfTheCourse(t *testing.T) {
	t.Parallel()
	h := newHarness(t, 80, 24).press("r", "r", "r")
	h.openLesson("finale").has("starts once you", "A new version")
	h.skipAll().openLesson("deploy-review").press("esc", "down").has("Finale: survive a failover", "not started")
	for _, want := range []string{"started", "started", "skipped"} {
		h.openLesson("deploy-review")
		h.Update(keyPress("n")) // press would wait for the prompt to end
		if title, _, _ := strings.Cut(h.text(), "\n"); !strings.Contains(title, "Finale: survive a failover") {
			t.Fatalf("the title is %q", title)
		}
		h.Update(keyPress(map[string]string{"started": "b", "skipped": "S"}[want]))
		records, err := h.workshop.Folder.LessonRecords()
		if got := fmt.Sprint(records.Finale()); got != want || err != nil {
			t.Fatalf("the finale is %s (%v), want %s", got, err, want)
		}
		if want == string(workshop.Started) {
			h.has("started ← next")
		}
	}
	h.has("Conclusion", "Skipped the finale").press("n").has("Course summary", "You have not finished the finale")
	h.press("esc").Update(keyPress("p"))
	if got := h.has("Finale: survive").workshop.Progress.Lessons.Finale(); got != workshop.Skipped {
		t.Errorf("after another look, the finale is %s", got)
	}
}

func TestFinaleFollowsAPassInAnotherProcess(t *testing.T) {
	t.Parallel()
	skipElsewhere := func() *harness {
		h := newHarness(t, 80, 24).press("r", "r", "r")
		if err := h.workshop.Folder.Skip(h.workshop.Folder.Catalog.Find("first-update")); err != nil {
			t.Fatal(err)
		}
		return h
	}
	h := skipElsewhere().openLesson("deploy-review")
	h.continueToEnd()
	h.press("end").has("Press enter for the finale")
	if got := skipElsewhere().typePlain("open finale"); !strings.Contains(got, "No node is running") {
		t.Errorf("plain mode does not start the finale:\n%s", got)
	}
}
