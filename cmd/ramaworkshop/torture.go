package main

import (
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/internal/torture"
)

func newTorture() *cobra.Command {
	var o torture.Options
	asJSON := false
	cmd := &cobra.Command{
		Use: "torture", Short: "Test replication by injecting faults into a temporary cluster", Args: cobra.NoArgs,
		Long: `Start a temporary three-node cluster, run workloads on it, and inject faults:
crashes, partitions, hung disks, damaged files, and updates, scaling and backups
under load. Check that nothing that was acknowledged is lost or duplicated, that
no read is stale, and that service resumes while one node or link is impaired.
Other clusters are not affected.

The faults hang-disk and slow-disk require Linux and root. They freeze only disk
images that the command has mounted itself.

The exit status is 1 if the test finds a violation. The command then keeps the
history and the logs, and prints their location.`,
		Example: "  ramaworkshop torture --minutes 5\n  ramaworkshop torture --kills 200 --workloads bank,todo\n" +
			"  sudo ramaworkshop torture --minutes 5 --namespaces",
		RunE: func(cmd *cobra.Command, _ []string) (err error) {
			if !cmd.Flags().Changed("seed") {
				o.Seed = rand.Uint64N(1_000_000)
			}
			if err := o.Complete(); err != nil {
				return err
			}
			if o.Namespaces && !torture.Isolated() {
				status, err := torture.Isolate(cmd.Context())
				if status != 0 {
					return exit(status)
				}
				return err
			}
			if o.Program, err = os.Executable(); err != nil {
				return err
			}
			o.Log = cmd.ErrOrStderr()
			fmt.Fprintf(o.Log, "Seed %d. To repeat this fault schedule, run:\n  %s\n", o.Seed, o.Command())
			for _, fault := range slices.Sorted(maps.Keys(o.Skipped)) {
				fmt.Fprintf(o.Log, "Note: the fault %s is skipped because it %s.\n", fault, o.Skipped[fault])
			}
			report, err := torture.Run(cmd.Context(), o)
			if report == nil || err != nil && len(report.Violations) == 0 {
				return err
			} else if err != nil {
				fmt.Fprintln(o.Log, "ramaworkshop:", errorText(err))
			}
			if asJSON {
				err = printJSON(cmd.OutOrStdout(), report)
			} else {
				err = printTortureReport(cmd.OutOrStdout(), report)
			}
			if len(report.Violations) > 0 {
				return exit(exitNotYet)
			}
			return err
		},
	}
	fs := cmd.Flags()
	fs.Float64Var(&o.Minutes, "minutes", 0, "stop injecting faults after this many minutes")
	fs.IntVar(&o.Kills, "kills", 0, "stop when each workload has seen this many kills of a leader")
	fs.IntVar(&o.Rounds, "rounds", 0, "stop when every fault has been injected this many times")
	fs.Uint64Var(&o.Seed, "seed", 0, "seed of the fault schedule (default: random)")
	fs.StringSliceVar(&o.Workloads, "workloads", nil,
		"workloads to run at the same time: "+strings.Join(torture.Workloads, ", ")+
			" (default: all, except bulk with --kills)")
	fs.StringSliceVar(&o.Faults, "faults", nil,
		"faults to inject: "+strings.Join(torture.Faults, ", ")+" (default: all available, or only kill with --kills)")
	fs.IntVar(&o.Rate, "rate", 100, "maximum operations per second of each workload")
	fs.BoolVar(&o.Namespaces, "namespaces", false,
		"run the nodes in network namespaces, for silent and one-way partitions; requires Linux, root and nftables")
	fs.BoolVar(&asJSON, "json", false, "print the report as JSON")
	return cmd
}

// maxShownViolations limits the violations listed in the text report, because one lost batch of writes can cause
// hundreds of them.
const maxShownViolations = 10

func printTortureReport(w io.Writer, r *torture.Report) error {
	t := newTable(w, "WORKLOAD", "ACKED", "ERRORS", "READS", "KILLS", "MEDIAN PAUSE", "P99", "MAX")
	for _, l := range r.Workloads {
		median, p99, longest := "-", "-", "-"
		if p := l.Pause; p != nil {
			median, p99, longest = fmt.Sprintf("%.2fs", p.Median), fmt.Sprintf("%.2fs", p.P99), fmt.Sprintf("%.2fs", p.Max)
		}
		t.row(l.Name, l.Acknowledged, l.Stored+l.Rejected+l.Unknown, l.Reads, l.Kills, median, p99, longest)
	}
	if err := t.Flush(); err != nil {
		return err
	}
	if err := printOutages(w, r.Outages); err != nil {
		return err
	}
	var faults []string
	for _, name := range slices.Sorted(maps.Keys(r.Faults)) {
		faults = append(faults, fmt.Sprint(name, " ", r.Faults[name]))
	}
	if len(faults) > 0 {
		fmt.Fprintf(w, "Faults in %.0f seconds: %s.\n", r.Seconds, strings.Join(faults, ", "))
	}
	if len(r.Violations) == 0 {
		_, err := fmt.Fprintf(w, "No violations found (seed %d).\n", r.Seed)
		return err
	}
	fmt.Fprintf(w, "Found %s:\n", plural.Count(len(r.Violations), "violation"))
	for _, v := range r.Violations[:min(len(r.Violations), maxShownViolations)] {
		fmt.Fprintf(w, "  %s\n", errorText(v))
	}
	_, err := fmt.Fprintf(w, "The full report, the history and the logs are in %s.\n"+
		"To repeat this fault schedule, run:\n  %s\n", r.Evidence, r.Command)
	return err
}

// printOutages prints a table that shows how long each kind of fault interrupted the service.
func printOutages(w io.Writer, outages map[string]torture.Outage) error {
	if len(outages) == 0 {
		return nil
	}
	fmt.Fprintln(w)
	t := newTable(w, "FAULT", "COUNT", "MEDIAN OUTAGE", "MAX", fmt.Sprint("OVER ", torture.PromisedOutage))
	for _, fault := range slices.Sorted(maps.Keys(outages)) {
		o := outages[fault]
		t.row(fault, o.Count, fmt.Sprintf("%.2fs", o.Median), fmt.Sprintf("%.2fs", o.Max), o.Late)
	}
	return t.Flush()
}
