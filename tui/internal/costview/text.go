package costview

import (
	"cmp"
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/engine/cost"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
)

// LineCosts maps each line number of a source file to descriptions of that line's cost. Lines without a cost are
// omitted.
func LineCosts(r *cost.Report, source *stepper.SourceFile) map[int][]string {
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

// ExpensiveEntry returns the ID of the event's first journal entry at the given source position. If no entry matches,
// it returns the event's own ID. If the event is not in the journal, it returns 0.
func ExpensiveEntry(entries []*journal.Entry, event int64, position string) int64 {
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

// Lines returns a cost report as plain text of at most 76 columns. formatPos formats a source position for display.
// If perStatement is true, the table also lists the cost of each statement.
func Lines(r *cost.Report, formatPos func(at string) string, perStatement bool) (lines []string) {
	for i, cluster := range r.Clusters() {
		if i > 0 {
			lines = append(lines, "")
		}
		lines = append(append(lines, ClusterHeading(r, i)...), clusterCostLines(cluster, formatPos, perStatement)...)
	}
	return lines
}

// ClusterHeading returns the line that introduces the costs of cluster i, or nil if there is only one cluster.
func ClusterHeading(r *cost.Report, i int) []string {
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
		sentences("", Caption(r))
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

// Caption introduces the table of costs.
func Caption(r *cost.Report) string {
	switch {
	case r.Scale == nil:
		return "Cost per operation:"
	case r.ReferenceBalance == nil:
		return r.Scale.Caption() + "."
	}
	return r.Scale.Caption() + ". " + cost.AboutReference
}
