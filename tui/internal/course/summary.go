package course

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/workshop"
	"github.com/ramaworkshop/ramaworkshop/workshop/grading"
)

// closingLesson is the ID of the built-in lesson that the summary recommends.
const closingLesson = "moving-to-rama"

// punctuation matches the characters that a backslash escapes in Markdown.
var punctuation = regexp.MustCompile(`[[:punct:]]`)

// Ending returns the exercise in which the failover is offered, or -1 unless the learner has finished the route core.
func (c *Course) Ending(p *grading.Progress) int {
	if c.Route == nil || c.Route.ID != lessons.CoreRoute || !c.Over(p) {
		return -1
	}
	last := c.Neighbour(len(c.Items), -1)
	for c.Items[last].Exercise == nil {
		last = c.Neighbour(last, -1)
	}
	if c.Items[last].Exercise.App() == "" { // another course has a route of that name
		return -1
	}
	return last
}

// A Recap is what the course summary says about a workshop folder's cluster.
type Recap struct {
	Exists, Running bool
	Degraded        bool   // some nodes are running, and others are not
	Saw             string // describes the last failover, or is ""
}

// Summary returns the Markdown text of the course's final screen: what the learner has completed, and what to do next.
// stopHint says how to stop the running nodes without a shell, and may be "".
func (c *Course) Summary(p *grading.Progress, recap Recap, stopHint string) string {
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
	fmt.Fprintf(&b, "You have passed %d of %d exercises.%s\n\n", passed, all, c.built(p))
	if recap.Saw != "" { // it has the name of a list, which must stay text
		b.WriteString("In the failover, " + punctuation.ReplaceAllString(recap.Saw, `\$0`) + "\n\n")
	}
	if last := c.Ending(p); last >= 0 && recap.Degraded {
		b.WriteString("Not all of your nodes are running. ")
		fmt.Fprintf(&b, "To start or resume the finale, open `%s` and continue from there.\n\n", c.Items[last].Exercise.ID)
	}
	if recap.Running {
		fmt.Fprintf(&b, "Your cluster has running nodes. Stopping them keeps their data. %s\n\n", stopHint)
	}
	b.WriteString(c.nextSteps(p, firstSkipped, recap.Exists && recap.Saw == "" && !recap.Degraded))
	b.WriteString("\n## Chapters\n\n| chapter | passed | skipped |\n|---|---|---|\n")
	for n, ch := range c.Chapters {
		if passed, all := c.Tally(p, n); all > 0 {
			fmt.Fprintf(&b, "| %s | %d of %d | %d |\n", strings.ReplaceAll(ch.Title, "|", `\|`), passed, all, skipped[n])
		}
	}
	return b.String()
}

// built returns a sentence, after a space, about the learner's part in the to-do app. It returns "" if there is none.
func (c *Course) built(p *grading.Progress) string {
	handlers, deployed := 0, ""
	for _, it := range c.Items {
		switch e := it.Exercise; {
		case e == nil || p.Status[e.ID] != workshop.Passed:
		case e.Handler != "":
			handlers++
		case e.App() != "" && grading.OnCluster(e):
			deployed = " You deployed the to-do app on a cluster."
		}
	}
	if handlers == 0 {
		return deployed
	}
	return " You built " + plural.Count(handlers, "handler") + " of a to-do backend." + deployed
}

// recommendations returns what to do after the course, in order.
func (c *Course) recommendations() (steps []string) {
	for _, r := range lessons.Routes() {
		if c.Route != nil && r.Follows == c.Route.ID {
			steps = append(steps, fmt.Sprintf("%s in about %s: `ramaworkshop route %s` selects the next route.",
				r.Title, lessons.FormatMinutes(r.Minutes()), r.ID))
		}
	}
	steps = append(steps,
		"Start a backend of your own: `ramaworkshop new myapp` creates a small working module.",
		"Test its design: `ramaworkshop review myapp` looks for data on the wrong task, races and unsafe retries.")
	if l := lessons.Find(c.Chapters, closingLesson); l != nil {
		steps = append(steps,
			fmt.Sprintf("Take it to Clojure or Java with the lesson *%s*: `ramaworkshop lesson %s`.", l.Title, l.ID))
	}
	return steps
}

// nextSteps returns the summary's section on what to do after the course. firstSkipped is an exercise's ID, or "".
func (c *Course) nextSteps(p *grading.Progress, firstSkipped string, untried bool) string {
	var b strings.Builder
	b.WriteString("## Next steps\n\n")
	for i, step := range c.recommendations() {
		fmt.Fprintf(&b, "%d. %s\n", i+1, step)
	}
	if firstSkipped != "" {
		fmt.Fprintf(&b, "\nYou can return to the exercises that you skipped. The first is `%s`.\n", firstSkipped)
	}
	if c.Route != nil {
		b.WriteString("\nThis route is only a part of the course. `ramaworkshop route full` selects all of it.\n")
	}
	if last := c.Ending(p); last >= 0 {
		if untried {
			fmt.Fprintf(&b, "\nTo see your app survive the loss of a node, open `%s` and continue from there.\n",
				c.Items[last].Exercise.ID)
		}
		b.WriteString("\n`ramaworkshop cluster stop` stops any nodes that are still running, and " +
			"`ramaworkshop cluster down` also deletes their data.\n")
	}
	return b.String()
}
