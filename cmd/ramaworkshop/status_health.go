package main

import (
	"fmt"
	"io"

	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/internal/cliargs"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
)

// printProblem prints a mark and a problem, with its details and remedies.
func printProblem(w io.Writer, mark string, p status.Problem) {
	printLine(w, "%s%s", mark, p.Text)
	for _, detail := range p.Details {
		fmt.Fprintf(w, "    %s\n", hangingIndent(detail))
	}
	for _, r := range p.Remedies {
		printLine(w, "  %s", r)
		if r.Command != nil {
			printLine(w, "    %s", lists.Join(r.Command, " ", cliargs.Quote))
		}
	}
}

func printMigrations(w io.Writer, migrations []status.Migration) {
	if len(migrations) > 0 {
		fmt.Fprintln(w, "\nMigrations:")
	}
	for _, m := range migrations {
		state := "finished"
		if m.Done < m.Tasks {
			state = fmt.Sprintf("finished on %d of %d tasks", m.Done, m.Tasks)
		}
		if m.Unreported > 0 {
			state += fmt.Sprintf(" (%d did not respond)", m.Unreported)
		}
		state += fmt.Sprintf(", rows: %d", m.Rows)
		if m.Error != "" {
			state += ", stopped"
		}
		printLine(w, "  %s  %s", m.Object, state)
	}
}
