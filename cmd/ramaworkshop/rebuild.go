package main

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/cluster/deploy"
)

func newRebuild() *cobra.Command {
	r := &targetFlags{}
	yes := false
	cmd := &cobra.Command{
		Use: "rebuild MODULE", Short: "Recover a module that has lost most of its replicas", Args: cobra.ExactArgs(1),
		Long: "Recover a module after a majority of a worker's replicas has been lost\npermanently. One surviving " +
			"replica becomes the source of a new set of replicas.\n\nAcknowledged records that this replica had not received " +
			"are lost. If you can\nrestart the missing nodes with their data, restart them instead. The command\nshows what " +
			"it will do and asks for confirmation.",
		ValidArgsFunction: completeModuleArgs(r), Example: "  ramaworkshop rebuild Words",
		RunE: func(cmd *cobra.Command, args []string) error {
			ctx, w := cmd.Context(), cmd.OutOrStdout()
			opened, err := r.open(ctx)
			if err != nil {
				return err
			}
			defer opened.Close()
			c := &deploy.Cluster{Opened: opened, Stdout: cmd.ErrOrStderr()}
			m, err := c.AwaitLosses(ctx, args[0])
			if err != nil {
				return err
			}
			planned := false
			for n := 0; m.Now() != nil && n < len(m.Now().Workers); n++ {
				if survivor, _ := m.Now().Survivor(n); survivor != nil {
					fmt.Fprintf(w, "Worker %d will continue from its replica on node %s.\n", n, survivor.Node)
					planned = true
				}
			}
			// Ask for confirmation only if a rebuild is possible. If it is not, c.Rebuild below fails and gives the
			// reason.
			if planned {
				fmt.Fprintln(w, "Acknowledged records that only the other replicas have will be lost, and their directories will "+
					"be deleted.\nIf the other nodes are unreachable but still running, stop them before you continue.")
				if !yes && !confirm(cmd, `Type "yes" to rebuild: `) {
					return errors.New("rebuild canceled; nothing was changed. To skip the confirmation, add --yes")
				}
			}
			if m, err = c.Rebuild(ctx, m.Name); err == nil {
				printPlacement(w, m)
			}
			return err
		},
	}
	r.add(cmd)
	cmd.Flags().BoolVar(&yes, "yes", false, "do not ask for confirmation")
	return cmd
}
