package tui

import (
	"strconv"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/markdown"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/pane"
)

func (h *harness) typed(s string) *harness { return h.press(strings.Split(s, "")...) }

// TestFind checks that search also matches lesson text, shows the context, and opens the lesson at the match.
func TestFind(t *testing.T) {
	t.Parallel()
	h := newHarness(t, 80, 24).press("/").typed("NoneElem").has("find: NoneElem", "Paths that write", "NoneElem visits an element")
	h.press("enter").has("Showing matches for “NoneElem”. Press esc to clear the filter.")
	h.press("enter").has("PStates · Paths that write", "NoneElem")
	// Check that title matches rank above text matches.
	h = newHarness(t, 80, 24).press("/").typed("hops").press("enter", "enter").has("lesson · ")
	if h.lesson().reading.Lesson.ID != "hops" {
		t.Errorf("opened %s", h.lesson().reading.Lesson.ID)
	}
	// Search for a name from Rama's API that occurs in no lesson or exercise. The search must fall back to the API
	// reference (the Names page).
	newHarness(t, 80, 24).press("/").typed("retryNone").has("but a name in Rama's API does").press("enter").has("NoRetry")
	newHarness(t, 80, 24).press("/").typed("qqq").has("No matches for “qqq”").press("enter", "esc").has("1 Overview")
}

// TestNames checks that the Names page opens from every screen, and returns to that screen when closed.
func TestNames(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	for name, scene := range map[string]func(h *harness){
		"home": func(*harness) {}, "lesson": func(h *harness) { h.press("enter") },
		"exercise": func(h *harness) { h.open(countsID) }, "pane": func(h *harness) { h.open(countsID).press("5") },
	} {
		h := newHarness(t, 80, 24)
		scene(h)
		before := h.text()
		h.press("W").has("Names in Rama", "here", "means").press("/").typed("keypath").has("find: keypath", "Key")
		h.press("enter").has("matching “keypath”").press("/", "esc").has("Rama has two APIs").press("esc")
		if h.over != nil || h.filter != nil || strings.Split(h.text(), "\n")[4] != strings.Split(before, "\n")[4] {
			t.Errorf("%s: it does not go back to\n%s\nbut to\n%s", name, before, h.text())
		}
	}
}

// TestWhole checks that pressing enter shows the whole content of a pane, without truncation.
func TestWhole(t *testing.T) {
	h := newHarness(t, 80, 24).open(countsID)
	h.save(countsID, solution(h))
	h.press("3", "enter").has("Partitions of StreamModule", "task ", "#0 ✓").press("esc")
	h.press("4", "enter").has("Contents of $$counts").press("esc")
	h.press("5", "g", "enter").has("entry 1 of")
}

// TestLessonAndBack checks that "l" opens an exercise's lesson, and that esc returns to the exercise.
func TestLessonAndBack(t *testing.T) {
	h := newHarness(t, 80, 24).open(countsID).press("l")
	if !is[*lessonScreen](h) {
		t.Fatal("there is no lesson")
	}
	h.press("esc")
	if !is[*exerciseScreen](h) || h.exercise().Exercise.ID != countsID {
		t.Errorf("esc leads to\n%s", h.text())
	}
	h.press("l", "b").has("1 Overview")
}

// TestSearchAndBack opens a lesson from an exercise, and then searches all lessons. Going back must return first to
// that lesson and then to the exercise.
func TestSearchAndBack(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ keys, back []string }{
		{[]string{"tab"}, []string{"esc"}}, {[]string{"tab", "enter"}, []string{"esc"}},
		{[]string{"/", "d", "e", "p", "enter", "tab"}, []string{"esc"}},
		{[]string{"tab", "d", "e", "p", "enter", "enter"}, []string{"esc", "esc", "esc"}},
	} {
		h := newHarness(t, 80, 24).open(countsID).press("l")
		title := h.lesson().reading.Lesson.Title
		if h.press(c.keys...).press(c.back...); !is[*lessonScreen](h) || h.lesson().reading.Lesson.Title != title {
			t.Fatalf("%v: esc does not lead back to the lesson, but to\n%s", c.keys, h.text())
		}
		if h.press("esc"); !is[*exerciseScreen](h) {
			t.Errorf("%v: nor from there to the exercise:\n%s", c.keys, h.text())
		}
	}
	newHarness(t, 80, 24).press("/", "d", "enter", "esc", "esc").has("No filter to clear.")
}

// TestSearchResultsHaveNoMarkup checks that search results are shown without markup.
func TestSearchResultsHaveNoMarkup(t *testing.T) {
	for text, want := range map[string]string{
		"## Mend the *write*\n\nIt is `*n`, and `a |\nb`, 2 * 3.": "Mend the write It is *n, and a | b, 2 * 3.",
		"so:\n\n```go\na := `b`\n```\n\n- **one**\n- 3 \\* 4":     "so: a := `b` one 3 * 4",
		"| a | `*b` |\n|---|---|\n| 1 | 2 |":                      "a *b 1 2",
		"```text\n┌──┐\n│ a │─▶ b\n└──┘\n```\n> quoted":           "a ▶ b quoted",
	} {
		if got := markdown.PlainText(lessons.Parse(text)); got != want {
			t.Errorf("%q is read as %q, want %q", text, got, want)
		}
	}
	c := newHarness(t, 80, 24).workshop.Course
	for i, it := range c.Items {
		for _, mark := range []string{"```", "## ", "──"} {
			if read := c.TextOf(i); strings.Contains(read, mark) {
				t.Errorf("%s (%d): %q is left of the marks", it.ID(), i, mark)
			}
		}
	}
}

// TestCheckShowsVerdict checks that pressing "c" in any pane shows the grader's verdict. The header must say what was
// graded.
func TestCheckShowsVerdict(t *testing.T) {
	t.Parallel()
	for _, size := range [][2]int{{80, 24}, {120, 36}, {150, 50}} {
		h := newHarness(t, size[0], size[1]).open(countsID)
		for _, looking := range [][]string{{"1"}, {"2"}, {"3"}, {"4", "z"}, {"5", "/", "b", "enter"}, {"5", "o"}, {"6"}, {"3", "r"}} {
			h.press(looking...).press("c").has("• not yet", "▸2 Verdict", "of 8 checks passed", "want ")
			if h.bench().focus != pane.Verdict {
				t.Errorf("%v: %s has the focus", looking, string(h.bench().focus))
			}
		}
	}
}

// TestFindInLesson checks that the n key visits every search match in a lesson, including matches that span lines. When
// the search ends, n must regain its usual meaning, "next lesson".
func TestFindInLesson(t *testing.T) {
	t.Parallel()
	h := newHarness(t, 80, 24)
	h.workshop.openItem(h.workshop.Course.Find("lesson:one-platform"))
	title := h.lesson().reading.Lesson.Title
	h.press("/").typed("depot").has("find: depot▏", "found").press("enter").has("“depot”: 1 of ", "n next match")
	n := len(h.lesson().words.Matches)
	h.press("n").has("“depot”: 2 of ").press("N", "N").has("“depot”: " + strconv.Itoa(n) + " of " + strconv.Itoa(n))
	if at := h.lesson().words.Line(); at < h.lesson().Top || at >= h.lesson().Top+h.pageBody().h {
		t.Errorf("line %d is not in view from %d", at, h.lesson().Top)
	}
	h.press("esc").has("n skip ahead").press("n")
	if h.lesson().reading.Lesson.Title == title {
		t.Error("n does not go on to the next lesson")
	}
	h.press("/").typed("qqq").press("enter").has("No matches for “qqq”. Press tab to search all").press("tab").has("No matches for “qqq”. Press esc")
	h = newHarness(t, 80, 24).press("enter", "/").typed("NoneElem").press("tab").has("Showing matches for “NoneElem”", "PStates")
	h.press("enter").has("“NoneElem”: 1 of ").press("esc", "esc").has("Showing matches for “NoneElem”")
	newHarness(t, 80, 24).press("enter", "tab").has("find: ▏", "1 Overview")
}

// TestGlossary checks that pressing "t" opens a glossary of the terms on the screen, with links to their lessons.
func TestGlossary(t *testing.T) {
	h := newHarness(t, 80, 24).open(countsID).press("t").has("Glossary", "module · ", "Other terms", "anchor · ")
	h.press("/").typed("tick dep").has("2 found").press("enter", "enter", "enter").has("- tick depot", "Lesson: ")
	h.press("esc", "t", "enter").has("Lesson: ").press("/").typed("Lesson: ").press("enter", "enter", "enter")
	if !is[*lessonScreen](h) {
		t.Errorf("enter does not lead to the lesson:\n%s", h.text())
	}
}

func TestSideOf(t *testing.T) {
	for size, want := range map[[2]int]side{
		{80, 24}: newWindow, {120, 36}: below, {160, 24}: atRight, {80, 50}: below,
	} {
		if got := sideOf(size[0], size[1]); got != want {
			t.Errorf("%v: got %d, want %d", size, got, want)
		}
	}
}
