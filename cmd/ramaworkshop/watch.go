package main

import (
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/program"
	"github.com/ramaworkshop/ramaworkshop/workshop"
	"github.com/ramaworkshop/ramaworkshop/workshop/grading"
)

func newWatch(f *flags) *cobra.Command {
	return &cobra.Command{
		Use: "watch [ID]", Short: "Grade exercises whenever you save them", Args: cobra.MaximumNArgs(1),
		Long: "Watch the workshop folder, and grade each exercise when you save it. Results are\nprinted as lines of text, " +
			"without the full-screen UI. If you give an exercise's\nID, only that exercise is watched. Press Ctrl+C to " +
			"stop.\n\nAn exercise that uses the local cluster is also graded when the cluster changes,\nuntil it passes.",
		Example:           "  ramaworkshop watch mend-the-counts",
		ValidArgsFunction: f.completeExercises,
		RunE: func(cmd *cobra.Command, args []string) error {
			folder, err := f.open(cmd, args...)
			if err != nil {
				return err
			}
			var only *exercises.Exercise
			if len(args) == 1 {
				if only, err = exercise(folder, args[0]); err != nil {
					return err
				}
			}
			g := program.NewGrader()
			defer g.Close()
			if err := g.Warm(); err != nil {
				return err
			}
			defer reportRunningNodes(cmd.ErrOrStderr(), folder.Dir)
			return watch(cmd.Context(), cmd.OutOrStdout(), f.plain, folder, g, only)
		},
	}
}

// watch prints a verdict for each save until ctx ends. If only is not nil, it ignores all other exercises.
func watch(
	ctx context.Context, w io.Writer, plainly bool, folder *workshop.Folder, g exercises.Grader,
	only *exercises.Exercise,
) error {
	s := grading.NewSession(ctx, grading.Config{Folder: folder, Grader: g, Only: only, FollowNext: true})
	defer s.Close()
	s.SetOpen(only)
	if _, err := s.Watch(); err != nil {
		return err
	}
	fmt.Fprintf(w, "Watching %s. Save a file to grade it. Press Ctrl+C to stop.\n", folder.Dir)
	line := newProgressLine(w)
	defer line.clear()
	for {
		select {
		case <-ctx.Done():
			return left(ctx)
		case <-s.Ready():
		}
		for _, ev := range s.Take() {
			if ev.Kind == grading.Searching {
				line.show(ev.Search)
			} else if ev.Kind == grading.Verdict {
				line.clear()
				printResult(w, folder, ev, plainly)
			} else if ev.Note != "" {
				fmt.Fprintln(w, ev.Note)
			}
		}
	}
}

func printResult(w io.Writer, folder *workshop.Folder, ev grading.Event, plainly bool) {
	e, r := ev.Exercise, ev.Result
	switch {
	case ev.Redundant():
		return
	case r.Unread != nil:
		fmt.Fprintf(w, "\n%v\n", r.Unread)
		return
	case r.Err != nil:
		r.Verdict = exercises.NewVerdict(e)
		r.Verdict.Status, r.Verdict.Reason = grade.CouldNotJudge, r.Err.Error()
	}
	fmt.Fprint(w, "\n", verdictText(w, folder.Shown(e), folder.File(e), withoutHistories(r.Verdict), plainly))
	if r.Unsaved != nil {
		fmt.Fprintf(w, "Could not save the result: %v\n", r.Unsaved)
	}
}
