package main

import (
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/bytesize"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

func newStatus() *cobra.Command {
	return moduleCommand(&cobra.Command{
		Use: "status MODULE", Short: "Show the status of a module",
		Long: `Show the status of a module. Its problems come first, each with its remedies.
They are followed by the workers and their replicas, depots and PStates, the
backlog of each topology, migrations, settings, options and recent operations.
With --json, the output also lists every failing record.`,
		Example: "  ramaworkshop status Words",
	}, 1, 1, func(ctx context.Context, c *client.Opened, args []string) (status.Module, error) {
		return status.Of(ctx, c, args[0])
	}, func(cmd *cobra.Command, s status.Module) error { return printStatus(cmd.OutOrStdout(), s) })
}

func printStatus(w io.Writer, s status.Module) error {
	printNoLeader(w, s.NoLeader)
	fmt.Fprint(w, value.Escape(s.Name+" "+s.Headline()))
	switch {
	case s.Reason == "", s.State == meta.Failed: // a failed launch is listed as a problem
	// The module is running but has a problem, such as "degraded". s.Reason is about an earlier event, so do not print
	// it as if it were the cause.
	case s.State == meta.Running && (s.Condition != status.Condition(s.State) || len(s.Problems) > 0):
		fmt.Fprintf(w, "\nEarlier, %s", hangingIndent(s.Reason))
	default:
		fmt.Fprintf(w, ": %s", hangingIndent(s.Reason))
	}
	fmt.Fprintln(w)
	if s.Unchecked {
		fmt.Fprintln(w, "Some workers were too busy to report their problems. Try again later.")
	}
	for _, p := range s.Problems {
		fmt.Fprintln(w)
		printProblem(w, "! ", p)
	}
	for _, i := range s.Instances {
		fmt.Fprintf(w, "\nInstance %d: %s on %s", i.Number, plural.Count(i.Tasks, "task"), plural.Count(i.Threads, "thread"))
		if i.Replicated() {
			fmt.Fprintf(w, ", replication factor %d", i.Replication)
		}
		if i.Leaving {
			fmt.Fprint(w, " (shutting down)")
		}
		fmt.Fprintln(w)
		if b := i.Binary; b != nil {
			printLine(w, "Compiled for %s: binary %.12s, %s", b.Platform, b.Hash, bytesize.Format(b.Size))
		}
		for _, key := range slices.Sorted(maps.Keys(i.Settings)) {
			printLine(w, "Setting %s = %q", key, i.Settings[key])
		}
		if i.Binary.OtherProtocol() { // every worker would repeat the module's problem
			continue
		}
		if err := printWorkers(w, s, i); err != nil {
			return err
		}
	}
	if s.Remedy != "" && !status.HasRemedy(s.Problems, s.Remedy) {
		printLine(w, "%s", s.Remedy)
	}
	printObjects(w, s.Objects)
	printTopologies(w, s.Topologies)
	printMigrations(w, s.Migrations)
	if len(s.Options) > 0 {
		fmt.Fprintln(w, "\nOptions:")
	}
	for _, o := range s.Options {
		printLine(w, "  %s", strings.TrimSpace(fmt.Sprintf("%s %s = %s", o.Target, o.Name, o.Value)))
	}
	fmt.Fprintln(w, "\nRecent operations:")
	for _, o := range s.Operations[max(0, len(s.Operations)-10):] {
		outcome := "in progress"
		if o.Requested() {
			outcome = "requested"
		} else if o.Ended != nil {
			// Never print a negative duration. The start and end times may come from the clocks of different nodes.
			outcome = fmt.Sprint(max(0, o.Ended.Sub(o.At).Round(time.Millisecond)))
		}
		if o.Failed != "" {
			outcome = "failed: " + hangingIndent(o.Failed)
		}
		fmt.Fprintf(w, "  %s  %s  %s\n", o.At.Local().Format(time.DateTime), value.Escape(status.Describe(o, "")),
			outcome)
	}
	return nil
}

func printWorkers(w io.Writer, s status.Module, i *meta.Instance) error {
	if i.Replicated() {
		return printGroups(w, i, s.GroupsOf(i), s.Problems)
	}
	t := newTable(w, "WORKER", "NODE", "STATE", "ADDRESS")
	for n, worker := range i.Workers {
		t.row(n, worker.Node, s.WorkerCondition(i, n), worker.Address)
	}
	if err := t.Flush(); err != nil {
		return err
	}
	for n, worker := range i.Workers {
		if worker.Reason != "" {
			fmt.Fprintf(w, "  worker %d on %s: %s\n", n, value.Escape(worker.Node), hangingIndent(worker.Reason))
		}
	}
	return nil
}
