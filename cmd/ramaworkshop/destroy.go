package main

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"
)

func newDestroy() *cobra.Command {
	r := &targetFlags{}
	cmd := &cobra.Command{
		Use: "destroy MODULE", Short: "Stop a module and delete its data", Args: cobra.ExactArgs(1),
		Long: `Stop a module and permanently delete its data, without asking for confirmation.
The command fails if another module uses one of this module's depots, PStates or
query topologies.`,
		ValidArgsFunction: completeModuleArgs(r), Example: "  ramaworkshop destroy Words",
		RunE: func(cmd *cobra.Command, args []string) error {
			c, err := r.open(cmd.Context())
			if err != nil {
				return err
			}
			defer c.Close()
			stopExplaining := explainIfSlow(cmd, func(ctx context.Context) string {
				return destroyDelayReason(ctx, c, args[0])
			})
			err = c.Destroy(cmd.Context(), args[0])
			if stopExplaining(); err != nil {
				return err
			}
			_, err = fmt.Fprintf(cmd.OutOrStdout(), "Destroyed module %s and deleted its data.\n", args[0])
			return err
		},
	}
	r.add(cmd)
	return cmd
}
