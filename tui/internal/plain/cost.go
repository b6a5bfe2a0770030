package plain

import (
	"strconv"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/cost"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/costview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/verdictview"
)

func (p *workshopMode) sayCostNotes(a *verdictview.Attempt) {
	for i, n := range a.Cost.Notes {
		p.say("Cost note %d: %s", i+1, draw.OneLine(n.Text))
		if s := a.Source.TextAt(n.At); s != "" {
			p.say("  At %s: %s", n.At, s)
		}
		if n.Run != "" && p.isOpen(a) {
			p.say(`  Type "cost %d" to jump to the expensive event.`, i+1)
		}
	}
}

// cost implements the "cost" command of plain mode. Without an argument, it prints the cost report, which has numbered
// notes. With a number, as in "cost 2", it jumps to the event that caused that note.
func (p *workshopMode) cost(args []string) error {
	if p.opened == nil || p.opened.Attempt.Cost == nil {
		p.say(`There is no cost report. Type "check": an exercise with a topology gets one when it passes.`)
		return nil
	}
	a := p.opened.Attempt
	if len(args) > 0 {
		return p.costEvent(a, args[0])
	}
	if a.Comparison != nil {
		for _, sentence := range costview.ComparisonSentences(a.Comparison) {
			p.say("%s", sentence)
		}
		p.say("Your design in detail:")
	}
	p.sayClusterCosts(a.Cost, a.Source)
	p.sayCostNotes(a)
	return nil
}

func (p *terminal) sayClusterCosts(all *cost.Report, source *stepper.SourceFile) {
	for i, r := range all.Clusters() {
		for _, heading := range costview.ClusterHeading(all, i) {
			p.say("%s.", heading)
		}
		p.sayCosts(r, source)
	}
}

func (p *terminal) sayCosts(r *cost.Report, source *stepper.SourceFile) {
	p.say("%s", costview.Caption(r))
	for i := range r.Operations {
		op := &r.Operations[i]
		p.say("%s: %s.", op.Name, countsInWords(op.Counts))
		if op.Reference != nil {
			p.say("  Reference: %s.", countsInWords(*op.Reference))
		}
		for _, phrase := range r.Growing(op) {
			p.say("  Grows: %s.", strings.NewReplacer(":", " from", "→", "to", "×", " times").Replace(phrase))
		}
		for _, l := range op.Lines {
			if n := source.LineAt(l.At); n > 0 {
				p.say("  Line %d: %s.", n, l.Counts)
			}
		}
	}
	for _, s := range r.Summary() {
		p.say("%s", s)
	}
}

func countsInWords(counts cost.Counts) string {
	var parts []string
	for _, c := range cost.Counters {
		parts = append(parts, c.Label+" "+c.Format(c.Of(counts)))
	}
	return strings.Join(parts, ", ")
}

func (p *workshopMode) costEvent(a *verdictview.Attempt, number string) error {
	i, err := strconv.Atoi(number)
	if err != nil || i < 1 || i > len(a.Cost.Notes) {
		p.say("There is no cost note %q. The report has %s.", number, plural.Count(len(a.Cost.Notes), "note"))
		return nil
	}
	n := a.Cost.Notes[i-1]
	var entries []*journal.Entry
	var event int64
	if n.Run != "" {
		o := exercises.Options{Beside: a.Result.Beside}
		entries, event, err = p.opened.Exercise.CostEvent(p.ctx, p.Session.Grader, a.Result.Text, o, n)
	}
	switch at := costview.ExpensiveEntry(entries, event, n.At); {
	case err != nil:
		p.say("The run could not be recorded: %v", err)
	case at == 0:
		p.say("The run is too long to step through.")
	default:
		// Go to the start of the event, not to the expensive statement inside it. Going to the statement would print a
		// value that may be very large.
		p.opened.StoreWorkload(entries, int(event))
		p.use(p.opened.Recorded())
		p.here()
		p.say(`The expensive statement is at %s. Type "step" to continue.`, n.At)
	}
	return nil
}
