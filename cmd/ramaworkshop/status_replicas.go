package main

import (
	"fmt"
	"io"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// printGroups prints the workers of a replicated instance and their replicas, with advice that the problems lack.
func printGroups(w io.Writer, i *meta.Instance, groups []status.Group, problems []status.Problem) error {
	t := newTable(w, "WORKER", "LEADER", "STATE", "REPLICAS", "TERM", "ADDRESS")
	for n, g := range groups {
		t.row(n, orDash(g.Leader), g.Condition, fmt.Sprintf("%d/%d", g.Working, g.Factor), g.Term,
			orDash(i.Workers[n].Address))
	}
	if err := t.Flush(); err != nil {
		return err
	}
	fmt.Fprintln(w)
	t = newTable(w, "WORKER", "REPLICA", "NODE", "STATE", "LAG")
	for _, g := range groups {
		for _, r := range g.Replicas {
			lag := "-"
			if r.Lag != nil {
				lag = fmt.Sprint(*r.Lag)
			}
			t.row(g.Worker, r.ID, r.Node, string(r.Condition)+r.Notes(), lag)
		}
	}
	if err := t.Flush(); err != nil {
		return err
	}
	for _, g := range groups {
		for _, r := range g.Replicas {
			// Print why the replica has failed. Skip replicas on lost nodes, which the problems explain.
			if r.Reason != "" && r.Condition != status.Condition(meta.Lost) {
				fmt.Fprintf(w, "  replica of worker %d on %s: %s\n",
					g.Worker, value.Escape(r.Node), hangingIndent(r.Reason))
			}
		}
	}
	for _, s := range status.Advice(groups, problems) {
		printLine(w, "%s", s)
	}
	return nil
}

func orDash(s string) string {
	if s == "" {
		return "-"
	}
	return s
}
