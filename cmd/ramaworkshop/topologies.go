package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"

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
	return pauser(&cobra.Command{
		Use: "pause-topology MODULE TOPOLOGY", Short: "Pause a microbatch topology",
		Long: "Pause a microbatch topology when its current microbatch finishes. New records\nwait in their depots until " +
			`you run "ramaworkshop resume-topology".`,
		Example: "  ramaworkshop pause-topology TodoAppModule analytics",
	}, true)
}

func newResume() *cobra.Command {
	return pauser(&cobra.Command{
		Use: "resume-topology MODULE TOPOLOGY", Short: "Resume a paused microbatch topology",
		Long: "Resume a microbatch topology that was paused with \"ramaworkshop pause-topology\".\nThe topology then " +
			"processes the records that arrived while it was paused.",
		Example: "  ramaworkshop resume-topology TodoAppModule analytics",
	}, false)
}

func pauser(cmd *cobra.Command, pause bool) *cobra.Command {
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
	}, microbatches)
}

// setting is an option that was set.
type setting struct {
	Module string  `json:"module"`
	Object string  `json:"object,omitempty"`
	Option string  `json:"option"`
	Value  printed `json:"value"`
}

func newSetOption() *cobra.Command {
	return moduleCommand(&cobra.Command{
		Use: "set-option MODULE [OBJECT] OPTION VALUE", Short: "Set an option of a running module",
		Long: "Set an option of a running module. The setting persists across restarts.\n\nOBJECT is the name of a " +
			"topology or a depot. If you omit OBJECT, the setting\napplies to all of the module's topologies or depots that " +
			"support the option.\nWrite VALUE as JSON.",
		Example: "  ramaworkshop set-option Words topology.max.retries 5\n" +
			"  ramaworkshop set-option Words '*words' depot.max.entries.per.partition 1000000",
	}, 3, 4, func(ctx context.Context, c *client.Opened, args []string) (setting, error) {
		s := setting{Module: args[0], Option: args[len(args)-2]}
		if len(args) == 4 {
			s.Object = args[1]
		}
		v, err := cliargs.Value(args[len(args)-1], sourceOf(ctx, c, s.Module))
		if err != nil {
			return s, err
		}
		s.Value = printed{v}
		return s, c.SetOption(ctx, s.Module, s.Object, s.Option, v)
	}, func(cmd *cobra.Command, s setting) error {
		of := s.Module
		if s.Object != "" {
			of = s.Object + " in " + of
		}
		_, err := fmt.Fprintf(cmd.OutOrStdout(), "Set %s to %s for %s.\n", s.Option, s.Value, of)
		return err
	}, configurable, optionsOf)
}

// skipResult is the result of skipping a record, which then counts as processed.
type skipResult struct {
	Module    string `json:"module"`
	Topology  string `json:"topology"`
	Depot     string `json:"depot"`
	Source    string `json:"source,omitempty"`
	Partition int    `json:"partition"`
	Offset    int64  `json:"offset"`
}

func newSkipRecord() *cobra.Command {
	source := ""
	cmd := moduleCommand(&cobra.Command{
		Use:   "skip-record MODULE TOPOLOGY '*DEPOT' PARTITION OFFSET",
		Short: "Skip a failing record in a stream topology",
		Long: "Stop retrying a failing record in a stream topology. The record stays in the\ndepot, and the topology " +
			"treats it as processed. To list the failing records, run\n\"ramaworkshop status MODULE\".",
		Example: "  ramaworkshop skip-record Words count '*words' 2 17",
	}, 5, 5, func(ctx context.Context, c *client.Opened, args []string) (s skipResult, err error) {
		s = skipResult{Module: args[0], Topology: args[1], Depot: args[2], Source: source}
		if err := checkDepotName(c, s.Module, s.Depot); err != nil {
			return s, err
		}
		if s.Partition, err = strconv.Atoi(args[3]); err != nil {
			return s, fmt.Errorf("invalid partition %q: expected a number, such as 0", args[3])
		}
		if s.Offset, err = strconv.ParseInt(args[4], 10, 64); err != nil {
			return s, fmt.Errorf("invalid offset %q: expected a number, such as 0", args[4])
		}
		err = c.Skip(ctx, s.Module, s.Topology, s.Depot, s.Source, s.Partition, s.Offset)
		if errors.Is(err, task.ErrNotFailing) {
			err = fmt.Errorf(`%w; run "ramaworkshop status %s" to list the failing records`, err, s.Module)
		}
		return s, err
	}, func(cmd *cobra.Command, s skipResult) error {
		_, err := fmt.Fprintf(cmd.OutOrStdout(), "Topology %s skipped the record at offset %d in partition %d of %s.\n",
			s.Topology, s.Offset, s.Partition, s.Depot)
		return err
	}, streams, depots)
	cmd.Flags().StringVar(&source, "source", "", "ID of the source, if the topology has several sources on this depot")
	return cmd
}
