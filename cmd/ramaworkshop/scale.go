package main

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/cluster/deploy"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
)

func newScale() *cobra.Command {
	r := &targetFlags{}
	var module string
	var l deploy.Launched
	asJSON := false
	cmd := &cobra.Command{
		Use: "scale", Short: "Change a module's number of threads and workers", Args: cobra.NoArgs,
		Long: "Change a module's number of threads and workers, or its replication factor. The\nmodule's data is copied to " +
			"the new workers while the old workers keep running.\n\nSettings that you omit stay the same. If you omit all of " +
			"them, the command only\nredistributes the workers, for example onto nodes that you have added. The\nnumber " +
			"of tasks cannot be changed.",
		Example: "  ramaworkshop scale --module Words --threads 4 --workers 3",
		RunE: func(cmd *cobra.Command, _ []string) error {
			if module == "" {
				return errors.New(`--module is required; run "ramaworkshop modules" to list the modules`)
			}
			for _, n := range []string{"threads", "workers", "replication-factor"} {
				// Reject values below 1. The value is compared as a string, which works because only "0" and negative
				// numbers sort before "1".
				if f := cmd.Flags().Lookup(n); f.Changed && f.Value.String() < "1" {
					return fmt.Errorf("--%s must be at least 1; omit it to keep the current value", n)
				}
			}
			opened, err := r.open(cmd.Context())
			if err != nil {
				return err
			}
			defer opened.Close()
			c := &deploy.Cluster{Opened: opened, Stdout: cmd.ErrOrStderr(), Seen: r.downWorkerReporter(cmd)}
			m, err := c.Scale(cmd.Context(), module, l)
			if err != nil {
				return err
			}
			if asJSON {
				return printJSON(cmd.OutOrStdout(), status.RowOf(m))
			}
			return printDeployed(cmd.OutOrStdout(), status.RowOf(m))
		},
	}
	r.add(cmd)
	f := cmd.Flags()
	f.StringVar(&module, "module", "", "name of the module (required)")
	f.IntVar(&l.Threads, "threads", 0, "total number of task threads (default: unchanged)")
	f.IntVar(&l.Workers, "workers", 0, "number of worker processes (default: unchanged)")
	f.IntVar(&l.Replication, "replication-factor", 0, "number of replicas of each worker (default: unchanged)")
	f.BoolVar(&asJSON, "json", false, "print the output as JSON")
	_ = cmd.RegisterFlagCompletionFunc("module", completeModuleArgs(r)) // cannot fail, because the flag exists
	return cmd
}
