package tui

import (
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/course"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/plain"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/subject"
)

// questionText returns a question whose right choice is b. Its reasons are "why-ID-a", "why-ID-b" and "why-ID-c".
func questionText(id string) string {
	return strings.ReplaceAll("\n<!-- question: @ -->\nAsking @.\n\n<!-- sample: @ -->\n```go\n1 + 1 // @\n```\n\n"+
		"- [ ] `1`\n\n  why-@-a\n- [x] `2`\n\n  why-@-b\n- [ ] <b>\x1b[2Jthree\n\n  why-@-c\n", "@", id)
}

// useCourse replaces the course with lessons whose IDs are one, two and so on.
func (h *harness) useCourse(texts ...string) *harness {
	files := fstest.MapFS{"01-c/chapter.md": {Data: []byte("# C")}}
	for i, text := range texts {
		id := []string{"one", "two", "three"}[i]
		files[fmt.Sprintf("01-c/%d-%s.md", i, id)] = &fstest.MapFile{Data: []byte("# Title " + id + "\n" + text)}
	}
	chapters, err := lessons.Load(files)
	if err != nil {
		h.t.Fatal(err)
	}
	h.workshop.Course, h.set.console = course.New(chapters, &exercises.Catalog{}), realConsoles()
	return h
}

func TestQuestionShowsReasonsAfterTheChoice(t *testing.T) {
	t.Parallel()
	h := newHarness(t, 80, 24).useCourse(questionText("p")+questionText("q")+"\nThe end.", "Next.").openLesson("one")
	h.has("question 1 of 2", "c. <b>[2Jthree", "a-c choose").lacks("why-", "✓", "Asking q")
	for _, key := range []string{"x", "e", "8"} {
		h.press(key).has(subject.LockedReason)
	}
	h.press("f", "a").has("✗ a. 1", "why-p-a", "✓ b. 2", "why-p-b", "x watch it happen").lacks("why-p-c", "Asking q")
	h.press("c").lacks("why-p-c").press("enter").has("question 2 of 2").lacks("why-", "The end")
	h.press("S", "enter").has("The end").press("up", "up", "up", "up", "b").has("why-q-b").lacks("✗")
	h.press("end", "enter").has("Next.")
}

func TestSampleBeyondAQuestionCannotRun(t *testing.T) {
	t.Parallel()
	text := "<!-- question: q -->\nWhat?\n- [x] a\n\n  Yes.\n- [ ] b\n\n  No.\n\n<!-- sample: s -->\n```go\n6 * 7\n```"
	h := newHarness(t, 80, 24).useCourse(text).openLesson("one").has("Press a or b")
	for _, key := range []string{"x", "e", "8", "]"} {
		h.press(key).has("comes later in the lesson").lacks("6 * 7")
	}
}

func TestLongQuestionTakesNoChoiceThatIsOutOfSight(t *testing.T) {
	t.Parallel()
	text := strings.Replace(questionText("p"), "Asking", strings.Repeat("More.\n\n", 10), 1)
	h := newHarness(t, 80, 24).useCourse(text).openLesson("one").has("The question continues.").lacks("a-c choose")
	h.press("b").has("There are choices below.").press("enter", "b").has("your choice is right")
}

func TestQuestionTakesNoChoiceBeforeTheLastIsInView(t *testing.T) {
	t.Parallel()
	h := newHarness(t, 80, 24).useCourse(strings.Repeat("\nRecap.\n", 10) + questionText("p")).openLesson("one")
	for !strings.Contains(h.text(), "b. 2") {
		h.press("down")
	}
	h.lacks("three").press("b").has("There are choices below.").press("down", "up", "b").has("your choice is right")
}

func TestTallChoicesSayWhetherTheAnswerIsRight(t *testing.T) {
	t.Parallel()
	text := strings.Replace(questionText("p"), "why-p-b", strings.Repeat("Why.\n\n  ", 20), 1)
	newHarness(t, 80, 24).useCourse(text).openLesson("one").press("c").has("You chose c, which is wrong.")
}

func TestSkippedQuestionDoesNotTakeTheKeysOfTheNext(t *testing.T) {
	t.Parallel()
	h := newHarness(t, 80, 60).useCourse(questionText("p") + questionText("q")).openLesson("one")
	h.press("S", "enter", "home").has("Asking p", "answer question 2").press("a").has("why-q-a").lacks("why-p")
	h.press("b").has("why-p-b")
}

// The key is about the course's code, so an edit from the first time must not pass for it.
func TestRepeatedQuestionReportsAnEditedSample(t *testing.T) {
	t.Parallel()
	missAndEdit := func() *harness {
		h := newHarness(t, 80, 60).useCourse(questionText("p") + "\nEnd.").openLesson("one")
		return h.press("a", "e", "7", "esc").has("71 + 1", "edited").press("enter")
	}
	h := missAndEdit().press("r").lacks("71")
	h.press("b").has("71 + 1", "your earlier edit. Press R").lacks("watch it happen")
	h.press("R").lacks("71").press("u").has("71 + 1")

	got := missAndEdit().typePlain("lesson one", "again", "b")
	if !strings.Contains(got, `earlier edit. Type "sample 1 restore"`) || strings.Contains(got, "watch it happen") {
		t.Errorf("plain mode does not report the edit:\n%s", got)
	}
}

// typePlain returns the output of plain mode for words that are typed at a terminal.
func (h *harness) typePlain(words ...string) string {
	return typing(h.t.(*testing.T), func(in io.Reader, out io.Writer) error {
		return plain.Workshop(h.t.Context(), plain.Options{In: in, Out: out}, h.workshop.Workshop)
	}, words...)
}

func TestEnterDoesNotPassAQuestion(t *testing.T) {
	t.Parallel()
	for _, end := range []string{"", "\nEnd."} {
		h := newHarness(t, 80, 24).useCourse(questionText("p")+questionText("q")+end, "Next.").openLesson("one")
		h.has("question 1, or S to skip it").press("enter", "enter", "space", "end", "enter")
		h.has("Asking p", "Answer this question first").lacks("Asking q", "enter continue")
		h.press("S", "S").has("Skipped question 1").press("enter", "enter").has("Asking q").lacks("Result")
		h.press("S").continueToEnd()
		h.has("Result of this review: not answered.").press("enter").has("Next.")
		h.openLesson("one").press("enter", "enter").has("Asking p").lacks("Asking q")
	}
}

func TestDoubledLetterOnlyAnswers(t *testing.T) {
	t.Parallel()
	choices := ""
	for _, letter := range lessons.ChoiceLetters[1:] {
		choices += fmt.Sprintf("- [ ] %c\n\n  No.\n", letter)
	}
	question := "\n<!-- question: @ -->\nWhich @?\n\n- [x] a\n\n  Yes.\n" + choices
	text := strings.ReplaceAll(question, "@", "p") + strings.ReplaceAll(question, "@", "q")
	for _, letter := range strings.Split(lessons.ChoiceLetters, "") {
		h := newHarness(t, 80, 60).useCourse(text).openLesson("one")
		h.lesson().reading.Shown = len(h.lesson().reading.Parts) // as after a link from the glossary
		once := h.press("up", letter).has("your choice", "Which q").text()
		if twice := h.press(letter, letter).text(); twice != once {
			t.Errorf("a second %s changes the screen to\n%s", letter, twice)
		}
		h.press("up", letter).has("of 2 right").lacks("not answered")
	}
}

// Every built-in question is reached with enter alone. Its choices are then on the screen, with all of it if it fits.
func TestQuestionsOpenWithTheirChoices(t *testing.T) {
	t.Parallel()
	for _, size := range [][2]int{{80, 24}, {120, 36}, {minWidth, minHeight}}[:suite.Few(t, 1, 3)] {
		h := newHarness(t, size[0], size[1])
		for _, it := range h.workshop.Course.Items {
			if it.Lesson == nil || !it.Lesson.MayAsk() {
				continue
			}
			s := h.openLesson(it.Lesson.ID).lesson()
			for _, q := range s.reading.Questions {
				for range 10 {
					if s.question == nil {
						h.lacks(s.reading.QuestionLabel(q)).press("enter")
					}
				}
				at := s.questionLines(s.compose(s.body().w, true), q)
				if s.question != q || at.to-at.from <= s.h && (at.from < s.Top || at.to > s.Top+s.h) {
					t.Fatalf("at %v, question %s of %s opens as\n%s", size, q.ID, it.Lesson.ID, h.text())
				}
				h.press("enter", "enter", "enter", "enter").has("Answer this question first").press(lessons.Letter(q.Right))
			}
		}
	}
}

func TestReviewReopensAtItsQuestion(t *testing.T) {
	t.Parallel()
	text := strings.Repeat("\nRecap.\n", 15) + questionText("p") + questionText("q") + questionText("r")
	h := newHarness(t, 80, 24).useCourse(text).openLesson("one").has("Recap").lacks("Asking")
	h.openLesson("one").has("Recap").press("enter", "enter").has("Asking p", "a-c choose")
	h.openLesson("one").has("Asking p", "a-c choose").press("a")
	h.openLesson("one").has("why-p-a", "why-p-b").press("enter", "S", "enter").has("Asking r")
	h.openLesson("one").has("Asking r", "a-c choose")
	h.send(tea.WindowSizeMsg{Width: minWidth, Height: minHeight + 1})
	h.has("Asking r", "a-c choose")
	if got := h.typePlain("open one"); !strings.Contains(got, "Asking r") || strings.Contains(got, "Recap") {
		t.Errorf("plain mode does not continue at the question:\n%s", got)
	}
}

func TestQuestionIsAskedAgainWithoutAValidChoice(t *testing.T) {
	t.Parallel()
	h := newHarness(t, 80, 24).useCourse(questionText("p")).openLesson("one").press("b")
	h.openLesson("one").has("why-p-b")
	file := filepath.Join(h.workshop.Folder.Dir, ".ramaworkshop", "choices.json")
	good, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	for _, damaged := range []string{
		"", "null", "[]", `{"one": null}`, string(good[:len(good)/2]),
		strings.Replace(string(good), `"index": 1`, `"index": 3`, 1),
		strings.Replace(string(good), `"index": 1`, `"index": -2`, 1),
	} {
		if err := os.WriteFile(file, []byte(damaged), 0o644); err != nil {
			t.Fatal(err)
		}
		h.openLesson("one").lacks("why-").press("b").openLesson("one").has("why-p-b")
	}
	h.useCourse(strings.Replace(questionText("p"), "Asking", "Now asking", 1)).openLesson("one").lacks("why-")
}

// TestNoKeyGivesAnAnswerAway presses random keys in windows of random sizes. A reason may be on the screen only if a
// letter has been pressed for its question.
func TestNoKeyGivesAnAnswerAway(t *testing.T) {
	t.Parallel()
	keys := strings.Fields("enter enter enter S r space up down pgup end home ] [ n p c a / w h y - esc esc tab t R u right")
	text := questionText("p") + "\n> **Difference from Rama.** One.\n>\n> Two.\n" + questionText("q") + "\nEnd."
	for seed := range suite.Few(t, 2, suite.Size(6, 20)) {
		h, rng := newHarness(t, 80, 24).useCourse(text, questionText("r")), rand.New(rand.NewPCG(uint64(seed), 0))
		answered := map[string]bool{}
		h.openLesson("one")
		for range 150 {
			key := keys[rng.IntN(len(keys))]
			if key == "r" && is[*homeScreen](h) {
				continue // it would choose a route of the built-in course
			}
			if is[*lessonScreen](h) && h.lesson().question != nil && (key == "a" || key == "c") {
				answered[h.lesson().question.ID] = true
			}
			if h.press(key); rng.IntN(10) == 0 {
				h.send(tea.WindowSizeMsg{Width: minWidth + rng.IntN(90), Height: minHeight + rng.IntN(40)})
			}
			h.fits()
			for _, id := range []string{"p", "q", "r"} {
				if !answered[id] {
					h.lacks("why-" + id)
				}
			}
		}
	}
}

func TestPlainModeAsksUnlessItIsScripted(t *testing.T) {
	t.Parallel()
	text := "\n<!-- sample: s -->\n```go\n1\n```\n\n**Try it.** Change `1`.\n\nThe explanation.\n" +
		questionText("p") + questionText("q") + "\nThe end."
	h := newHarness(t, 80, 24).useCourse(text)
	session := func(scripted bool, words ...string) string {
		return typing(t, func(in io.Reader, out io.Writer) error {
			return plain.Workshop(t.Context(), plain.Options{In: in, Out: out, Scripted: scripted}, h.workshop.Workshop)
		}, words...)
	}
	compareGolden(t, "plain-questions-scripted", strings.SplitN(session(true, "lesson one", "a", "continue"), "> ", 2)[1])
	got := session(false, "lesson one", "a", "sample 2", "continue", "sample 2", "d", "answer 2", "answer 2 a", "A", "b",
		"continue", "continue", "again", "skip", "continue", "lesson one", "c", "a", "continue", "again", "c", "list")
	compareGolden(t, "plain-questions", strings.SplitN(got, "> ", 2)[1])
}

func TestPlainModeLeadsFromAnExerciseToItsSamples(t *testing.T) {
	t.Parallel()
	h := newHarness(t, 80, 24)
	got := typing(t, func(in io.Reader, out io.Writer) error {
		return plain.Workshop(t.Context(), plain.Options{In: in, Out: out}, h.workshop.Workshop)
	}, "open find-the-partition", "lesson", "sample 1 undo", "lesson logs", "sample 1 undo")
	if _, rest, _ := strings.Cut(got, `first type "lesson logs"`); !strings.Contains(rest, "Nothing to undo") {
		t.Errorf("the advice is missing, or does not work:\n%s", got)
	}
}

// BenchmarkLongLesson opens lessons of several lengths, and scrolls them by a line.
func BenchmarkLongLesson(b *testing.B) {
	for _, sections := range []int{10, 100, 1000} {
		var text strings.Builder
		for i := range sections {
			fmt.Fprintf(&text, "\n## Part\n\n<!-- sample: s%d -->\n```go\nf(1)\n```\n\n**Try it.** Change `1`.\n\nWhy.\n%s",
				i, questionText(fmt.Sprint(i)))
		}
		b.Run(fmt.Sprint("open/", sections), func(b *testing.B) {
			h := newHarness(b, 80, 24)
			for b.Loop() {
				h.useCourse(text.String()).openLesson("one")
			}
		})
		b.Run(fmt.Sprint("scroll/", sections), func(b *testing.B) {
			h := newHarness(b, 80, 24).useCourse(text.String()).openLesson("one")
			h.lesson().reading.Shown = len(h.lesson().reading.Parts)
			for b.Loop() {
				h.press("down")
			}
		})
	}
}
