package main

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/tui"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

func newHint(f *flags) *cobra.Command {
	return onExercise(f, "hint", "Show the next hint for an exercise",
		`Show the next hint for an exercise. Hints for the checks that failed when the
exercise was last graded come first. After you have seen all hints, the last one
is repeated.`,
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
			if n == len(e.Hints) {
				fmt.Fprintf(out, "\nThat was the last hint. To see the solution, run \"ramaworkshop solution %s\".\n", e.ID)
			}
			return nil
		})
}

func newSolution(f *flags) *cobra.Command {
	return onExercise(f, "solution", "Show the solution as a diff against your file",
		"Show the reference solution as a diff against your file. Your file is not\nchanged. If the exercise uses a "+
			"cluster, the output also lists the commands that\nsolve the exercise.",
		func(cmd *cobra.Command, folder *workshop.Folder, e *exercises.Exercise) error {
			mine, err := folder.Read(e)
			if err != nil {
				return err
			}
			out := cmd.OutOrStdout()
			if e.Commands != "" {
				fmt.Fprintf(out, "Run these commands in %s:\n\n%s\n\n", folder.Dir, tui.Commands(e))
			}
			if string(mine) == string(e.Solution) {
				fmt.Fprintln(out, "Your file is identical to the solution.")
				return nil
			}
			fmt.Fprintf(out, "Differences between %s (-) and the solution (+):\n\n", folder.Shown(e))
			return tui.PrintDiff(out, string(mine), string(e.Solution))
		})
}

func newReset(f *flags) *cobra.Command {
	return onExercise(f, "reset", "Restore the start file of an exercise",
		"Replace your file with the exercise's start file (the code that you began with).\nYour version is saved, and "+
			`"ramaworkshop undo" restores it.`,
		func(cmd *cobra.Command, folder *workshop.Folder, e *exercises.Exercise) error {
			if _, err := folder.Read(e); err == nil && !folder.Changed(e) {
				fmt.Fprintf(cmd.OutOrStdout(), "%s already matches the start file. Nothing was changed.\n", folder.Shown(e))
				return nil
			}
			if err := folder.Reset(e); err != nil {
				return err
			}
			fmt.Fprintf(cmd.OutOrStdout(), "Reset %s to the start file. "+
				"To restore your version, run \"ramaworkshop undo %s\".\n",
				folder.Shown(e), e.ID)
			if e.Commands != "" {
				fmt.Fprintln(cmd.OutOrStdout(), `The cluster was not changed. To delete it, run "ramaworkshop cluster down".`)
			}
			return nil
		})
}

func newUndo(f *flags) *cobra.Command {
	return onExercise(f, "undo", "Undo the last reset of an exercise",
		"Restore your file to what it was before the last reset. Repeat the command to\nundo earlier resets. To reverse an "+
			`undo, use "ramaworkshop redo".`,
		func(cmd *cobra.Command, folder *workshop.Folder, e *exercises.Exercise) error {
			if err := folder.Undo(e); err != nil {
				return err
			}
			fmt.Fprintf(cmd.OutOrStdout(), "Restored %s to its version before the reset. "+
				"To reverse this, run \"ramaworkshop redo %s\".\n",
				folder.Shown(e), e.ID)
			return nil
		})
}

func newRedo(f *flags) *cobra.Command {
	return onExercise(f, "redo", `Reverse the last "undo" command for an exercise`,
		"Restore your file to what it was before the last undo.",
		func(cmd *cobra.Command, folder *workshop.Folder, e *exercises.Exercise) error {
			if err := folder.Redo(e); err != nil {
				return err
			}
			fmt.Fprintf(cmd.OutOrStdout(), "Restored %s to its version before the undo.\n", folder.Shown(e))
			return nil
		})
}

func newSkip(f *flags) *cobra.Command {
	return onExercise(f, "skip", "Skip an exercise for now",
		`Skip an exercise and continue with the next one. A skipped exercise does not
count as passed, and you can return to it at any time.`,
		func(cmd *cobra.Command, folder *workshop.Folder, e *exercises.Exercise) error {
			if err := folder.Skip(e); err != nil {
				return err
			}
			p, err := folder.Progress()
			if err != nil {
				return err
			}
			out := cmd.OutOrStdout()
			if folder.Status(p, e) == workshop.Passed {
				fmt.Fprintf(out, "You have already passed %s.\n", e.ID)
				return nil
			}
			fmt.Fprintf(out, "Skipped %s. You can return to it at any time.\n", e.ID)
			for _, later := range folder.Catalog.Exercises {
				if folder.Given(later) == e {
					fmt.Fprintf(out, "Exercise %s builds on the one that you skipped. Its starting code will be the reference "+
						"solution of the skipped exercise.\n", later.ID)
				}
			}
			if next := folder.NextAfter(p, e); next != nil {
				fmt.Fprintf(out, "Next: %s, in %s\n", next.ID, folder.Shown(next))
			}
			return nil
		})
}
