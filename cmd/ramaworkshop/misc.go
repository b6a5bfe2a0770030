package main

import (
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/bench"
)

func newBench() *cobra.Command {
	asJSON := false
	all := slices.Concat(bench.Benchmarks, bench.LongBenchmarks)
	var names []string
	for _, b := range all {
		names = append(names, b.Name)
	}
	cmd := &cobra.Command{
		Use: "bench [NAME...]", Short: "Run the benchmarks",
		Long: "Run the benchmarks that you list, or all benchmarks. Each result is printed next\nto a baseline that is " +
			"measured in the same run.\n\nfalse-elections, transfer-memory, worker-memory, trim-disk, save-all, live,\n" +
			"live-cluster, cost-report, native, redeploy and tpcc-40 can take minutes, so\n" +
			"they run only if you list them.\n\nThe exit status is 1 if a benchmark misses its target.",
		Example:   "  ramaworkshop bench\n  ramaworkshop bench append-memory --json",
		ValidArgs: names,
		RunE: func(cmd *cobra.Command, args []string) error {
			for _, a := range args {
				if !slices.Contains(names, a) {
					return unknownID("benchmark", a, names)
				}
			}
			var out []bench.Figure
			failed := false
			chosen := bench.Benchmarks
			if len(args) > 0 {
				chosen = all
			}
			for _, b := range chosen {
				if len(args) > 0 && !slices.Contains(args, b.Name) {
					continue
				}
				fig, err := b.Measure(cmd.Context())
				if err != nil {
					return err
				}
				failed = failed || fig.Failed != ""
				if out = append(out, fig); !asJSON {
					fmt.Fprintln(cmd.OutOrStdout(), fig)
				}
			}
			if asJSON {
				if err := printJSON(cmd.OutOrStdout(), out); err != nil {
					return err
				}
			}
			if failed {
				return exit(exitNotYet)
			}
			return nil
		},
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print the output as JSON")
	return cmd
}
