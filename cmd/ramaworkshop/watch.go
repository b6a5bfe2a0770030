package main

import (
	"context"
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/program"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

func newWatch(f *flags) *cobra.Command {
	return &cobra.Command{
		Use: "watch [ID]", Short: "Grade exercises whenever you save them", Args: cobra.MaximumNArgs(1),
		Long: "Watch the workshop folder, and grade each exercise when you save it. Results are\nprinted as lines of text, " +
			"without the full-screen UI. If you give an exercise's\nID, only that exercise is watched. Press Ctrl+C to " +
			"stop.\n\nAn exercise that uses the local cluster is also graded when the cluster changes.",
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
			return watch(cmd.Context(), cmd.OutOrStdout(), f.plain, folder, g, only)
		},
	}
}

// watch grades what is saved; a newer save cancels the grading of an older one.
func watch(
	ctx context.Context, w io.Writer, plainly bool, folder *workshop.Folder, g exercises.Grader,
	only *exercises.Exercise,
) error {
	saves, err := folder.Watch(ctx)
	if err != nil {
		return err
	}
	fmt.Fprintf(w, "Watching %s. Save a file to grade it. Press Ctrl+C to stop.\n", folder.Dir)
	type graded struct {
		saved   *workshop.Saved
		verdict *exercises.Verdict
		err     error
	}
	results, reports, line := make(chan graded), make(chan string), newProgressLine(w)
	defer line.clear()
	cancel := context.CancelFunc(func() {})
	defer func() { cancel() }()
	latest, running := (*workshop.Saved)(nil), 0
	try := func(s *workshop.Saved) {
		cancel()
		latest = s
		run, stop := context.WithCancel(ctx)
		cancel = stop
		running++
		go func() {
			defer stop()
			o := exercises.Options{Beside: s.Beside, Folder: folder.Dir, Progress: func(text string) {
				select {
				case reports <- text:
				default: // the loop is busy, and another report follows
				}
			}}
			o.Chapters = folder.Chapters
			v, err := g.Grade(run, s.Exercise, s.Text, o)
			results <- graded{s, v, err}
		}()
	}
	felt, end := context.WithCancel(ctx)
	changes := workshop.ClusterChanges(felt, folder.Dir)
	defer func(all <-chan struct{}) {
		end()
		for range all { // it is closed when nobody looks any more
		}
	}(changes)
	var told []grade.Check // with the last verdict
	for {
		select {
		case _, ok := <-changes:
			s := onCluster(folder, only)
			if !ok {
				changes = nil
			} else if s != nil {
				try(s)
			}
		case s, ok := <-saves:
			if !ok {
				for ; running > 0; running-- {
					<-results
				}
				return left(ctx)
			}
			if only != nil && s.Exercise != only || only == nil && s.Start && s.Exercise.Continues != "" {
				continue
			}
			if s.Err != nil {
				cancel()
				latest = &s
				line.clear()
				fmt.Fprintf(w, "\n%v\n", s.Err)
				continue
			}
			told = nil
			try(&s)
		case text := <-reports:
			line.show(text)
		case r := <-results:
			line.clear()
			running--
			switch {
			case r.saved != latest: // there is a newer one
			case r.err != nil && ctx.Err() == nil:
				return r.err
			case r.err == nil && told != nil && slices.Equal(told, r.verdict.Checks):
				// The cluster has changed, and the verdict has not.
			case r.err == nil:
				told = r.verdict.Checks
				fmt.Fprintln(w)
				e := r.saved.Exercise
				fmt.Fprint(w, verdictText(w, folder.Shown(e), folder.File(e), withoutHistories(r.verdict), plainly))
				if err := folder.SaveResult(r.saved.Exercise, r.saved.Text, r.verdict.Result, r.saved.Beside...); err != nil {
					fmt.Fprintf(w, "Could not save the result: %v\n", err)
				}
			}
		}
	}
}

// onCluster is the exercise to grade when the cluster has changed, as it is saved: the one that is watched, or else the
// next one, if it is done there. nil is none.
func onCluster(folder *workshop.Folder, only *exercises.Exercise) *workshop.Saved {
	if only == nil {
		p, err := folder.Progress()
		if err != nil {
			return nil
		}
		only = folder.Next(p)
	}
	if only == nil || only.Commands == "" {
		return nil
	}
	s := &workshop.Saved{Exercise: only}
	if s.Text, s.Err = folder.Read(only); s.Err == nil {
		s.Beside, s.Err = folder.Beside(only)
	}
	if s.Err != nil { // it is told when it is saved
		return nil
	}
	return s
}
