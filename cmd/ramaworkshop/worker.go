package main

import (
	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/cluster/deploy/bundle"
	"github.com/ramaworkshop/ramaworkshop/cluster/supervisor"
	"github.com/ramaworkshop/ramaworkshop/cluster/worker/process"
)

// workerCommand is the name of the hidden subcommand that a node runs to start a worker process. Package supervisor
// defines the protocol between the two processes.
const workerCommand = supervisor.WorkerArgument

func newWorker() *cobra.Command {
	return &cobra.Command{
		Use: workerCommand, Hidden: true, Args: cobra.NoArgs, Short: "Run a worker process (used internally by nodes)",
		RunE: func(cmd *cobra.Command, _ []string) error {
			return process.Main(cmd.Context(), bundle.LoadPacked, cmd.InOrStdin(), cmd.OutOrStdout(), cmd.ErrOrStderr())
		},
	}
}
