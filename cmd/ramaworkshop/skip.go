package main

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

func newSkip(f *flags) *cobra.Command {
	to := ""
	cmd := &cobra.Command{
		Use: "skip ID...", Short: "Skip exercises or chapters for now",
		Long: `Skip exercises and continue with the next one. A skipped exercise does not count
as passed, and you can return to it at any time.

ID is the ID or path of an exercise, or the number, ID or directory of a
chapter. You can omit it in an exercise's directory.

--to moves you to the start of a chapter. It skips the exercises of all earlier
chapters, and reopens any skipped exercises from that chapter on.`,
		Example: "  ramaworkshop skip mend-the-counts\n  ramaworkshop skip 02-depots fib\n" +
			"  ramaworkshop skip --to 6",
		ValidArgsFunction: f.completeExercises,
		Args: func(cmd *cobra.Command, args []string) error {
			if cmd.Flags().Changed("to") || workshop.Around(".") != "" {
				return nil
			}
			return cobra.MinimumNArgs(1)(cmd, args)
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			hasTarget := cmd.Flags().Changed("to")
			if hasTarget && len(args) > 0 {
				return fmt.Errorf("--to cannot be combined with exercise arguments: remove either --to or %q", args)
			}
			folder, err := f.open(cmd, args...)
			if err != nil {
				return err
			}
			if hasTarget {
				f.sayWhere(cmd, folder)
				return skipTo(cmd.OutOrStdout(), folder, to)
			}
			es, err := selected(folder, args)
			if err != nil {
				return err
			}
			if e := here(folder); e != nil && len(args) == 0 {
				es = append(es, e)
			} else if len(args) == 0 {
				return errors.New(`"ramaworkshop skip" requires an exercise ID unless you run the command in an ` +
					"exercise's directory\nExample: ramaworkshop skip mend-the-counts")
			}
			f.sayWhere(cmd, folder)
			return skip(cmd.OutOrStdout(), folder, es)
		},
	}
	cmd.Flags().StringVar(&to, "to", "", "move to the start of `CHAPTER`")
	return cmd
}

// selected returns the exercises that the arguments select, in course order. An argument names an exercise or a whole
// chapter.
func selected(folder *workshop.Folder, args []string) ([]*exercises.Exercise, error) {
	var named []*exercises.Exercise
	var chapters []string
	for _, arg := range args {
		if c := lessons.FindChapter(folder.Chapters, arg); c != nil && folder.Catalog.Find(arg) == nil {
			chapters = append(chapters, c.ID)
			continue
		}
		es, err := found(folder, arg)
		if err != nil {
			return nil, err
		}
		named = append(named, es...)
	}
	route := folder.Route()
	return slices.DeleteFunc(slices.Clone(folder.Catalog.Exercises), func(e *exercises.Exercise) bool {
		return !slices.Contains(named, e) && !slices.Contains(chapters, route.ChapterOf(e.Chapter, e.ID))
	}), nil
}

func skip(w io.Writer, folder *workshop.Folder, es []*exercises.Exercise) error {
	if err := folder.Skip(es...); err != nil {
		return err
	}
	p, err := folder.Progress()
	if err != nil {
		return err
	}
	skipped := slices.DeleteFunc(slices.Clone(es), func(e *exercises.Exercise) bool { return !p.Record(e.ID).Skipped })
	switch {
	case len(skipped) == 0 && len(es) == 1:
		fmt.Fprintf(w, "You have already passed %s.\n", es[0].ID)
		return nil
	case len(skipped) == 0:
		fmt.Fprintln(w, "There is nothing to skip: you have already passed these exercises.")
		return nil
	case len(skipped) == 1:
		fmt.Fprintf(w, "Skipped %s. You can return to it at any time.\n", skipped[0].ID)
	default:
		fmt.Fprintf(w, "Skipped %d exercises. You can return to them at any time.\n", len(skipped))
	}
	for _, later := range folder.Catalog.Exercises {
		if slices.Contains(skipped, folder.Given(later)) && !slices.Contains(skipped, later) {
			start := "will be the reference solution of the skipped exercise"
			if !bytes.Equal(folder.Start(later), later.Start) {
				start = "is based on your earlier answers"
			}
			fmt.Fprintf(w, "Exercise %s builds on the one that you skipped. Its starting code %s.\n", later.ID, start)
		}
	}
	if next := folder.NextAfter(p, skipped[len(skipped)-1]); next != nil {
		fmt.Fprintf(w, "Next: %s, in %s\n", next.ID, folder.Shown(next))
	}
	return nil
}

func skipTo(w io.Writer, folder *workshop.Folder, name string) error {
	chapter := lessons.FindChapter(folder.Chapters, name)
	if chapter == nil {
		return fmt.Errorf(`unknown chapter %q; use a number from 1 to %d, as shown by "ramaworkshop list"`, name,
			len(folder.Chapters))
	}
	if route := folder.Route(); !route.HasChapter(chapter.ID) {
		return fmt.Errorf(`the chapter %s is not on the route %s; first run "ramaworkshop route %s"`, chapter.ID, route.ID,
			lessons.FullRoute)
	}
	lesson, err := folder.SkipTo(chapter)
	if err != nil {
		return err
	}
	p, err := folder.Progress()
	if err != nil {
		return err
	}
	skipped := 0
	for _, e := range folder.Catalog.Exercises {
		if p.Record(e.ID).Skipped {
			skipped++
		}
	}
	fmt.Fprintf(w, "Moved to chapter %d, %s, with %s skipped.\n", slices.Index(folder.Chapters, chapter)+1, chapter.Title,
		plural.Count(skipped, "earlier exercise"))
	if lesson != nil {
		fmt.Fprintf(w, "Read next: ramaworkshop lesson %s\n", lesson.ID)
	}
	if next := folder.Next(p); next != nil {
		fmt.Fprintf(w, "Next: %s, in %s\n", next.ID, folder.Shown(next))
	}
	return nil
}
