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
)

// moduleList is the result of the modules command. Its JSON form contains only the rows.
type moduleList struct {
	rows     []status.Row
	noLeader bool
}

// MarshalJSON implements json.Marshaler.
func (l moduleList) MarshalJSON() ([]byte, error) { return json.Marshal(l.rows) }

func newModules() *cobra.Command {
	return nodeRequestCommand(&cobra.Command{
		Use: "modules", Short: "List the modules of a cluster", Args: cobra.NoArgs, Example: "  ramaworkshop modules",
		Long: "List the modules of a cluster. The output shows each module's state and how many\ntasks, threads and " +
			"workers it has.\n\nThis command shows the state that the cluster has recorded, and does not contact\nthe " +
			`workers. To query a module's workers, use "ramaworkshop status".`,
	}, func(ctx context.Context, c *api.Client, _ []string) (moduleList, error) {
		seen, err := c.Newer(ctx, api.StateQuery{})
		if err != nil {
			return moduleList{}, err
		}
		return moduleList{status.Rows(seen), seen.Leader == ""}, nil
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
		if r.Detail != "" {
			printLine(w, `%s %s. See "ramaworkshop status %s".`, r.Name, r.Summary(), cliargs.Quote(r.Name))
		}
	}
	return nil
}
