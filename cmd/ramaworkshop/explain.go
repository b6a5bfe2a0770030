package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/internal/analysis/overview"
	"github.com/ramaworkshop/ramaworkshop/program"
	"github.com/ramaworkshop/ramaworkshop/tui"
)

func newExplain(f *flags) *cobra.Command {
	var asClojure, onlyOverview bool
	var projectDir string
	cmd := &cobra.Command{
		Use: "explain FILE.go|DIR", Short: "Show an overview of a module, and how its dataflow is compiled",
		Long: `Print an overview of each module of a program: a diagram of its depots,
topologies, PStates and queries, and a table of the record types and queries
that read and write each PState, with their hops.

Then print the compiled form of the modules, RamaFns and RamaOps, as a tree.
The tree shows:

  - the slot (the numbered storage location) that holds each variable
  - which steps run in sequence
  - where each event ends (an event is an uninterrupted run of code on one task)
  - which variables are sent to the next event

With --clojure, print the declarations, dataflow and paths in the syntax of
Rama's Clojure API instead. That output is a reading aid: it was not run
on Rama.

With --clojure-project, export a Rama project: the modules, and a test that
repeats the calls of Main and expects the results that they had here. Main runs
in a simulation. The command lists what is left to write, and overwrites
no file.`,
		Example: "  ramaworkshop explain main.go\n  ramaworkshop explain main.go --overview\n" +
			"  ramaworkshop explain main.go --clojure\n  ramaworkshop explain seats --clojure-project seats-rama",
		Args: cobra.ExactArgs(1), ValidArgsFunction: completeGo,
		RunE: func(cmd *cobra.Command, args []string) error {
			if cmd.Flags().Changed("clojure-project") {
				return f.exportClojure(cmd, args[0], projectDir)
			}
			file, _, err := f.openProgram(cmd, args[0], toInspect)
			if err != nil {
				return err
			}
			if asClojure {
				return printClojure(cmd, file)
			}
			var trees bytes.Buffer
			out, err := f.runFile(cmd.Context(), file, program.RunOptions{
				Stdout: &trees, Stderr: cmd.ErrOrStderr(), Explain: true, RealData: true,
			}, false)
			if err != nil {
				return err
			}
			if onlyOverview {
				trees.Reset()
				if len(out.Overviews)+len(out.Mistakes) == 0 {
					out.Note = "No overview: " + noModule + "."
				}
			}
			if err := printExplanation(cmd.OutOrStdout(), out.Overviews, trees.String(), f.plain); err != nil {
				return err
			}
			if err := tellOutcome(cmd.ErrOrStderr(), file, out); err != nil {
				return err
			}
			if out.Note != "" {
				return exit(exitNotYet)
			}
			return nil
		},
	}
	cmd.Flags().BoolVar(&asClojure, "clojure", false, "print the code in the syntax of Rama's Clojure API")
	cmd.Flags().BoolVar(&onlyOverview, "overview", false, "print only the overview of each module")
	cmd.Flags().StringVar(&projectDir, "clojure-project", "", "export a Rama project with tests to this directory")
	cmd.MarkFlagsMutuallyExclusive("clojure", "overview")
	cmd.MarkFlagsMutuallyExclusive("clojure-project", "overview")
	return cmd
}

const noModule = "the program defines no module at package level"

// printExplanation prints the overviews and then the trees, separated by empty lines.
func printExplanation(w io.Writer, modules []*overview.Module, trees string, plainly bool) error {
	for i, m := range modules {
		if err := tui.PrintOverview(w, m, plainly); err != nil {
			return err
		}
		if i < len(modules)-1 || trees != "" {
			fmt.Fprintln(w)
		}
	}
	_, err := io.WriteString(w, trees)
	return err
}

// overviews returns the overviews of a file's modules for the workbench.
func (f *flags) overviews(ctx context.Context, file string) ([]*overview.Module, error) {
	out, err := f.runFile(ctx, file, program.RunOptions{
		Stdout: io.Discard, Stderr: io.Discard, Explain: true, Timeout: workbenchTimeout,
	}, false)
	switch {
	case err != nil:
		return nil, err
	case len(out.Mistakes) > 0:
		return nil, errors.New(out.Mistakes[0].String())
	case len(out.Overviews) == 0:
		return nil, errors.New(noModule)
	}
	return out.Overviews, nil
}

func printClojure(cmd *cobra.Command, file string) error {
	files, err := filesOf(file, toInspect)
	if err != nil {
		return err
	}
	t, err := program.ClojureWithRealData(cmd.Context(), files)
	if err != nil {
		return err
	}
	if len(t.Lines) == 0 {
		return reportUntranslated(cmd, file, t)
	}
	_, err = io.WriteString(cmd.OutOrStdout(), t.String())
	return err
}

// reportUntranslated prints why a program has no translation.
func reportUntranslated(cmd *cobra.Command, file string, t *program.Translation) error {
	_ = tellOutcome(cmd.ErrOrStderr(), file, &program.Outcome{Mistakes: t.Mistakes, Note: t.Note}) // only an exit code
	return exit(exitNotYet)
}
