package main

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// nodeRequestTimeout is the timeout of a request to a node. It is long enough for a cluster that is still
// bootstrapping.
const nodeRequestTimeout = 10 * time.Second

// nodeRequestCommand sets up cmd to send one request to a node and print the response as JSON or as text.
func nodeRequestCommand[A any](cmd *cobra.Command,
	request func(ctx context.Context, c *api.Client, args []string) (A, error),
	printText func(w io.Writer, a A) error) *cobra.Command {
	r := &targetFlags{}
	asJSON := false
	r.add(cmd)
	cmd.Flags().BoolVar(&asJSON, "json", false, "print the output as JSON")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		c, err := r.dial()
		if err != nil {
			return err
		}
		defer c.Close()
		ctx, cancel := context.WithTimeout(cmd.Context(), nodeRequestTimeout)
		defer cancel()
		a, err := request(ctx, c, args)
		if err != nil {
			return err
		}
		if asJSON {
			return printJSON(cmd.OutOrStdout(), a)
		}
		return printText(cmd.OutOrStdout(), a)
	}
	return cmd
}

func newNodes() *cobra.Command {
	return nodeRequestCommand(&cobra.Command{
		Use: "nodes", Short: "List the nodes of a cluster", Args: cobra.NoArgs, Example: "  ramaworkshop nodes",
		Long: "List the nodes of a cluster. The output shows each node's address, state, roles\nand number of workers. It " +
			"also identifies the leader and any missing conductors.\nIf a module is replicated, it shows how many replicas " +
			"each node has and leads.",
	}, func(ctx context.Context, c *api.Client, _ []string) ([]status.NodeRow, error) {
		return status.ListNodes(ctx, c)
	}, printNodes)
}

func printNodes(w io.Writer, rows []status.NodeRow) error {
	var nodes status.Nodes
	head := []any{"NAME", "ADDRESS", "STATE", "ROLES", "WORKERS"}
	for _, r := range rows {
		nodes = append(nodes, r.Node)
	}
	if slices.ContainsFunc(rows, func(r status.NodeRow) bool { return r.Replicas > 0 }) {
		head = append(head, "REPLICAS", "LEADING")
	}
	printNoLeader(w, nodes.NoLeader())
	t := newTable(w, head...)
	for _, n := range rows {
		cells := []any{
			n.Name, n.Address, n.State + nodes.Notes(n.Node), strings.Join(n.Roles, ", "), n.Workers, n.Replicas, n.Leaders,
		}
		t.row(cells[:len(head)]...)
	}
	if err := t.Flush(); err != nil {
		return err
	}
	for _, s := range nodes.Problems() {
		fmt.Fprintln(w, value.Escape(s))
	}
	return nil
}

func printNoLeader(w io.Writer, noLeader bool) {
	if noLeader {
		fmt.Fprintln(w, status.NoLeader)
	}
}
