package main

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/cliargs"
	"github.com/ramaworkshop/ramaworkshop/tui"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

func newTask(f *flags) *cobra.Command {
	return onExercise(f, "task", "Print the task of an exercise",
		`Print the task of an exercise, without its hints. The same text is in the file
README.md in the exercise's directory.`,
		func(cmd *cobra.Command, folder *workshop.Folder, e *exercises.Exercise) error {
			out := cmd.OutOrStdout()
			task := workshop.WithNotice(e.TaskIn(cliargs.Quote(folder.Dir)), folder.AppNotices()[e.ID])
			if err := tui.PrintMarkdown(out, task, f.plain); err != nil {
				return err
			}
			_, err := fmt.Fprintf(out, "\nFile: %s\nTo grade it, run \"ramaworkshop check %s\".\n", folder.Shown(e), e.ID)
			return err
		})
}
