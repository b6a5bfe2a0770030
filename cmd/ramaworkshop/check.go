package main

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/program"
	"github.com/ramaworkshop/ramaworkshop/workshop"
	"github.com/ramaworkshop/ramaworkshop/workshop/grading"
)

// checkFlags of the command check.
type checkFlags struct {
	all, json, native, cost, noCost bool
	solutions, starts, wrong, costs bool
	history                         bool
	seeds                           int
	// place is a place in an answer as its author knows it; nil where that is the answer's own.
	place func(r exercises.ProofResult, at string) string
}

func newCheck(f *flags) *cobra.Command {
	c := &checkFlags{}
	cmd := &cobra.Command{
		Use: "check [ID...]", Short: "Grade your exercises",
		Long: "Grade exercises in the workshop folder. Specify each exercise by ID or by path.\nWithout arguments, the " +
			"command grades the exercise in the current directory.\nIf there is none, it grades the next exercise that you " +
			"have not passed.\n\nThe exit status is 0 if all graded exercises passed, 1 if any did not pass, 2\nfor a usage " +
			"or environment error, and 3 if an exercise could not be graded.\n\nFour flags grade the files of the " +
			"built-in course instead:\n\n  --solutions  grades the reference solutions\n  --starts     grades the start " +
			"files (the code that learners begin with)\n  --wrong      grades the sample wrong answers\n" +
			"  --costs      measures the correct answers, including the wasteful ones",
		Example:           "  ramaworkshop check\n  ramaworkshop check mend-the-counts\n  ramaworkshop check --all --json",
		ValidArgsFunction: f.completeExercises,
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := c.fit(args); err != nil {
				return err
			}
			g := program.NewGrader()
			defer g.Close()
			if c.ofCatalog() {
				return checkBuiltIn(cmd, g, c, args)
			}
			return checkFolder(cmd, f, g, c, args)
		},
	}
	cmd.Flags().BoolVar(&c.all, "all", false, "grade all exercises")
	cmd.Flags().BoolVar(&c.json, "json", false, "print the output as JSON")
	cmd.Flags().BoolVar(&c.history, "history", false, "print the whole history of a wrong value")
	cmd.Flags().BoolVar(&c.native, "native", false, "grade with the Go compiler instead of the interpreter")
	cmd.Flags().BoolVar(&c.cost, "cost", false, "print the cost report even if it has no notes")
	cmd.Flags().BoolVar(&c.noCost, "no-cost", false, "omit the cost report, including its notes")
	cmd.Flags().BoolVar(&c.solutions, "solutions", false, "verify that every reference solution passes")
	cmd.Flags().BoolVar(&c.starts, "starts", false, "verify that no start file passes")
	cmd.Flags().BoolVar(&c.wrong, "wrong", false, "verify that every wrong answer fails for the expected reason")
	cmd.Flags().BoolVar(&c.costs, "costs", false, "verify that only the wasteful sample answers get notes on their cost")
	cmd.Flags().IntVar(&c.seeds, "seeds", 1, "number of seeds (simulated runs) for each file")
	return cmd
}

// ofCatalog reports whether the exercises themselves are checked.
func (c *checkFlags) ofCatalog() bool { return c.solutions || c.starts || c.wrong || c.costs }

// fit refuses flags that would have no effect.
func (c *checkFlags) fit(args []string) error {
	switch {
	case c.all && len(args) > 0:
		return fmt.Errorf("--all cannot be combined with exercise arguments: remove either --all or %q", args)
	case c.cost && c.noCost:
		return errors.New("--cost cannot be combined with --no-cost: remove one of them")
	case c.cost && c.ofCatalog():
		return errors.New("--cost reports on your own files: remove it, or use --costs to measure the built-in answers")
	case c.all && c.ofCatalog():
		return errors.New("--all cannot be combined with --solutions, --starts or --wrong: omit --all, because those flags " +
			"already check all exercises")
	}
	return nil
}

func (c *checkFlags) options() exercises.Options {
	o := exercises.Options{Native: c.native}
	for i := range max(c.seeds, 1) {
		o.Seeds = append(o.Seeds, uint64(i)+1)
	}
	return o
}

// checkFolder grades a learner's files.
func checkFolder(cmd *cobra.Command, f *flags, g exercises.Grader, c *checkFlags, ids []string) error {
	ctx, w := cmd.Context(), cmd.OutOrStdout()
	folder, err := f.open(cmd, ids...)
	if err != nil {
		return err
	}
	es, err := chosen(folder, c.all, ids)
	if err != nil {
		return err
	}
	if !c.json {
		f.sayWhere(cmd, folder)
	}
	if len(es) == 0 && !c.json {
		fmt.Fprintln(w, "You have passed or skipped every exercise. Use --all to grade them again.")
		return nil
	}
	vs := []*exercises.Verdict{}
	worst := 0
	var unrecorded error
	for _, e := range es {
		o, progress := c.options(), newProgressLine(cmd.ErrOrStderr())
		o.Progress = progress.show
		r := grading.Grade(ctx, folder, g, e, o)
		progress.clear()
		v := r.Verdict
		if v == nil {
			return cmp.Or(r.Unread, r.Err)
		}
		vs = append(vs, v)
		worst = max(worst, exitOf(v.Status))
		if !c.json {
			shown := v
			if !c.history {
				shown = withoutHistories(v)
			}
			fmt.Fprint(w, verdictText(w, folder.Shown(e), folder.File(e), shown, f.plain))
		}
		if e.App() != "" {
			carryApp(cmd, folder) // the notice names what could not be merged
			printAppNotice(cmd, folder, e)
		}
		unrecorded = cmp.Or(unrecorded, r.Unsaved)
		if c.noCost {
			v.Cost = nil
		} else if v.Status == grade.Passed {
			o.Beside, o.Progress = r.Beside, nil
			if v.Cost, err = e.Cost(ctx, g, r.Text, o); err != nil {
				return err
			}
			if v.Comparison, err = e.Compare(ctx, g, v.Cost, o); err != nil {
				return err
			}
		}
		if v.Comparison != nil && !c.json && (c.cost || len(es) == 1) {
			fmt.Fprint(w, comparisonText(e, v.Comparison, f.plain))
		}
		if v.Cost != nil && !c.json && (c.cost || len(v.Cost.Notes) > 0) {
			fmt.Fprint(w, costText(folder.Shown(e), v.Cost))
		}
	}
	if c.json {
		for i, v := range vs {
			vs[i] = withPositions(v)
		}
		err = printJSON(w, checkReport{1, vs})
	}
	if err == nil && unrecorded != nil {
		err = fmt.Errorf("could not save the result: %w", unrecorded)
		if c.json { // which is printed
			fmt.Fprintln(cmd.ErrOrStderr(), "ramaworkshop:", err)
			err = exit(exitUsage)
		}
	}
	if err == nil && worst > 0 {
		err = exit(worst)
	}
	return err
}

// printAppNotice names the code that an exercise's to-do app lacks, on standard error like other notices.
func printAppNotice(cmd *cobra.Command, folder *workshop.Folder, e *exercises.Exercise) {
	if notice := folder.AppNotices()[e.ID]; notice != "" {
		fmt.Fprintln(cmd.ErrOrStderr(), workshop.PlainNotice(notice))
	}
}

// checkReport is what check prints as JSON.
type checkReport struct {
	Version   int                  `json:"version"`
	Exercises []*exercises.Verdict `json:"exercises"`
}

// withPositions returns a copy of v for JSON output. Scripts take "at" for the first line to look at, so a check in
// which no line is singled out gets the position of its first suspect.
func withPositions(v *exercises.Verdict) *exercises.Verdict {
	out := *v
	out.Checks = slices.Clone(v.Checks)
	for i, c := range v.Checks {
		if c.At == "" && c.Suspects != nil && len(*c.Suspects) > 0 {
			out.Checks[i].At = (*c.Suspects)[0].At
		}
	}
	return &out
}

// chosen are the exercises to check.
func chosen(folder *workshop.Folder, all bool, ids []string) ([]*exercises.Exercise, error) {
	if all {
		return folder.Catalog.Exercises, nil
	}
	var es []*exercises.Exercise
	for _, id := range ids {
		named, err := found(folder, id)
		if err != nil {
			return nil, err
		}
		for _, e := range named {
			if !slices.Contains(es, e) {
				es = append(es, e)
			}
		}
	}
	if len(ids) > 0 {
		return es, nil
	}
	if e := here(folder); e != nil {
		es = append(es, e)
	} else {
		p, err := folder.Progress()
		if err != nil {
			return nil, err
		}
		if next := folder.Next(p); next != nil {
			es = append(es, next)
		}
	}
	return es, nil
}

func exitOf(s grade.Status) int {
	switch s {
	case grade.Passed:
		return 0
	case grade.CouldNotJudge:
		return exitBroken
	}
	return exitNotYet
}
