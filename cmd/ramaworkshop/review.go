package main

import (
	"errors"
	"fmt"
	"go/parser"
	"go/token"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/program"
	"github.com/ramaworkshop/ramaworkshop/tui"
)

const reviewHelp = `Find design bugs in the modules of a Go program. Its Main only has to append
some records and read the results.

The review records those calls, and replays them with crashes, lost messages,
restarts, other task counts, concurrent records and more data. It reports
retries that repeat or lose work, data on the wrong task, races, state that a
restart loses, costs that grow with the data, hot tasks, and code that behaves
differently on Rama. It also lists what it did not check.

If Main states what must hold, with Cluster.Invariant, the review also generates
inputs from Main's records, and reports a short one that breaks an invariant.

To accept a finding, put this comment on or above its line:

  //review:accept CODE reason

A review never connects to a real cluster, and never opens an OnDisk directory.
With --native, every replay repeats the side effects of the module's Go
functions, such as HTTP requests.

The exit status is 0 without errors, 1 with an error, and 3 if the program could
not be reviewed. Advice does not change it, and neither does a budget that ran
out.`

func newReview(f *flags) *cobra.Command {
	var o program.ReviewOptions
	asJSON, step, test := false, 0, 0
	cmd := &cobra.Command{
		Use: "review FILE.go|DIR", Short: "Find design bugs in a module", Args: cobra.ExactArgs(1),
		Long: reviewHelp,
		Example: "  ramaworkshop review main.go\n  ramaworkshop review main.go --step 1\n" +
			"  ramaworkshop review main.go --test 1 > finding_test.go\n  ramaworkshop review . --effort 5 --json",
		ValidArgsFunction: completeGo,
		RunE: func(cmd *cobra.Command, args []string) error {
			if o.Timeout <= 0 {
				return noTime(o.Timeout)
			} else if cmd.Flags().Changed("step") && step < 1 {
				return errors.New("--step must be the number of a finding, starting at 1")
			} else if cmd.Flags().Changed("test") && test < 1 {
				return errors.New("--test must be the number of a finding, starting at 1")
			} else if step > 0 && test > 0 || step+test > 0 && asJSON {
				return errors.New("use only one of --step, --test and --json")
			} else if o.Effort < 1 || o.Effort > review.MaxEffort {
				return fmt.Errorf("--effort is %d; it must be from 1 to %d", o.Effort, review.MaxEffort)
			}
			o.MaxErrors = step + test
			if !cmd.Flags().Changed("timeout") {
				o.Timeout = 0
			}
			path, files, err := f.openProgram(cmd, args[0], runPurpose(o.Native))
			if err != nil {
				return err
			}
			file := files.First
			o.Beside = files.Beside
			if o.Native {
				o.FrontEnd = files.FrontEnd
				printLine(cmd.ErrOrStderr(), "Note: every replay repeats the side effects of the module's Go functions.")
			}
			progress := newProgressLine(cmd.ErrOrStderr())
			var soFar review.Report
			o.Progress = func(check string, r *review.Report) {
				soFar = *r
				progress.show("Reviewing: " + check)
			}
			report, err := program.Review(cmd.Context(), file, o)
			switch progress.clear(); {
			case err != nil:
				if len(soFar.Findings) > 0 && step+test == 0 && !asJSON {
					soFar.Problems = []review.Gap{{Text: "The review stopped early. The remaining checks did not run."}}
					printReview(cmd.OutOrStdout(), args[0], file, o, &soFar)
				}
			case step > 0 && step <= len(report.Findings):
				got, want, err := program.ReplayFinding(cmd.Context(), file, o, report.Findings[step-1])
				if progress.clear(); err != nil {
					return err
				}
				return f.stepFinding(cmd.Context(), path, &tui.FindingRuns{
					Finding: report.Findings[step-1], Got: got, Want: want, Command: findingCommand(args[0], step) + effortFlag(o),
				})
			case test > 0 && test <= len(report.Findings):
				return printTest(cmd.OutOrStdout(), file, test, report.Findings[test-1])
			case step+test > 0 && len(report.Problems) == 0:
				err = fmt.Errorf("there is no finding %d: the review has %s", step+test,
					plural.Count(len(report.Findings), "finding"))
			case asJSON:
				report.MapPositions(func(place string) string {
					if place == "" {
						return ""
					}
					return at(file, place)
				})
				err = printJSON(cmd.OutOrStdout(), report)
			default:
				printReview(cmd.OutOrStdout(), args[0], file, o, report)
			}
			switch {
			case err != nil:
				return err
			case report.Errors() > 0:
				return exit(exitNotYet)
			case len(report.Problems) > 0:
				return exit(exitBroken)
			}
			return nil
		},
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print the report as JSON")
	cmd.Flags().IntVar(&step, "step", 0, "open finding `N` in the stepper, beside the correct run")
	cmd.Flags().BoolVar(&o.Native, "native", false, "use the Go compiler instead of the interpreter; replays repeat "+
		"side effects")
	cmd.Flags().DurationVar(&o.Timeout, "timeout", program.DefaultReviewTimeout, "stop the review after this duration; "+
		"--effort multiplies the default")
	cmd.Flags().IntVar(&o.Effort, "effort", 1, "multiply all budgets by `N` (at most 100), and try more inputs and "+
		"schedules")
	cmd.Flags().IntVar(&test, "test", 0, "print the input of finding `N` as a Go test")
	cmd.MarkFlagsMutuallyExclusive("step", "native")
	return cmd
}

func printReview(w io.Writer, arg, file string, o program.ReviewOptions, report *review.Report) {
	report.Write(w, func(place string) string { return at(file, place) },
		func(place string) string { return excerpt(file, place, "    ") })
	if len(report.Findings) == 0 {
		return
	}
	if report.Findings[0].Replay != nil {
		printLine(w, "To step through finding 1: ramaworkshop review %s --step 1%s", shellPath(arg), effortFlag(o))
	}
	if report.Findings[0].Test != "" {
		printLine(w, "To print it as a Go test: ramaworkshop review %s --test 1%s", shellPath(arg), effortFlag(o))
	}
	printLine(w, "To accept finding 1, add above its line: %s", report.Findings[0].AcceptComment())
}

// effortFlag returns the argument that a command needs to get the same findings.
func effortFlag(o program.ReviewOptions) string {
	if o.Effort <= 1 {
		return ""
	}
	return fmt.Sprint(" --effort ", o.Effort)
}

// printTest prints the test of finding n, as a file of the same package as the reviewed one.
func printTest(w io.Writer, file string, n int, f review.Finding) error {
	if f.Test == "" {
		return fmt.Errorf("finding %d (%s) has no generated input; ramatest.Review(t, Main) finds it in a Go test", n, f.Code)
	}
	reviewed, err := parser.ParseFile(token.NewFileSet(), file, nil, parser.PackageClauseOnly)
	if err != nil {
		return err
	}
	var standard, others string
	for _, path := range f.TestImports {
		if strings.Contains(path, ".") {
			others += fmt.Sprintf("\t%q\n", path)
		} else {
			standard += fmt.Sprintf("\t%q\n", path)
		}
	}
	_, err = fmt.Fprintf(w, "package %s\n\nimport (\n%s\n%s)\n\n%s", reviewed.Name, standard, others, f.Test)
	return err
}
