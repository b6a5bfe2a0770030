package main

import (
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/tui"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

func newHint(f *flags) *cobra.Command {
	return onExercise(f, "hint", "Show the next hint for an exercise",
		`Show the next hint for an exercise. After the opening question, hints for the
checks that failed when the exercise was last graded come first. After you have
seen all hints, the last one is repeated.`,
		func(cmd *cobra.Command, folder *workshop.Folder, e *exercises.Exercise) error {
			hint, n, err := folder.NextHint(e)
			if err != nil {
				return err
			}
			out := cmd.OutOrStdout()
			fmt.Fprintf(out, "Hint %d of %d\n\n", n, len(e.Hints))
			if err := tui.PrintMarkdown(out, hint, f.plain); err != nil {
				return err
			}
			p, err := folder.Progress()
			switch {
			case err != nil || n < len(e.Hints):
			case slices.Contains(folder.Held(p), e.ID):
				fmt.Fprintln(out, "\nThat was the last hint.")
			default:
				fmt.Fprintf(out, "\nThat was the last hint. To see the solution, run \"ramaworkshop solution %s\".\n", e.ID)
			}
			return err
		})
}
