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

// A Recap is what the course summary says about a workshop folder's cluster.
type Recap struct {
	Running  bool
	Degraded bool   // some nodes are running, and others are not
	Saw      string // describes the last failover, or is ""
}

// Offers has the sentences that say how to act on the summary in a front end.
type Offers struct {
	Stop   string // stops the running nodes
	Missed string // asks the missed questions again
	Again  string // takes a review again
}

// Summary returns the Markdown text of the course's final screen: what the learner has completed, and what to do next.
func (c *Course) Summary(p *grading.Progress, recap Recap, offers Offers) string {
	var b strings.Builder
	if passed, all := c.Tally(p, -1); all > 0 {
		fmt.Fprintf(&b, "You have passed %d of %s.%s\n\n", passed, plural.Count(all, "exercise"), c.built(p))
	}
	b.WriteString(c.questionsLeft(p, offers.Missed))
	if recap.Saw != "" { // it has the name of a list
		b.WriteString("In the failover, " + literal(recap.Saw) + "\n\n")
	}
	if c.Ending(p) >= 0 && p.Lessons.Finale() != workshop.Done {
		fmt.Fprintf(&b, "You have not finished the finale. To take it, open *%s*.\n\n", lessons.Finale().Title)
	}
	if recap.Degraded {
		b.WriteString("Not all of your nodes are running. `ramaworkshop cluster up` starts the others.\n\n")
	}
	if recap.Running {
		fmt.Fprintf(&b, "Your cluster has running nodes. Stopping them keeps their data. %s\n\n", offers.Stop)
	}
	b.WriteString(c.nextSteps(p))
	b.WriteString(c.reviewList(p, offers.Again))
	b.WriteString(c.chapterTable(p))
	return b.String()
}

// literal returns Markdown that shows a text as it is.
func literal(text string) string { return punctuation.ReplaceAllString(text, `\$0`) }

// questionsLeft returns a paragraph about the unanswered reviews and the missed questions, or "" if there are none.
func (c *Course) questionsLeft(p *grading.Progress, offer string) string {
	var sentences []string
	if missed := len(p.Lessons.Missed(c.Chapters, c.Route)); missed > 0 {
		sentences = append(sentences, "You have "+plural.Count(missed, "missed question")+" left. "+offer)
	}
	if _, incomplete := c.Reviews(p, -1); incomplete > 0 {
		sentences = append(sentences, "You have unanswered questions in "+plural.Count(incomplete, "review")+".")
	}
	if sentences == nil {
		return ""
	}
	return strings.Join(sentences, " ") + "\n\n"
}

// Reviews adds up the results of the reviews in a chapter, or in all with -1, and counts those that have an unanswered
// question.
func (c *Course) Reviews(p *grading.Progress, chapter int) (sum workshop.ReviewResult, incomplete int) {
	for n, it := range c.Items {
		if it.Lesson == nil || chapter >= 0 && it.Chapter != chapter || !c.OnRoute(n) {
			continue
		}
		if r := p.Lessons.Review(it.Lesson, c.Route); r != nil {
			sum.Answered, sum.Right = sum.Answered+r.Answered, sum.Right+r.Right
			if !r.Complete {
				incomplete++
			}
		}
	}
	return sum, incomplete
}

func (c *Course) reviewList(p *grading.Progress, again string) string {
	rows := ""
	for _, n := range c.Order {
		if result := c.Result(n, p); result != "" && c.OnRoute(n) && !c.Items[n].IsFinale() {
			rows += fmt.Sprintf("- %s (%s)\n", literal(c.Items[n].Title()), result)
		}
	}
	if rows == "" {
		return ""
	}
	return "\n## Reviews\n\n" + rows + "\n" + again + "\n"
}

func (c *Course) chapterTable(p *grading.Progress) string {
	rows := ""
	for n, ch := range c.Chapters {
		if passed, all := c.Tally(p, n); all > 0 {
			rows += fmt.Sprintf("| %s | %d of %d | %d |\n", literal(ch.Title), passed, all, c.Skipped(p, n))
		}
	}
	if rows == "" {
		return ""
	}
	return "\n## Chapters\n\n| chapter | passed | skipped |\n|---|---|---|\n" + rows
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
			fmt.Sprintf("Take it to Clojure or Java with the lesson *%s*: `ramaworkshop lesson %s`.", literal(l.Title), l.ID))
	}
	return steps
}

// nextSteps returns the summary's section on what to do after the course.
func (c *Course) nextSteps(p *grading.Progress) string {
	var b strings.Builder
	b.WriteString("## Next steps\n\n")
	for i, step := range c.recommendations() {
		fmt.Fprintf(&b, "%d. %s\n", i+1, step)
	}
	for _, n := range c.Order {
		if e := c.Items[n].Exercise; e != nil && c.OnRoute(n) && p.Status[e.ID] == workshop.Skipped {
			fmt.Fprintf(&b, "\nYou can return to the exercises that you skipped. The first is `%s`.\n", e.ID)
			break
		}
	}
	if c.Route != nil {
		b.WriteString("\nThis route is only a part of the course. `ramaworkshop route full` selects all of it.\n")
	}
	if c.Route.HasFinale() {
		b.WriteString("\n`ramaworkshop cluster stop` stops any nodes that are still running, and " +
			"`ramaworkshop cluster down` also deletes their data.\n")
	}
	return b.String()
}
