package main

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/cmd/ramaworkshop/internal/coursecheck"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/near"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/program"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

func newAuthor() *cobra.Command {
	cmd := &cobra.Command{
		Use: "author", Short: "Create and validate your own exercises", Args: cobra.NoArgs,
		Long: "Create and validate the exercises of your own course. A course is a directory of\nchapters. Learners " +
			`install a course with "ramaworkshop course".`,
		Example: "  ramaworkshop author new my-course/01-basics/01-count-words\n  ramaworkshop author check my-course",
	}
	cmd.AddCommand(newAuthorNew(), newAuthorCheck())
	return cmd
}

func newAuthorNew() *cobra.Command {
	return &cobra.Command{
		Use: "new COURSE/CHAPTER/EXERCISE", Short: "Create an exercise from a template", Args: cobra.ExactArgs(1),
		Long: "Generate a working exercise for you to edit. It consists of a task description,\na start file (the code " +
			"that the learner begins with), a solution, a grader and a\nlesson. The course and chapter directories are " +
			"created if they do not exist.",
		Example: "  ramaworkshop author new my-course/01-basics/01-count-words",
		RunE: func(cmd *cobra.Command, args []string) error {
			files, err := exercises.New(args[0])
			if err != nil {
				return err
			}
			course := filepath.Dir(filepath.Dir(filepath.Clean(args[0])))
			_, err = fmt.Fprintf(cmd.OutOrStdout(), "  %s\nEdit these files, then run: ramaworkshop author check %s\n",
				strings.Join(files, "\n  "), course)
			return err
		},
	}
}

// authorCheckFailed ends the output of a failed check, whose problems may have scrolled off the screen.
const authorCheckFailed = "The check failed: fix the problems that are marked with ✗ above."

func newAuthorCheck() *cobra.Command {
	seeds, mutants, asJSON := 200, false, false
	cmd := &cobra.Command{
		Use: "check COURSE [EXERCISE...]", Short: "Validate the exercises of a course",
		Long: "Validate the exercises that you list, or all exercises of the course:\n\n  - Each start file (the code that " +
			"the learner begins with) must fail, and the\n    grader must explain why it fails.\n  - The solution and any " +
			"other correct answers must pass with every seed (each\n    seed selects a different simulated run). The same " +
			"answers must also pass\n    when they are compiled with Go instead of interpreted.\n  - Each sample wrong " +
			"answer must fail for the expected reason.\n\nThe course's text is checked for misspelled words, broken links, " +
			"unknown IDs of\nlessons and exercises, unclosed comments and code blocks, misnamed .samples\n" +
			"files, and lines that are too wide for the screen. Unless you list exercises,\nthe lessons' samples are " +
			"run, and their questions and answer keys are checked.\n\n" +
			"With --mutate, the command tests the graders instead. It makes small changes to\neach solution, such as " +
			"dropping a partitioner, and lists the changed solutions\n(mutants) that still pass. The exit status is 1 if " +
			"such a mutant is not listed\nin the exercise's equivalent.txt. You can name chapters as well as exercises,\n" +
			`and COURSE can be "built-in".`,
		Args: cobra.MinimumNArgs(1),
		Example: "  ramaworkshop author check my-course\n  ramaworkshop author check --mutate my-course count-words\n" +
			"  ramaworkshop author check --mutate built-in streams",
		RunE: func(cmd *cobra.Command, args []string) error {
			switch {
			case mutants && cmd.Flags().Changed("seeds"):
				return errors.New("--seeds cannot be combined with --mutate: mutants are graded as a learner's save is, " +
					"with one seed")
			case mutants:
				return checkMutants(cmd, args[0], args[1:], asJSON)
			case asJSON:
				return errors.New("--json requires --mutate")
			}
			course, err := workshop.ReadDraft(args[0])
			if err != nil {
				return notCourseError(args[0], err)
			}
			for _, id := range args[1:] {
				if course.Catalog.Find(id) == nil {
					return unknownExerciseError(course.Catalog, id)
				}
			}
			w := cmd.OutOrStdout()
			d := &coursecheck.Checker{Course: course, Report: func(problem string) { fmt.Fprintln(w, "✗", problem) }}
			if err := d.CheckTexts(); err != nil {
				return err
			}
			if n := d.CheckSamples(cmd.Context(), args[1:]); n > 0 {
				fmt.Fprintln(w, "✓", plural.Count(n, "sample"), "ran as specified.")
			}
			gradable := d.Gradable(args[1:])
			if len(course.Catalog.Exercises) == 0 {
				return concludeWithoutExercises(w, d)
			}
			if len(gradable) == 0 {
				fmt.Fprintln(w, "The check failed: no exercise could be graded.")
				return exit(exitNotYet)
			}
			g := program.NewGrader()
			defer g.Close()
			type round struct {
				heading string
				*checkFlags
			}
			rounds := []round{
				{"Start files and wrong answers:", &checkFlags{starts: true, wrong: true}},
				{fmt.Sprintf("Solutions, with %s:", plural.Count(seeds, "seed")), &checkFlags{solutions: true, seeds: seeds}},
				{"Solutions, compiled:", &checkFlags{solutions: true, native: true, seeds: min(seeds, 20)}},
			}
			if slices.ContainsFunc(gradable, func(id string) bool { return course.Catalog.Find(id).Workload != nil }) {
				rounds = slices.Insert(rounds, 1, round{"Cost reports:", &checkFlags{costs: true}})
			}
			failed := d.Failed
			for _, r := range rounds {
				if _, err := exec.LookPath("go"); r.native && err != nil {
					fmt.Fprintln(w, "Skipped compiling the solutions: the go command was not found.")
					break
				}
				fmt.Fprintln(w, r.heading)
				if r.native {
					fmt.Fprintln(w, "Compiling with Go. The first run can download modules and take several minutes.")
				}
				r.place = d.Position
				err := checkCatalog(cmd.Context(), w, g, r.checkFlags, course.Catalog, gradable)
				if failed = failed || err == exit(exitNotYet); err != nil && err != exit(exitNotYet) {
					return err
				}
			}
			if failed {
				fmt.Fprintln(w, authorCheckFailed)
				return exit(exitNotYet)
			}
			fmt.Fprintln(w, "All files gave the expected result.")
			return nil
		},
	}
	cmd.Flags().IntVar(&seeds, "seeds", seeds, "number of seeds (simulated runs) for each solution")
	cmd.Flags().BoolVar(&mutants, "mutate", false, "test the graders with mutants of the solutions")
	cmd.Flags().BoolVar(&asJSON, "json", false, "with --mutate, print the output as JSON")
	return cmd
}

// concludeWithoutExercises prints the result of checking a course that has only lessons.
func concludeWithoutExercises(w io.Writer, d *coursecheck.Checker) error {
	switch {
	case d.Failed:
	case d.HasQuestions():
		fmt.Fprintln(w, "The lessons and their questions are valid. The course has no exercises.")
		return nil
	default:
		d.Report(`the course has no exercise and no question; create an exercise with "ramaworkshop author new", or ` +
			"write <!-- question: ID -->, its text, and a list whose items start with [ ] or [x]")
	}
	fmt.Fprintln(w, authorCheckFailed)
	return exit(exitNotYet)
}

// unknownExerciseError returns the error for an exercise ID that is not in the course.
func unknownExerciseError(c *exercises.Catalog, id string) error {
	if suggestion := near.Name(id, c.IDs()); suggestion != "" {
		return fmt.Errorf("the course has no exercise %q; did you mean %q?", id, suggestion)
	}
	return fmt.Errorf("the course has no exercise %q; its exercises are: %s", id, strings.Join(c.IDs(), ", "))
}

// notCourseError returns the error for a path that is not a course. If the path is an exercise or a chapter, the error
// names the enclosing course.
func notCourseError(source string, err error) error {
	abs, aerr := filepath.Abs(source)
	if aerr != nil {
		return err
	}
	if workshop.Around(abs) == abs {
		return fmt.Errorf("%s is a workshop folder, not a course; specify the course's own directory or archive", source)
	}
	id := lessons.Name(filepath.Base(abs))
	for range 2 {
		abs = filepath.Dir(abs)
		course, cerr := workshop.ReadDraft(abs)
		if cerr != nil {
			continue
		}
		if course.Catalog.Find(id) != nil {
			return fmt.Errorf("%s is an exercise, not a course; "+
				"specify the course first: ramaworkshop author check %s %s", source,
				shellPath(abs), id)
		}
		if _, serr := os.Stat(source); serr != nil {
			return fmt.Errorf("%w\nSpecify the course first: ramaworkshop author check %s EXERCISE",
				unknownExerciseError(course.Catalog, id), shellPath(abs))
		}
		return fmt.Errorf("%s is inside the course directory %s; to check the whole course, run: ramaworkshop author check "+
			"%s", source, abs, shellPath(abs))
	}
	if _, serr := os.Stat(source); serr == nil || !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	var folders []string
	es, _ := os.ReadDir(filepath.Dir(source))
	for _, e := range es {
		if e.IsDir() || filepath.Ext(e.Name()) == ".zip" {
			folders = append(folders, filepath.Join(filepath.Dir(source), e.Name()))
		}
	}
	if suggestion := near.Name(filepath.Clean(source), folders); suggestion != "" {
		return fmt.Errorf("%s not found; did you mean %s?", source, suggestion)
	}
	return fmt.Errorf("%s not found: expected a course directory or a zip archive of one. "+
		"To create a course, run \"ramaworkshop author new my-course/01-basics/01-count-words\"", source)
}
