package main

import (
	"io"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/program"
)

func newExplain(f *flags) *cobra.Command {
	asClojure := false
	cmd := &cobra.Command{
		Use: "explain FILE.go|DIR", Short: "Show how the dataflow code in a Go file is compiled",
		Long: "Print the compiled form of the modules, RamaFns and RamaOps in a Go file, as a\ntree. The tree shows:\n\n  " +
			"- the slot (the numbered storage location) that holds each variable\n  - which steps run in sequence\n  - where " +
			"each event ends (an event is an uninterrupted run of code on one task)\n  - which variables are sent to the " +
			"next event\n\nWarnings point out code that Rama rejects or runs differently." +
			"\n\nWith --clojure, print the declarations, dataflow and paths in the syntax of\nRama's Clojure API " +
			"instead. That output is a reading aid: it was not run\non Rama.",
		Example: "  ramaworkshop explain main.go\n  ramaworkshop explain main.go --clojure",
		Args:    cobra.ExactArgs(1), ValidArgsFunction: completeGo,
		RunE: func(cmd *cobra.Command, args []string) error {
			file, _, err := f.openProgram(cmd, args[0], toInspect)
			if err != nil {
				return err
			}
			if asClojure {
				return printClojure(cmd, file)
			}
			out, err := f.runFile(cmd.Context(), file, program.RunOptions{
				Stdout: cmd.OutOrStdout(), Stderr: cmd.ErrOrStderr(), Explain: true,
			}, false)
			if err != nil {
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
	return cmd
}

func printClojure(cmd *cobra.Command, file string) error {
	files, err := filesOf(file, toInspect)
	if err != nil {
		return err
	}
	t, err := program.Clojure(cmd.Context(), files)
	if err != nil {
		return err
	}
	if len(t.Lines) == 0 {
		_ = tellOutcome(cmd.ErrOrStderr(), file, &program.Outcome{Mistakes: t.Mistakes, Note: t.Note}) // only an exit code
		return exit(exitNotYet)
	}
	_, err = io.WriteString(cmd.OutOrStdout(), t.String())
	return err
}
