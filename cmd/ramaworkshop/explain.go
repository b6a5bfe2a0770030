package main

import (
	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/program"
)

func newExplain(f *flags) *cobra.Command {
	return &cobra.Command{
		Use: "explain FILE.go", Short: "Show how the dataflow code in a Go file is compiled",
		Long: "Print the compiled form of the modules, RamaFns and RamaOps in a Go file, as a\ntree. The tree shows:\n\n  " +
			"- the slot (the numbered storage location) that holds each variable\n  - which steps run in sequence\n  - where " +
			"each event ends (an event is an uninterrupted run of code on one task)\n  - which variables are sent to the " +
			"next event",
		Example: "  ramaworkshop explain main.go", Args: cobra.ExactArgs(1), ValidArgsFunction: completeGo,
		RunE: func(cmd *cobra.Command, args []string) error {
			file, err := f.goFile(args[0])
			if err != nil {
				return err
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
}
