package main

import (
	"context"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/cliargs"
)

// pauseResult is the result of pausing or resuming a topology.
type pauseResult struct {
	Module   string `json:"module"`
	Topology string `json:"topology"`
	Paused   bool   `json:"paused"`
}

func newPause() *cobra.Command {
	return pauseCommand(&cobra.Command{
		Use: "pause-topology MODULE TOPOLOGY", Short: "Pause a microbatch topology",
		Long: "Pause a microbatch topology when its current microbatch finishes. New records\nwait in their depots until " +
			`you run "ramaworkshop resume-topology".`,
		Example: "  ramaworkshop pause-topology TodoAppModule analytics",
	}, true)
}

func newResume() *cobra.Command {
	return pauseCommand(&cobra.Command{
		Use: "resume-topology MODULE TOPOLOGY", Short: "Resume a paused microbatch topology",
		Long: "Resume a microbatch topology that was paused with \"ramaworkshop pause-topology\".\nThe topology then " +
			"processes the records that arrived while it was paused.",
		Example: "  ramaworkshop resume-topology TodoAppModule analytics",
	}, false)
}

func pauseCommand(cmd *cobra.Command, pause bool) *cobra.Command {
	cmd.Annotations = map[string]string{changesModule: ""}
	return moduleCommand(cmd, 2, 2, func(ctx context.Context, c *client.Opened, args []string) (pauseResult, error) {
		p, err := c.Program(args[0])
		if err != nil {
			return pauseResult{}, err
		}
		if slices.ContainsFunc(p.Streams, func(s task.Stream) bool { return s.Name == args[1] }) {
			return pauseResult{}, fmt.Errorf("%s is a stream topology; "+
				"only microbatch topologies can be paused and resumed", args[1])
		}
		return pauseResult{args[0], args[1], pause}, c.PauseMicrobatch(ctx, args[0], args[1], pause)
	}, func(cmd *cobra.Command, p pauseResult) error {
		w := cmd.OutOrStdout()
		if !p.Paused {
			_, err := fmt.Fprintf(w, "Resumed topology %s of module %s.\n", p.Topology, p.Module)
			return err
		}
		_, err := fmt.Fprintf(w, "Paused topology %s of module %s. "+
			"To resume it, run: ramaworkshop resume-topology %s %s\n",
			p.Topology, p.Module, cliargs.Quote(p.Module), cliargs.Quote(p.Topology))
		return err
	}, microbatchNames)
}
