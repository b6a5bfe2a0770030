package tui

import (
	"cmp"
	"context"
	"fmt"
	"strconv"
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/engine/cost"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/runview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
)

// Once the learner's solution passes, the code in this file measures its cost (hops, reads and writes) in the
// background. The measurement is cancelled if the learner saves again.

type (
	// costMsg carries the cost report of the learner's answer, or nil if the measurement failed. The seq field
	// identifies which saved version of the file was measured.
	costMsg struct {
		exercise *exercises.Exercise
		seq      int
		report   *cost.Report
	}
	// A note in the cost report can point to an expensive event. costEventMsg delivers the journal that contains the
	// event, so that the stepper can show it.
	costEventMsg struct {
		exercise *exercises.Exercise
		seq      int
		note     cost.Note
		entries  []*journal.Entry
		event    int64
		err      error
	}
)

// measure starts computing the cost report for an answer that has just passed.
func (m *model) measure(e *exercises.Exercise) tea.Cmd {
	a := m.attempt(e)
	if e.Workload == nil || a.grading || a.measuring || a.cost != nil || a.status() != grade.Passed {
		return nil
	}
	ctx, cancel := context.WithCancel(m.jobs.ctx)
	a.measuring, a.cancel = true, cancel
	seq, text, o := a.seq, a.done, exercises.Options{Beside: a.beside}
	return m.jobs.do(func(context.Context) tea.Msg {
		defer cancel()
		// Ignore the error, because the cost report is optional and the answer has already passed.
		report, _ := e.Cost(ctx, m.grader, text, o)
		return costMsg{e, seq, report}
	})
}

// measured handles a finished cost report. It discards the report if the learner saved the file again during the
// measurement.
func (m *model) measured(msg costMsg) {
	a := m.attempt(msg.exercise)
	if msg.seq != a.seq {
		return
	}
	a.measuring, a.cost = false, msg.report
	b := m.bench
	if b == nil || b.exercise != msg.exercise || a.cost == nil {
		return
	}
	b.recorded.LineReport = a.cost
	if n := len(a.cost.Notes); n > 0 && strings.HasPrefix(m.notice, "✓ passed.") {
		m.notice = "✓ passed, with " + plural.Count(n, "note") + " on cost. Press 9 to read, or n to continue."
	}
}

// showsCosts reports whether the Source pane shows the cost of each line. It does while the Cost pane is visible. In a
// window that shows one pane at a time, it does if the learner has come from the Cost pane.
func (m *model) showsCosts() bool {
	b := m.bench
	if len(layout(m.w, m.h, b.arrangement).panes) > 1 {
		return m.sees(costPane)
	}
	return b.Kind == runview.Workload || b.shown[costPane] > 0 && b.shown[costPane] == b.shown[sourcePane]-1
}

// lineReport returns the costs for the Source pane. A live run has those of the recorded run, if it shows the same
// code.
func (b *bench) lineReport() *cost.Report {
	if b.Kind == runview.Live && b.Source != nil && b.recorded.Source != nil &&
		b.recorded.Source.FileAt(b.Source.Name+":1").Text == b.Source.Text {
		return b.recorded.LineReport
	}
	return b.LineReport
}

// lineCosts maps each line number of a source file to descriptions of that line's cost. Lines without a cost are
// omitted.
func lineCosts(r *cost.Report, source *stepper.SourceFile) map[int][]string {
	if r == nil {
		return nil
	}
	costs := map[int][]string{}
	for _, op := range r.Operations {
		for _, l := range op.Lines {
			if n := source.LineAt(l.At); n > 0 {
				costs[n] = append(costs[n], draw.OneLine(l.Counts.String()+" per "+cmp.Or(op.Noun, op.Name)))
			}
		}
	}
	return costs
}

// costHint returns the line in the Verdict pane that points the learner to the cost report, or "".
func (a *attempt) costHint() string {
	switch {
	case a.cost == nil:
		return ""
	case a.status() != grade.Passed:
		return "Press 9 to see all that was measured."
	case len(a.cost.Notes) == 0:
		return "Press 9 to see what your design costs."
	}
	return "The cost report has " + plural.Count(len(a.cost.Notes), "note") + " on your design: press 9."
}

func costAction() *action {
	return &action{
		id: "cost.go", keys: []string{"enter"}, in: onCost, short: "jump", rank: 4,
		long: "in the Cost pane: open the expensive event of a note in the stepper",
		why: func(m *model) string {
			if m.bench.cost.selected(m.try()) == nil {
				return "There is no note to open."
			}
			return ""
		},
		do: func(m *model) tea.Cmd { return m.recordCostEvent() },
	}
}

// recordCostEvent lets the learner step through the expensive event that the selected cost note describes. To get a
// journal, it repeats the measured run with recording turned on.
func (m *model) recordCostEvent() tea.Cmd {
	e, a := m.bench.exercise, m.try()
	msg := costEventMsg{exercise: e, seq: a.seq, note: *m.bench.cost.selected(a)}
	if msg.note.Run == "" { // the run did not finish
		m.showCostEvent(msg)
		return nil
	}
	m.notice = "Recording the run with the expensive event…"
	text, o := a.done, exercises.Options{Beside: a.beside}
	return m.jobs.do(func(ctx context.Context) tea.Msg {
		msg.entries, msg.event, msg.err = e.CostEvent(ctx, m.grader, text, o, msg.note)
		return msg
	})
}

func (m *model) showCostEvent(msg costEventMsg) {
	b, a := m.bench, m.attempt(msg.exercise)
	if b == nil || b.exercise != msg.exercise || msg.seq != a.seq {
		return
	}
	switch at := expensiveEntry(msg.entries, msg.event, msg.note.At); {
	case msg.err != nil:
		m.notice = "The run could not be recorded: " + draw.OneLine(msg.err.Error())
	case at == 0:
		b.markLine(msg.note.At)
		m.notice = "The run is too long to step through. The note refers to this line."
	default:
		b.record(stepper.NewTravel(msg.entries), a.source, "")
		b.Kind = runview.Workload
		b.GoTo(int(at))
		b.turnTo(paneOf(msg.entries[at-1]))
		b.turnTo(sourcePane)
		m.notice = "This is the expensive event of the workload. Press 9 for the report."
	}
}

// expensiveEntry returns the ID of the event's first journal entry at the given source position. If no entry matches,
// it returns the event's own ID. If the event is not in the journal, it returns 0.
func expensiveEntry(entries []*journal.Entry, event int64, position string) int64 {
	if event < 1 || event > int64(len(entries)) {
		return 0
	}
	for _, e := range entries[event:] {
		if e.Event == event && e.At == position {
			return e.ID
		}
	}
	return event
}

// CostLines returns a cost report as plain text of at most 76 columns. formatPos formats a source position for display.
// If perStatement is true, the table also lists the cost of each statement.
func CostLines(r *cost.Report, formatPos func(at string) string, perStatement bool) (lines []string) {
	for i, cluster := range r.Clusters() {
		if i > 0 {
			lines = append(lines, "")
		}
		lines = append(append(lines, clusterHeading(r, i)...), clusterCostLines(cluster, formatPos, perStatement)...)
	}
	return lines
}

// clusterHeading returns the line that introduces the costs of cluster i, or nil if there is only one cluster.
func clusterHeading(r *cost.Report, i int) []string {
	all := r.Clusters()
	if len(all) == 1 {
		return nil
	}
	return []string{fmt.Sprintf("Cluster %d of %d, with %s", i+1, len(all), plural.Count(len(all[i].TaskLoad), "task"))}
}

func clusterCostLines(r *cost.Report, formatPos func(at string) string, perStatement bool) (lines []string) {
	sentences := func(indent, text string) {
		for _, l := range draw.Wrap(draw.Sanitize(text), 76-len(indent)) {
			lines = append(lines, indent+l)
		}
	}
	each := formatPos
	if !perStatement {
		each = nil
	}
	if table := r.Table(each); table != nil {
		sentences("", costCaption(r))
		for _, l := range table {
			lines = append(lines, draw.Sanitize(l))
		}
	}
	for _, s := range r.Summary() {
		sentences("", s)
	}
	for _, n := range r.Notes {
		lines = append(lines, "Note ("+n.Code+"):")
		sentences("    ", n.Text)
		if n.At != "" {
			lines = append(lines, "    at "+draw.Sanitize(formatPos(n.At)))
		}
	}
	return lines
}

func costCaption(r *cost.Report) string {
	switch {
	case r.Scale == nil:
		return "Cost per operation:"
	case r.ReferenceBalance == nil:
		return r.Scale.Caption() + "."
	}
	return r.Scale.Caption() + ". " + cost.AboutReference
}

// measure reports the cost of an answer that has just passed.
func (p *plain) measure(ctx context.Context, e *exercises.Exercise, a *attempt) {
	if a.status() == grade.Passed {
		// Ignore the error, because the cost report is optional and the answer has already passed.
		a.cost, _ = e.Cost(ctx, p.grader, a.done, exercises.Options{Beside: a.beside})
	}
	if a.cost != nil {
		p.sayCostNotes(a)
		p.say(`Type "cost" to see what your design costs.`)
	}
}

func (p *plain) sayCostNotes(a *attempt) {
	for i, n := range a.cost.Notes {
		p.say("Cost note %d: %s", i+1, draw.OneLine(n.Text))
		if s := a.source.TextAt(n.At); s != "" {
			p.say("  At %s: %s", n.At, s)
		}
		if n.Run != "" && a == p.attempt {
			p.say(`  Type "cost %d" to jump to the expensive event.`, i+1)
		}
	}
}

// cost implements the "cost" command of plain mode. Without an argument, it prints the cost report, which has numbered
// notes. With a number, as in "cost 2", it jumps to the event that caused that note.
func (p *plain) cost(args []string) error {
	a := p.attempt
	if a == nil || a.cost == nil {
		p.say(`There is no cost report. Type "check": an exercise with a topology gets one when it passes.`)
		return nil
	}
	if len(args) > 0 {
		return p.costEvent(a, args[0])
	}
	p.sayClusterCosts(a.cost, a.source)
	p.sayCostNotes(a)
	return nil
}

func (p *plain) sayClusterCosts(all *cost.Report, source *stepper.SourceFile) {
	for i, r := range all.Clusters() {
		for _, heading := range clusterHeading(all, i) {
			p.say("%s.", heading)
		}
		p.sayCosts(r, source)
	}
}

func (p *plain) sayCosts(r *cost.Report, source *stepper.SourceFile) {
	p.say("%s", costCaption(r))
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

func (p *plain) costEvent(a *attempt, number string) error {
	i, err := strconv.Atoi(number)
	if err != nil || i < 1 || i > len(a.cost.Notes) {
		p.say("There is no cost note %q. The report has %s.", number, plural.Count(len(a.cost.Notes), "note"))
		return nil
	}
	n := a.cost.Notes[i-1]
	var entries []*journal.Entry
	var event int64
	if n.Run != "" {
		e := p.course.items[p.item].exercise
		entries, event, err = e.CostEvent(p.ctx, p.grader, a.done, exercises.Options{Beside: a.beside}, n)
	}
	switch at := expensiveEntry(entries, event, n.At); {
	case err != nil:
		p.say("The run could not be recorded: %v", err)
	case at == 0:
		p.say("The run is too long to step through.")
	default:
		p.record(entries, a.source, "")
		// Go to the start of the event, not to the expensive statement inside it. Going to the statement would print a
		// value that may be very large.
		p.travel.GoTo(int(event))
		p.here()
		p.say(`The expensive statement is at %s. Type "step" to continue.`, n.At)
	}
	return nil
}
