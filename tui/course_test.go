package tui

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/markdown"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/subject"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/tuitest"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// courseTexts calls f with every text of the course.
func courseTexts(f func(name, text string)) {
	for _, ch := range lessons.All() {
		f(ch.ID, ch.Intro)
		for _, l := range ch.Lessons {
			f(l.ID, l.Text)
		}
	}
	for _, e := range exercises.All().Exercises {
		f(e.ID, e.Task)
		for _, h := range e.Hints {
			f(e.ID, h)
		}
	}
}

// Every line of code and of pictures of the course is shown as it is written, and as a whole on a
// screen of 80 cells.
func TestCourseTexts(t *testing.T) {
	courseTexts(func(name, text string) {
		m := markdown.Renderer{}
		lines := m.Render(text, 78)
		shown := tuitest.PlainLines(lines)
		doc := lessons.Parse(text)
		for _, block := range doc.Blocks {
			code, _, _ := doc.Code(block)
			for _, l := range strings.Split(draw.Sanitize(code), "\n") {
				if !strings.Contains(shown, strings.TrimRight("  "+l, " ")) {
					t.Errorf("%s: %q is not shown", name, l)
				}
			}
		}
		for _, l := range lines {
			if draw.Width(l) > 78 {
				t.Errorf("%s: %q is wider than the screen", name, tuitest.PlainLines([]string{l}))
			}
		}
	})
}

// No page of a lesson begins or ends inside of a picture that would fit on it as a whole.
func TestLessonPages(t *testing.T) {
	const h = 19
	for _, ch := range lessons.All() {
		for _, l := range ch.Lessons {
			m := markdown.Renderer{}
			lines := m.Render(markdown.StripTitle(l.Text), 78)
			for top := 0; top+h < len(lines); {
				next := nextPage(lines, top, h)
				if next <= top || next > top+h+2 {
					t.Fatalf("%s: the page after %d begins at %d", l.ID, top, next)
				}
				first := tuitest.PlainLines(lines[next : next+1])
				if in, ok := strings.CutPrefix(first, "   "); ok && strings.IndexAny(in, "│└") == 0 {
					t.Errorf("%s: a page begins with %q", l.ID, first)
				}
				for _, skipped := range lines[min(top+h, next):next] {
					if !draw.IsBlank(skipped) {
						t.Errorf("%s: %q is on no page", l.ID, skipped)
					}
				}
				top = next
			}
		}
	}
}

// A heading that would be the last line of a page begins the next one.
func TestPagesKeepHeadings(t *testing.T) {
	const rows = 11
	for block, want := range map[string]int{
		"## Heading": 8, "# Heading": 8, "## " + strings.Repeat("long ", 12): 8, "**Bold** text.": 10,
	} {
		page := lessonOf(t, "# T\n\na\n\nb\n\nc\n\nd\n\n"+block+"\n\ntext\\\nmore\\\nand more", "").Page()
		reading := &subject.Reading{Samples: &subject.Samples{}, Parts: page.Parts, Shown: len(page.Parts)}
		v := lessonView{reading: reading, samples: sampleView{Samples: reading.Samples}}
		v.fit(40, rows, 0)
		if v.turn(40); v.Top != want {
			t.Errorf("after %q, the next page begins with line %d, want %d", block, v.Top, want)
		}
	}
}

// TestNextLeadsToDesignBeforeProduction follows n through the whole course, and compares it with the command line.
func TestNextLeadsToDesignBeforeProduction(t *testing.T) {
	t.Parallel()
	h := newHarness(t, 80, 24)
	var chapters []int
	var previous *exercises.Exercise
	for i := 0; i >= 0; i = h.workshop.Course.After(i, h.workshop.Progress) {
		it := h.workshop.Course.Items[i]
		chapters = append(chapters, it.Chapter+1)
		if it.Exercise == nil {
			continue
		}
		if next := h.workshop.Folder.NextAfter(&workshop.Progress{}, previous); next.Chapter != it.Exercise.Chapter {
			t.Errorf("n leads to %s, but the command line to %s", it.Exercise.ID, next.ID)
		}
		h.workshop.Progress.Status[it.Exercise.ID], previous = workshop.Passed, it.Exercise
	}
	if got := fmt.Sprint(slices.Compact(chapters)); got != "[1 2 3 4 5 6 7 8 9 10 12 13 11 14]" {
		t.Errorf("n leads through the chapters %s", got)
	}
}
