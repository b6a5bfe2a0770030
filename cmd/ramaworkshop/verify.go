package main

import (
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/internal/bytesize"
)

func newVerify() *cobra.Command {
	return moduleCommand(&cobra.Command{
		Use: "verify MODULE", Short: "Check a module's files and compare its replicas",
		Long: `Verify the checksums of all files of a module, and compare the data of its
replicas at the same position of their log. The module keeps serving. A replica
that is damaged or differs from the majority is replaced automatically, provided
that a majority of the replicas is intact.

The exit status is 1 if a copy is damaged, differs or could not be verified.`,
		Example: "  ramaworkshop verify Words",
	}, 1, 1, func(ctx context.Context, c *client.Opened, args []string) (status.Verification, error) {
		return status.Verify(ctx, c, args[0])
	}, func(cmd *cobra.Command, v status.Verification) error { return printVerification(cmd.OutOrStdout(), v) })
}

func printVerification(w io.Writer, v status.Verification) error {
	columns := func(worker, replica any, rest ...any) []any {
		if v.Factor == 1 {
			return append([]any{worker}, rest...)
		}
		return append([]any{worker, replica}, rest...)
	}
	t := newTable(w, columns("WORKER", "REPLICA", "NODE", "CHECKED", "RESULT")...)
	for _, c := range v.Copies {
		size := "-"
		if c.Bytes > 0 {
			size = bytesize.Format(c.Bytes)
		}
		t.row(columns(c.Worker, c.Replica, c.Node, size, c.Verdict)...)
	}
	if err := t.Flush(); err != nil {
		return err
	}
	fmt.Fprintln(w)
	for _, c := range v.Copies {
		if c.Reason != "" && v.Factor > 1 {
			printLine(w, "Replica %d of worker %d on %s: %s", c.Replica, c.Worker, c.Node, c.Reason)
		} else if c.Reason != "" {
			printLine(w, "Worker %d on %s: %s", c.Worker, c.Node, c.Reason)
		}
	}
	for _, advice := range v.Advice() {
		printLine(w, "%s", advice)
	}
	switch {
	case v.Lacks() != "":
	case v.Factor == 1:
		printLine(w, "All files of module %s are intact.", v.Module)
	default:
		printLine(w, "All replicas of module %s are intact and have the same data.", v.Module)
	}
	return nil
}
