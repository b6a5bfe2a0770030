package course

import (
	"fmt"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/workshop"
	"github.com/ramaworkshop/ramaworkshop/workshop/grading"
)

// closingLesson is the ID of the last lesson of the built-in course.
const closingLesson = "moving-to-rama"

// Ending returns the exercise in which the failover is offered, or -1 unless the learner has finished the route core.
func (c *Course) Ending(p *grading.Progress) int {
	if c.Route == nil || c.Route.ID != lessons.CoreRoute || !c.Over(p) {
		return -1
	}
	return c.Neighbour(len(c.Items), -1)
}

// Summary returns the Markdown text of the course's final screen: what the learner has completed, and what to do next.
func (c *Course) Summary(p *grading.Progress) string {
	skipped := make([]int, len(c.Chapters))
	var firstSkipped string
	for _, n := range c.Order {
		it := c.Items[n]
		if it.Exercise != nil && c.OnRoute(n) && p.Status[it.Exercise.ID] == workshop.Skipped {
			if skipped[it.Chapter]++; firstSkipped == "" {
				firstSkipped = it.Exercise.ID
			}
		}
	}
	var b strings.Builder
	passed, all := c.Tally(p, -1)
	fmt.Fprintf(&b, "You have passed %d of %d exercises.\n\n| chapter | passed | skipped |\n|---|---|---|\n", passed, all)
	for n, ch := range c.Chapters {
		if passed, all := c.Tally(p, n); all > 0 {
			fmt.Fprintf(&b, "| %s | %d of %d | %d |\n", strings.ReplaceAll(ch.Title, "|", `\|`), passed, all, skipped[n])
		}
	}
	b.WriteString("\n## Next steps\n\n")
	if last := c.Ending(p); last >= 0 {
		fmt.Fprintf(&b, "- If you have not seen your app survive the loss of a node, open `%s` and continue from "+
			"there. `ramaworkshop cluster stop` stops the nodes, and `ramaworkshop cluster down` also deletes their data.\n",
			c.Items[last].Exercise.ID)
	}
	if firstSkipped != "" {
		fmt.Fprintf(&b, "- Return to the exercises that you skipped. The first is `%s`.\n", firstSkipped)
	}
	if c.Route != nil {
		b.WriteString("- This route is only a part of the course. `ramaworkshop route full` selects all of it.\n")
	}
	b.WriteString("- Write your own module, and test it with `ramaworkshop run FILE.go --faults 'stop; lose; rerun'`. " +
		"To turn it into a program, see *Programs and projects* in the manual (`docs/modules/program.md`).\n")
	if lessons.Find(c.Chapters, closingLesson) != nil {
		b.WriteString("- To continue in Clojure or Java, see `ramaworkshop lesson " + closingLesson + "`.\n")
	}
	return b.String()
}
