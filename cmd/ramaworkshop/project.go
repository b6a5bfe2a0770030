package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/cluster/deploy/bundle"
	"github.com/ramaworkshop/ramaworkshop/engine/cost"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/overview"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review"
	"github.com/ramaworkshop/ramaworkshop/program"
	"github.com/ramaworkshop/ramaworkshop/tui"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// opensWorkbench reports whether the root command's argument is a program, and not a workshop folder.
func opensWorkbench(arg string) bool {
	if st, err := os.Stat(arg); err != nil || !st.IsDir() {
		return strings.HasSuffix(arg, ".go")
	}
	if workshop.Around(arg) != "" {
		return workshop.InProject(arg)
	}
	return bundle.HasSource(arg) || workshop.HasStubs(arg)
}

// workbenchTimeout limits each run of Main after a save.
const workbenchTimeout = 10 * time.Second

// workbench opens the screen that runs and reviews a program on every save.
func (f *flags) workbench(cmd *cobra.Command, file string, noMotion bool) error {
	ctx := cmd.Context()
	if _, err := os.Stat(file); err != nil {
		return fmt.Errorf("%w\nTo start a project, run \"ramaworkshop new DIR\"", f.notThere(file, err))
	}
	refreshStubs(cmd, file)
	p := tui.Project{File: file, Read: func() ([]exercises.File, error) { return filesOf(file, toRun) }}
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
	p.Overview = func(ctx context.Context) ([]*overview.Module, error) { return f.overviews(ctx, file) }
	p.Review = func(ctx context.Context, progress func(check string, soFar *review.Report)) (*review.Report, error) {
		files, err := findFiles(file, toRun)
		if err != nil {
			return nil, err
		}
		report, err := program.Review(ctx, files.First, program.ReviewOptions{Beside: files.Beside, Progress: progress})
		if err != nil {
			return nil, err
		}
		for _, note := range slices.Backward(files.Notes) {
			report.NotChecked = slices.Insert(report.NotChecked, 0, review.Gap{Text: note})
		}
		return report, nil
	}
	p.Replay = func(ctx context.Context, n int, finding review.Finding) (*tui.FindingRuns, error) {
		files, err := findFiles(file, toRun)
		if err != nil {
			return nil, err
		}
		got, want, err := program.ReplayFinding(ctx, files.First, program.ReviewOptions{Beside: files.Beside}, finding)
		return &tui.FindingRuns{Finding: finding, Got: got, Want: want, Command: findingCommand(file, n)}, err
	}
	defer reportRunningNodes(cmd.OutOrStdout(), workshop.Around(file))
	return tui.Workbench(ctx, tui.WorkbenchOptions{
		Project: p, Console: f.consoles(), Lend: lender(ctx), Plain: f.plain, NoMotion: noMotion,
	})
}

func findingCommand(path string, n int) string {
	return fmt.Sprintf("ramaworkshop review %s --step %d", shellPath(path), n)
}

// stepFinding opens the run of a finding in the stepper.
func (f *flags) stepFinding(ctx context.Context, path string, runs *tui.FindingRuns) error {
	files, err := filesOf(path, toRun)
	if err != nil {
		return err
	}
	return tui.Step(ctx, tui.StepOptions{
		Title: path, Plain: f.plain, Console: f.consoles(), File: path, Finding: runs, Ran: files,
		Source: tui.Source{Name: files[0].Name, Text: string(files[0].Text)},
	})
}
