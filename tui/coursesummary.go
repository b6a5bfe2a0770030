package tui

import (
	"fmt"
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/markdown"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// closingLesson is the ID of the last lesson of the built-in course.
const closingLesson = "moving-to-rama"

// openSummary shows the screen that ends the course.
func (m *model) openSummary() tea.Cmd {
	md := &markdown.Renderer{Backticks: m.set.plainCode}
	text := m.course.summary(m.progress)
	m.lay(&overlay{kind: onNotes, title: "Course summary", text: func(w int) []string { return md.Render(text, w) }})
	return nil
}

// summary returns the Markdown text of the course's final screen: what the learner has completed, and what to do next.
func (c *course) summary(p *progress) string {
	skipped := make([]int, len(c.chapters))
	var firstSkipped string
	for n, it := range c.items {
		if it.exercise != nil && c.onRoute(n) && p.status[it.exercise.ID] == workshop.Skipped {
			if skipped[it.chapter]++; firstSkipped == "" {
				firstSkipped = it.exercise.ID
			}
		}
	}
	var b strings.Builder
	passed, all := c.tally(p, -1)
	fmt.Fprintf(&b, "You have passed %d of %d exercises.\n\n| chapter | passed | skipped |\n|---|---|---|\n", passed, all)
	for n, ch := range c.chapters {
		if passed, all := c.tally(p, n); all > 0 {
			fmt.Fprintf(&b, "| %s | %d of %d | %d |\n", strings.ReplaceAll(ch.Title, "|", `\|`), passed, all, skipped[n])
		}
	}
	b.WriteString("\n## Next steps\n\n")
	if firstSkipped != "" {
		fmt.Fprintf(&b, "- Return to the exercises that you skipped. The first is `%s`.\n", firstSkipped)
	}
	if c.route != nil {
		b.WriteString("- This route is only a part of the course. `ramaworkshop route full` selects all of it.\n")
	}
	b.WriteString("- Write your own module, and test it with `ramaworkshop run FILE.go --faults 'stop; lose; rerun'`. " +
		"To turn it into a program, see the project's `docs/modules/program.md`.\n")
	if lessons.Find(c.chapters, closingLesson) != nil {
		b.WriteString("- To continue in Clojure or Java, see `ramaworkshop lesson " + closingLesson + "`.\n")
	}
	return b.String()
}
