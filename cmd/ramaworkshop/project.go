package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/engine/cost"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/review"
	"github.com/ramaworkshop/ramaworkshop/program"
	"github.com/ramaworkshop/ramaworkshop/tui"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

func newProject() *cobra.Command {
	return &cobra.Command{
		Use: "new DIR", Short: "Create a project for a module of your own", Args: cobra.ExactArgs(1),
		Long: "Create DIR with a small working module in main.go, and a go.mod that gives your\neditor completion and " +
			"type checking without a network. DIR must be new or empty.",
		Example: "  ramaworkshop new seats",
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := workshop.NewProject(args[0]); err != nil {
				return err
			}
			file := shellPath(filepath.Join(args[0], "main.go"))
			printLine(cmd.OutOrStdout(), "Created %s. To run and review it on every save:", file)
			printLine(cmd.OutOrStdout(), "  ramaworkshop %s", file)
			return nil
		},
	}
}

// projectFile returns the Go file that the root command's argument selects, or "" if it selects a workshop folder.
func projectFile(arg string) string {
	if st, err := os.Stat(arg); strings.HasSuffix(arg, ".go") && (err != nil || !st.IsDir()) {
		return arg
	}
	main := filepath.Join(arg, "main.go")
	if _, err := os.Stat(main); workshop.Around(main) == "" && (err == nil || workshop.RunsWithPackage(main)) {
		return main
	}
	return ""
}

// workbenchTimeout limits each run of Main after a save.
const workbenchTimeout = 10 * time.Second

// workbench opens the screen that runs and reviews a file on every save.
func (f *flags) workbench(ctx context.Context, file string, noMotion bool) error {
	if _, err := os.Stat(file); err != nil {
		return fmt.Errorf("%w\nTo start a project, run \"ramaworkshop new DIR\"", f.notThere(file, err))
	}
	p := tui.Project{File: file, Read: func() ([]exercises.File, error) { return filesOf(file) }}
	p.Run = func(ctx context.Context) (tui.Ran, error) {
		return f.ran(ctx, file, program.RunOptions{Journal: true, Ordered: true, Isolated: true, Timeout: workbenchTimeout})
	}
	p.Cost = func(ctx context.Context) *cost.Report {
		out, err := f.runFile(ctx, file, program.RunOptions{
			Cost: true, Isolated: true, Timeout: workbenchTimeout, Stdout: io.Discard, Stderr: io.Discard,
		}, false)
		if err != nil {
			return nil
		}
		return out.Cost
	}
	p.Review = func(ctx context.Context, progress func(check string, soFar *review.Report)) (*review.Report, error) {
		files, err := filesOf(file)
		if err != nil {
			return nil, err
		}
		return program.Review(ctx, file, program.ReviewOptions{Beside: files[1:], Progress: progress})
	}
	p.Replay = func(ctx context.Context, n int, finding review.Finding) (*tui.FindingRuns, error) {
		files, err := filesOf(file)
		if err != nil {
			return nil, err
		}
		got, want, err := program.ReplayFinding(ctx, file, program.ReviewOptions{Beside: files[1:]}, finding)
		return &tui.FindingRuns{Finding: finding, Got: got, Want: want, Command: findingCommand(file, n)}, err
	}
	return tui.Workbench(ctx, tui.WorkbenchOptions{
		Project: p, Console: f.consoles(), Lend: lender(ctx), Plain: f.plain, NoMotion: noMotion,
	})
}

func findingCommand(path string, n int) string {
	return fmt.Sprintf("ramaworkshop review %s --step %d", shellPath(path), n)
}

// stepFinding opens the run of a finding in the stepper, with the source file that the finding refers to.
func (f *flags) stepFinding(ctx context.Context, file string, beside []exercises.File, runs *tui.FindingRuns) error {
	files, err := filesOf(file)
	if err != nil {
		return err
	}
	shown := files[0]
	files = append(files[:1], beside...)
	for _, other := range beside {
		if strings.HasPrefix(runs.At, other.Name+":") {
			shown = other
		}
	}
	return tui.Step(ctx, tui.StepOptions{
		Title: file, Plain: f.plain, Console: f.consoles(), File: file, Finding: runs, Ran: files,
		Source: tui.Source{Name: shown.Name, Text: string(shown.Text)},
	})
}
