package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/cliargs"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

// moduleList is the result of the modules command. Its JSON form contains only the rows.
type moduleList struct {
	rows     []status.Row
	noLeader bool
}

// MarshalJSON implements json.Marshaler.
func (l moduleList) MarshalJSON() ([]byte, error) { return json.Marshal(l.rows) }

func newModules() *cobra.Command {
	cmd := &cobra.Command{
		Use: "modules", Short: "List the modules of a cluster", Args: cobra.NoArgs, Example: "  ramaworkshop modules",
		Long: `List the modules of a cluster. The output shows each module's state, how many
tasks, threads and workers it has, and its problems.

The state is the one that the cluster has recorded. The command asks the workers
for their problems, but does not wait for a worker that is dead. For the details
and remedies of a problem, use "ramaworkshop status".`,
	}
	return nodeRequestCommand(cmd, func(ctx context.Context, c *api.Client, _ []string) (moduleList, error) {
		seen, err := c.Newer(ctx, api.StateQuery{})
		if err != nil {
			return moduleList{}, err
		}
		list := moduleList{status.Rows(seen), seen.Leader == ""}
		if opened, err := targetOf(cmd).open(ctx); err == nil { // otherwise the problems stay unknown
			defer opened.Close()
			list.rows = status.CheckedRows(ctx, opened, seen)
		}
		return list, nil
	}, printModules)
}

func printModules(w io.Writer, l moduleList) error {
	printNoLeader(w, l.noLeader)
	if len(l.rows) == 0 {
		_, err := fmt.Fprintln(w, "No modules are deployed.")
		return err
	}
	head := []any{"NAME", "STATE", "TASKS", "THREADS", "WORKERS", "INSTANCE"}
	if slices.ContainsFunc(l.rows, func(r status.Row) bool { return r.Replication > 1 }) {
		head = append(head, "REPLICATION")
	}
	t := newTable(w, head...)
	for _, r := range l.rows {
		t.row([]any{r.Name, r.Condition, r.Tasks, r.Threads, r.Workers, r.Instance, r.Replication}[:len(head)]...)
	}
	if err := t.Flush(); err != nil {
		return err
	}
	for _, r := range l.rows {
		if r.Reason != "" {
			fmt.Fprintf(w, "%s: %s\n", value.Escape(r.Name), hangingIndent(r.Reason))
		}
		see := fmt.Sprintf(`See "ramaworkshop status %s".`, cliargs.Quote(r.Name))
		if len(r.Problems) > 0 {
			printLine(w, "%s has %s. %s", r.Name, plural.Count(len(r.Problems), "problem"), see)
		} else if r.Detail != "" {
			printLine(w, "%s %s. %s", r.Name, r.Summary(), see)
		}
		for _, p := range r.Problems {
			printLine(w, "  ! %s", p.Text)
		}
		if r.Unchecked {
			printLine(w, "The topologies of %s could not be checked in time. %s", r.Name, see)
		}
	}
	return nil
}
