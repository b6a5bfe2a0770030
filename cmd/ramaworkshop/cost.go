package main

import (
	"fmt"
	"io"
	"strings"

	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/engine/cost"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/tui"
)

// costText formats the cost report of an exercise answer. The check command prints it below the verdict.
func costText(file string, r *cost.Report) string {
	lines := tui.CostLines(r, func(place string) string { return at(file, place) }, false)
	return "  " + strings.Join(lines, "\n  ") + "\n"
}

// comparisonText formats the comparison of designs, which follows the verdict on a brief.
func comparisonText(e *exercises.Exercise, c *exercises.Comparison, plainly bool) string {
	lines := tui.ComparisonLines(c, plainly)
	if c.HasOthers() {
		lines = append(lines, "", fmt.Sprintf("To read one: ramaworkshop solution %s --design %q", e.ID, c.Designs[1].Name))
	}
	var text strings.Builder
	for _, l := range lines {
		fmt.Fprintln(&text, strings.TrimRight("  "+l, " "))
	}
	return "\n" + text.String() + "\n"
}

// runReport is the output of "run --cost --json".
type runReport struct {
	Version int          `json:"version"`
	Cost    *cost.Report `json:"cost"`
}

// printRunCost prints the cost of a program's run.
func printRunCost(w io.Writer, file string, r *cost.Report, asJSON bool) error {
	if asJSON {
		return printJSON(w, runReport{1, r})
	}
	if len(r.Operations) == 0 {
		const none = "There are no costs to report: the program did not process a record, invoke a query or select " +
			"from a PState on a cluster that it created with NewCluster."
		_, err := fmt.Fprintf(w, "\n%s\n", ansi.Wordwrap(none, 78, ""))
		return err
	}
	lines := tui.CostLines(r, func(place string) string { return at(file, place) }, true)
	_, err := fmt.Fprintf(w, "\n%s\n", strings.Join(lines, "\n"))
	return err
}
