package cost

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

func percent(share float64) string { return formatNumber(100*share) + "%" }

// hasHotTask reports whether the busiest task does far more than its share of the work. Some imbalance is tolerated,
// because hashing a few hundred keys never spreads them evenly.
func (b Balance) hasHotTask() bool {
	return b.BusiestTaskShare >= max(0.1, min(0.9, noteThreshold/float64(len(b.TaskLoad))))
}

// String says how evenly the work is spread.
func (b Balance) String() string {
	n := len(b.TaskLoad)
	if n == 0 {
		return "No task has done any work."
	}
	if n == 1 {
		return "The module has only one task."
	}
	if !b.hasHotTask() {
		return fmt.Sprintf("The busiest of %d tasks does %s of the work, so they can be %s times as fast as one task.",
			n, percent(b.BusiestTaskShare), formatNumber(b.Speedup()))
	}
	return fmt.Sprintf("Task %d does %s of the work of %d tasks. With this load, more than %s will not help.",
		b.BusiestTask, percent(b.BusiestTaskShare), n, plural.Count(int(math.Round(b.Speedup())), "task"))
}

// Caption returns the caption of an exercise's cost table.
func (s Scale) Caption() string {
	return fmt.Sprintf("Cost per operation, with %d %s on %d tasks", s.LargeSize, s.Items, s.Tasks)
}

// AboutReference is the caveat that is shown with the reference solution's figures.
const AboutReference = "The reference is one good design, not the optimum."

// Growing describes the costs of op that grow with the amount of data or the number of tasks. It returns phrases such
// as "bytes read: 2 kB → 16 kB with 8× the data".
func (r *Report) Growing(op *Operation) (phrases []string) {
	if op.Growth == nil {
		return nil
	}
	add := func(c Counter, names []string, run Run, dimension string, factor int) {
		if slices.Contains(names, c.Name) {
			phrases = append(phrases, fmt.Sprintf("%s: %s → %s with %d× the %s", c.Label,
				c.Format(c.Of(op.Growth.Base.Counts)), c.Format(c.Of(op.In(run).Counts)), factor, dimension))
		}
	}
	for _, c := range Counters {
		add(c, op.Growth.WithData, MoreData, "data", r.Scale.LargeSize/r.Scale.Size)
		add(c, op.Growth.WithTasks, MoreTasks, "tasks", r.Scale.ManyTasks/r.Scale.Tasks)
	}
	return phrases
}

const tableRow = "  %-9s %5s %5s %7s %6s %7s %7s %7s %7s"

// Table formats the report as lines of text. The lines fit in 76 columns unless a name is too long.
//
// The position function formats a statement's source position. If the function is nil, the per-statement lines are
// omitted.
func (r *Report) Table(position func(at string) string) []string {
	if len(r.Operations) == 0 {
		return nil
	}
	lines := []string{
		fmt.Sprintf(tableRow, "", "", "", "bytes", "rows", "bytes", "rows", "bytes", "longest"),
		fmt.Sprintf(tableRow, "", "hops", "tasks", "sent", "read", "read", "written", "written", "event"),
	}
	row := func(label string, counts Counts) {
		cells := []any{label}
		for _, c := range columns {
			cells = append(cells, c.Format(c.Of(counts)))
		}
		lines = append(lines, fmt.Sprintf(tableRow, cells...))
	}
	several := slices.ContainsFunc(r.Operations, func(o Operation) bool { return o.Module != r.Operations[0].Module })
	for i := range r.Operations {
		op := &r.Operations[i]
		name := op.Name
		if several {
			name = op.Module + " " + name
		}
		if op.Reference == nil {
			lines = append(lines, fmt.Sprintf("%s (%s)", name, plural.Count(op.Count, "operation")))
			row("each", op.Counts)
		} else {
			lines = append(lines, name)
			row("yours", op.Counts)
			row("reference", *op.Reference)
		}
		for _, counters := range [][]Counter{kindsOfRead, belowColumns} {
			if text := op.describe(counters); text != "" {
				lines = append(lines, "  "+text)
			}
		}
		for _, phrase := range r.Growing(op) {
			lines = append(lines, "  "+phrase)
		}
		for _, l := range op.Lines {
			if position != nil && l.At != "" {
				lines = append(lines, fmt.Sprintf("    %s: %s", position(l.At), strings.TrimSpace(l.PState+" "+l.String())))
			}
		}
	}
	return lines
}

// describe describes counters that have no column in the table, unless they are 0.
func (o *Operation) describe(counters []Counter) string {
	var parts []string
	for _, c := range counters {
		text := c.Label + ": " + c.Format(c.Of(o.Counts))
		if o.Reference != nil {
			text += " (reference " + c.Format(c.Of(*o.Reference)) + ")"
		}
		if c.Of(o.Counts) > 0 {
			parts = append(parts, text)
		}
	}
	return strings.Join(parts, ", ")
}

// Summary returns the sentences to print below the cost table. They cover the load balance across tasks, and any costs
// that are lower than in the reference solution.
func (r *Report) Summary() (sentences []string) {
	if r.SmallLoad {
		sentences = append(sentences, fmt.Sprintf("This load is too small to judge the balance of %d tasks: that takes "+
			"at least %d operations.", len(r.TaskLoad), r.neededOperations()))
	} else if len(r.TaskLoad) > 0 && !slices.ContainsFunc(r.Notes, func(n Note) bool { return n.Code == HotTask }) {
		text := r.Balance.String()
		if ref := r.ReferenceBalance; ref != nil {
			text += fmt.Sprintf(" In the reference solution, the busiest task does %s.", percent(ref.BusiestTaskShare))
		}
		sentences = append(sentences, text)
	}
	return append(sentences, r.Savings...)
}
