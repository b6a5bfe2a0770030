package main

import (
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/cliargs"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

// maxShownRecords is the maximum number of failing records to print. A few suffice, because they often share a cause.
const maxShownRecords = 5

const unblockAdvice = "To unblock the topology, change its code to handle the failing record or to drop the record " +
	"with Filter. Then run: ramaworkshop deploy --action update --source ..."

func printHealth(w io.Writer, h *status.Health, module string) {
	if h.Silent != "" {
		fmt.Fprintf(w, "\nThe state of the topologies is unknown: %s\n", hangingIndent(h.Silent))
	}
	if len(h.Missing) > 0 {
		fmt.Fprintln(w, "\nThe backlog and failures on these workers are unknown:")
	}
	for _, m := range h.Missing {
		fmt.Fprintf(w, "  %s\n", hangingIndent(m.String()))
	}
	if len(h.Busy) > 0 {
		fmt.Fprintf(w, "\n%s\n", describeBlocked(h.Busy))
	}
	waiting, failing := status.Waiting(h.Failing)
	printWaiting(w, waiting, h.Awaited())
	printFailing(w, failing, module)
	stopped := false // a stopped migration also makes valid records fail
	for _, m := range h.Migrations {
		stopped = stopped || m.Error != ""
	}
	for _, b := range h.Microbatches {
		if b.Paused {
			fmt.Fprintln(w)
			printLine(w, "%s is paused. To resume it, run: ramaworkshop resume-topology %s %s", b.Topology,
				cliargs.Quote(module),
				cliargs.Quote(b.Topology))
		}
		switch {
		case b.Failed == 0:
		case b.Blame == status.BlameWorker:
			fmt.Fprintln(w)
			printLine(w, "Topology %s is waiting for %s. The topology will resume automatically.", b.Topology, h.Awaited())
		default:
			fmt.Fprintf(w, "\n%s is blocked after %s:\n  %s\n", value.Escape(b.Topology),
				plural.Count(b.Failed, "failed attempt"), hangingIndent(b.Why))
			if b.Blame == status.BlameRecord && !stopped {
				fmt.Fprintln(w, unblockAdvice)
			}
		}
	}
	if len(h.Migrations) > 0 {
		fmt.Fprintln(w, "\nMigrations:")
	}
	for _, m := range h.Migrations {
		state := "finished"
		if m.Done < m.Tasks {
			state = fmt.Sprintf("finished on %d of %d tasks", m.Done, m.Tasks)
		}
		if m.Unreported > 0 {
			state += fmt.Sprintf(" (%d did not respond)", m.Unreported)
		}
		state += fmt.Sprintf(", rows: %d", m.Rows)
		if m.Error != "" {
			state += ", stopped: " + hangingIndent(m.Error)
		}
		fmt.Fprintf(w, "  %s  %s\n", value.Escape(m.Object), state)
	}
	if stopped {
		fmt.Fprintln(w, "To resume a stopped migration, fix the migration function without changing the migration's ID. "+
			"Then run: ramaworkshop deploy --action update --source ...")
		fmt.Fprintln(w, "To go back instead, deploy the previous version. If it needs a reverse migration, deploy says so.")
	}
}

// printWaiting reports the records that are failing only because a worker is unavailable.
func printWaiting(w io.Writer, records []status.Failing, awaited string) {
	if len(records) == 0 {
		return
	}
	fmt.Fprintln(w)
	printLine(w, "Records waiting for %s: %d", awaited, len(records))
	if slices.ContainsFunc(records, func(f status.Failing) bool { return f.GivenUp }) {
		fmt.Fprintln(w, "These records are stored. Some have reached the retry limit (topology.max.retries); to retry "+
			"those records, update the module.")
		return
	}
	fmt.Fprintln(w, "These records are stored and will be retried automatically.")
}

func printFailing(w io.Writer, records []status.Failing, module string) {
	n := len(records)
	if n == 0 {
		return
	}
	more := ""
	if n > maxShownRecords {
		more = fmt.Sprintf(" (showing %d; to see all, run: ramaworkshop status %s --json)", maxShownRecords,
			cliargs.Quote(module))
	}
	fmt.Fprintln(w)
	printLine(w, "Failing records: %d%s", n, more)
	// Move the record that is most likely at fault to the top of the list, because the advice below refers to the top
	// record.
	rank := func(f status.Failing) int {
		switch {
		case f.Blame == status.BlameRecord:
			return 0
		case f.Skippable():
			return 1
		}
		return 2
	}
	slices.SortStableFunc(records, func(a, b status.Failing) int { return rank(a) - rank(b) })
	for _, f := range records[:min(n, maxShownRecords)] {
		next := "retrying now"
		switch {
		case f.GivenUp:
			next = "no more retries"
		case f.Next != nil:
			next = "next retry at " + f.Next.Local().Format(time.TimeOnly)
		}
		printLine(w, "  %s  %s partition %d offset %d  attempts: %d, %s", f.Topology, f.Depot, f.Partition, f.Offset,
			f.Attempts, next)
		fmt.Fprintf(w, "    %s\n", hangingIndent(f.Why))
	}
	f := records[0]
	if !f.Skippable() {
		return
	}
	advice, source := "To skip the first record in this list, run", ""
	if f.Blame != status.BlameRecord {
		advice = "The first record in this list might not be the cause of the failure. If that record keeps failing and " +
			"you do not need it, skip it with"
	}
	if f.Source != "" {
		source = " --source " + cliargs.Quote(f.Source)
	}
	printLine(w, "%s: ramaworkshop skip-record %s %s %s %d %d%s", advice, cliargs.Quote(module), cliargs.Quote(f.Topology),
		cliargs.Quote(f.Depot), f.Partition, f.Offset, source)
}
