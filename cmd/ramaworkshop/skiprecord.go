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
)

// skipResult is the output of the skip-record command. It identifies the skipped record.
type skipResult struct {
	Module    string `json:"module"`
	Topology  string `json:"topology"`
	Depot     string `json:"depot"`
	Source    string `json:"source,omitempty"`
	Partition int    `json:"partition"`
	Offset    int64  `json:"offset"`
}

func isMicrobatch(ctx context.Context, c *client.Opened, module, topology string) bool {
	p, err := c.ProgramContext(ctx, module)
	return err == nil && slices.ContainsFunc(p.Microbatches, func(t task.Microbatch) bool { return t.Name == topology })
}

func newSkipRecord() *cobra.Command {
	source := ""
	cmd := moduleCommand(&cobra.Command{
		Use:   "skip-record MODULE TOPOLOGY '*DEPOT' PARTITION OFFSET",
		Short: "Skip a failing record in a stream topology",
		Long: "Stop retrying a failing record in a stream topology. The record stays in the\ndepot, and the topology " +
			"treats it as processed, so its remaining effects are\ndiscarded. If the record is valid, deploy a fix instead. " +
			"To list the failing\nrecords, run \"ramaworkshop status MODULE --json\".",
		Example:     "  ramaworkshop skip-record Words count '*words' 2 17",
		Annotations: map[string]string{changesModule: ""},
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
			err = fmt.Errorf(`%w; run "ramaworkshop status %s --json" to list the failing records`, err, s.Module)
		} else if err != nil && isMicrobatch(ctx, c, s.Module, s.Topology) {
			err = fmt.Errorf("%w\n%s is a microbatch topology, which cannot skip a record. Change its code to handle "+
				"the record or to drop it with Filter. Then run: ramaworkshop deploy --action update --source PATH",
				err, s.Topology)
		}
		return s, err
	}, func(cmd *cobra.Command, s skipResult) error {
		_, err := fmt.Fprintf(cmd.OutOrStdout(), "Topology %s skipped the record at offset %d in partition %d of %s.\n",
			s.Topology, s.Offset, s.Partition, s.Depot)
		return err
	}, streamNames, depotNames)
	cmd.Flags().StringVar(&source, "source", "", "ID of the source, if the topology has several sources on this depot")
	return cmd
}
