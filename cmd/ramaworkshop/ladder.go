package main

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/tui"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

func newSolution(f *flags) *cobra.Command {
	cmd := onExercise(f, "solution", "Show the solution as a diff against your file",
		`Show the reference solution as a diff against your file. Your file is not
changed. If the exercise uses a cluster, the output also lists the commands that
solve the exercise. In the to-do app, the diff covers only what the exercise
asks for.

After you have passed a brief (an exercise that you design yourself), --design
prints one of the designs that "ramaworkshop check" compares yours with.

In a class, --hold hides solutions until the exercise is passed, and --release
shows them again. Both flags take any number of exercises and chapters, and
apply to the whole course if you name none. Anyone can release a solution, so
this is not a security boundary.`, printSolution)
	cmd.Example += "\n  ramaworkshop solution --hold\n  ramaworkshop solution --release 03-streams"
	var hold, release bool
	cmd.Flags().BoolVar(&hold, "hold", false, "hold back solutions in this workshop folder")
	cmd.Flags().BoolVar(&release, "release", false, "release solutions that are held back")
	cmd.Flags().String("design", "", "print the design with this `name`, after you have passed a brief")
	oneExercise, show := cmd.Args, cmd.RunE
	cmd.Args = func(cmd *cobra.Command, args []string) error {
		if hold || release {
			return nil
		}
		return oneExercise(cmd, args)
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		switch {
		case hold && release:
			return errors.New("--hold cannot be combined with --release: remove one of them")
		case (hold || release) && cmd.Flags().Changed("design"):
			return errors.New("--design cannot be combined with --hold or --release: remove one of them")
		case hold || release:
			return holdSolutions(cmd, f, args, hold)
		}
		return show(cmd, args)
	}
	return cmd
}

func printSolution(cmd *cobra.Command, folder *workshop.Folder, e *exercises.Exercise) error {
	if flag := cmd.Flag("design"); flag.Changed {
		d, err := folder.Design(e, flag.Value.String())
		if err == nil {
			_, err = cmd.OutOrStdout().Write(d.Source)
		}
		return err
	}
	c, err := folder.CompareSolution(e)
	if err != nil {
		return err
	}
	out := cmd.OutOrStdout()
	if e.Commands != "" {
		fmt.Fprintf(out, "Run these commands in %s:\n\n%s\n\n", folder.Dir, tui.Commands(e))
	}
	if c.Identical() != "" {
		fmt.Fprintln(out, c.Identical())
		return nil
	}
	if c.Subject == workshop.OwnFile {
		c.Subject = folder.Shown(e)
	}
	fmt.Fprintf(out, "Differences between %s (-) and the solution (+):\n\n", c.Subject)
	return tui.PrintDiff(out, c.From, c.To)
}

func holdSolutions(cmd *cobra.Command, f *flags, args []string, hold bool) error {
	folder, err := f.open(cmd, args...)
	if err != nil {
		return err
	}
	es := folder.Catalog.Exercises
	if len(args) > 0 {
		if es, err = selected(folder, args); err != nil {
			return err
		}
	}
	if err := folder.HoldSolutions(es, hold); err != nil {
		return err
	}
	f.sayWhere(cmd, folder)
	format := "Released %s.\n"
	if hold {
		format = "Holding back %s. Passing an exercise releases its solution.\n"
	}
	fmt.Fprintf(cmd.OutOrStdout(), format, plural.Count(len(es), "solution"))
	return nil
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
