package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/charmbracelet/x/term"
	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/cliargs"
	"github.com/ramaworkshop/ramaworkshop/program"
	"github.com/ramaworkshop/ramaworkshop/tui"
)

func newStep(f *flags) *cobra.Command {
	run := program.RunOptions{Timeout: time.Minute, Journal: true, Ordered: true, RealData: true}
	predict, noMotion := false, false
	cmd := &cobra.Command{
		Use: "step FILE.go|DIR", Short: "Run a Go program and step through its events",
		Long: "Run a Go file or package in a simulation, and then step through the\nrecorded run.\n\nWith " +
			"--predict, the stepper asks you to predict each line of output before it\nshows that line. If your prediction " +
			"is wrong, it explains the actual output.\n\nIf the program does not exit, press Ctrl+C to stop it and step " +
			"through the run\nup to that point. If you save the file while stepping, the stepper notifies you,\nand you can " +
			"press x to run the new version.\n\n--faults and --seed select the same run as in \"ramaworkshop run\". With " +
			"--faults,\nthe stepper opens at the first fault.",
		Args: cobra.ExactArgs(1),
		Example: "  ramaworkshop step main.go\n  ramaworkshop step --predict main.go\n" +
			"  ramaworkshop step main.go --faults 'lose hop 2'",
		ValidArgsFunction: completeGo,
		RunE: func(cmd *cobra.Command, args []string) error {
			if run.Timeout <= 0 {
				return noTime(run.Timeout)
			}
			if _, err := sched.ParseFaults(run.Faults); err != nil && cmd.Flags().Changed("faults") {
				return err
			}
			if cmd.Flags().Changed("seed") {
				run.Seed, run.Histories = max(run.Seed, 1), 1
			}
			file, files, err := f.openProgram(cmd, args[0], toRun)
			if err != nil {
				return err
			}
			o := tui.StepOptions{
				Title: file, Plain: f.plain, Predict: predict, Console: f.consoles(), File: file, NoMotion: noMotion,
			}
			if !f.plain && isScreen(os.Stdout) { // the stepper covers standard error
				o.Note = strings.Join(files.Notes, " ")
			}
			return f.step(cmd, o, run)
		},
	}
	cmd.Flags().DurationVar(&run.Timeout, "timeout", run.Timeout, "stop the program after this duration")
	cmd.Flags().StringVar(&run.Faults, "faults", "", "faults to inject, such as 'stop task 3 after write 2'")
	cmd.Flags().Uint64Var(&run.Seed, "seed", 0, "use the schedule of this seed instead of running events one at a time")
	cmd.Flags().BoolVar(&predict, "predict", false, "prompt for a prediction before showing each line of output")
	cmd.Flags().BoolVar(&noMotion, "no-motion", false, "disable animations")
	return cmd
}

// step runs the file that o names and goes through what happened. What the run prints and complains
// of is held back while that is to be predicted.
func (f *flags) step(cmd *cobra.Command, o tui.StepOptions, again program.RunOptions) error {
	stdout, stderr, held := cmd.OutOrStdout(), cmd.ErrOrStderr(), &bytes.Buffer{}
	if o.Predict {
		stdout, stderr = io.Discard, held
	}
	stop := func() bool { return false }
	if isScreen(os.Stderr) { // nothing can be shown before the run has ended
		soon := time.AfterFunc(time.Second, func() {
			fmt.Fprintf(os.Stderr, "Running %s (timeout %v). "+
				"Press Ctrl+C to stop it and step through the run so far.\n", o.Title, again.Timeout)
		})
		stop = soon.Stop
	}
	read := func() ([]exercises.File, error) { return filesOf(o.File, toRun) }
	files, err := read()
	if err != nil {
		return err
	}
	o.Source = tui.Source{Name: files[0].Name, Text: string(files[0].Text)}
	first := again
	first.Stdout, first.Stderr = stdout, stderr
	out, err := f.runUntilEnough(cmd.Context(), o.Title, first)
	stop()
	if err != nil {
		return err
	}
	wrong := tellOutcome(stderr, o.Title, out)
	release := func() { _, _ = held.WriteTo(cmd.ErrOrStderr()) }
	if len(out.Journal) == 0 {
		release()
		if wrong == nil {
			fmt.Fprintln(cmd.ErrOrStderr(),
				"Nothing to step through: the program did not launch a module or print anything.")
		}
		return exit(exitNotYet)
	}
	o.Entries, o.Ran, o.Reread = out.Journal, files, read
	o.Again, o.Repeat = f.runAgain(o.Title, again), f.repeat(o.Title, files, again, out)
	o.Enough = program.ErrEnough
	err = tui.Step(cmd.Context(), o)
	release()
	if errors.Is(err, tui.ErrNoPrints) || errors.Is(err, tui.ErrPrintsLater) {
		fmt.Fprintf(cmd.ErrOrStderr(), "%s: %v.\n", o.Title, err)
		return exit(exitNotYet)
	}
	return err
}

// runUntilEnough runs a file until it ends, or until somebody who watches presses ctrl+c. What it did then is enough,
// unless that is nothing.
func (f *flags) runUntilEnough(ctx context.Context, file string, o program.RunOptions) (*program.Outcome, error) {
	keys, back, err := interrupts(ctx, isScreen(os.Stdin) && isScreen(os.Stderr))
	if err != nil {
		return nil, err
	}
	defer back()
	run, end := context.WithCancelCause(ctx)
	defer end(nil)
	go func() {
		select {
		case <-keys:
			end(program.ErrEnough)
		case <-run.Done():
		}
	}()
	out, err := f.runFile(run, file, o, false)
	if err == nil && context.Cause(run) == program.ErrEnough && len(out.Journal) == 0 {
		return nil, interrupted{syscall.SIGINT}
	}
	return out, err
}

func isScreen(f *os.File) bool { return term.IsTerminal(f.Fd()) }

// runMain runs a learner's file for the workshop, which shows what it printed and what happened.
func (f *flags) runMain(ctx context.Context, file string) (tui.Ran, error) {
	return f.ran(ctx, file, program.RunOptions{Journal: true, RealData: true})
}

// stepMain runs it event by event, in the order of causes.
func (f *flags) stepMain(ctx context.Context, file string) (tui.Ran, error) {
	return f.ran(ctx, file, program.RunOptions{Journal: true, Ordered: true})
}

func (f *flags) ran(ctx context.Context, file string, o program.RunOptions) (tui.Ran, error) {
	var printed bytes.Buffer
	o.Stdout, o.Stderr = &printed, &printed
	if o.Seed == 0 {
		o.Seed = rand.Uint64()
	}
	files, err := filesOf(file, toRun)
	if err != nil {
		return tui.Ran{}, err
	}
	out, err := f.runFile(ctx, file, o, false)
	if err != nil {
		return tui.Ran{}, err
	}
	var warnings []dataflow.Mistake
	if o.Isolated { // the workbench has no other place for warnings
		warnings = out.Warnings
		_ = tellOutcomeAs(&printed, files[0].Name, file,
			&program.Outcome{Warnings: out.Warnings, Hindered: out.Hindered})
	}
	if out.Note != "" {
		fmt.Fprintf(&printed, "\n(%s)\n", out.Note)
	}
	return tui.Ran{
		Output: printed.String(), Journal: out.Journal, Wrong: wrong(out), Again: f.runAgain(file, o),
		Repeat: f.repeat(file, files, o, out), Warnings: warnings, IDs: out.IDs,
	}, nil
}

// wrong is what went wrong in a run, in lines.
func wrong(out *program.Outcome) string {
	var b strings.Builder
	for _, m := range out.Mistakes {
		fmt.Fprintln(&b, m)
	}
	return b.String()
}

// repeat is how a run of a program with these files is made again, event by event, with things that go wrong.
func (f *flags) repeat(file string, ran []exercises.File, o program.RunOptions, out *program.Outcome) *tui.Repeat {
	r := &tui.Repeat{
		Chances: out.Chances, Faults: o.Faults, Wrong: wrong(out), Cut: out.Cut,
		Command: "ramaworkshop run " + shellPath(file) + seedFlag(o),
	}
	if o.Ordered && r.Chances == nil {
		r.Chances = []sched.Chance{}
	}
	r.Under = func(ctx context.Context, faults string) (tui.Ran, error) {
		now, err := filesOf(file, toRun)
		if err != nil {
			return tui.Ran{}, err
		}
		if !slices.EqualFunc(now, ran, exercises.File.Equal) {
			return tui.Ran{}, errors.New("the file has changed since this run; run it again before you inject faults")
		}
		o.Ordered, o.Faults, o.RealData = true, faults, false
		return f.ran(ctx, file, o)
	}
	return r
}

// shellPath is a file as one names it in a shell, from here.
func shellPath(file string) string {
	if here, err := os.Getwd(); err == nil {
		abs, err := filepath.Abs(file)
		if rel, rerr := filepath.Rel(here, abs); err == nil && rerr == nil && !strings.HasPrefix(rel, "..") {
			file = rel
		}
	}
	if strings.HasPrefix(file, "-") || strings.HasPrefix(file, "~") { // neither a flag nor a home directory
		file = cliargs.LocalName(file)
	}
	if strings.ContainsAny(file, " '\"$&;()*?!\\<>|#`[]{}\t") {
		return "'" + strings.ReplaceAll(file, "'", `'\''`) + "'"
	}
	return file
}

// runAgain runs a file as it ran, and skips records as soon as they fail.
func (f *flags) runAgain(
	file string, o program.RunOptions,
) func(ctx context.Context, skip []journal.Work) (tui.Ran, error) {
	return func(ctx context.Context, skip []journal.Work) (tui.Ran, error) {
		files, err := filesOf(file, toRun)
		if err != nil {
			return tui.Ran{}, err
		}
		again := o
		again.Skip, again.RealData = skip, o.RealData && len(skip) == 0
		r, err := f.ran(ctx, file, again)
		r.Again = f.runAgain(file, o)
		r.Text, r.Files = string(files[0].Text), files
		return r, err
	}
}
