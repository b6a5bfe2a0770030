//go:build exercise

package main

import (
	"context"
	"fmt"

	. "github.com/ramaworkshop/ramaworkshop/rama"
)

var Bank = Module("Bank", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*transfers", HashBy("account"))
})

// Statement returns an account's transfers in the order in which they were appended, without duplicates.
func Statement(ctx context.Context, c *Cluster, account string) ([]any, error) {
	depot := c.Depot("Bank", "*transfers")
	info, err := depot.Info(ctx)
	if err != nil {
		return nil, err
	}
	var out []any
	seen := map[any]bool{}
	for p := range info.Partitions {
		pi, err := depot.PartitionInfo(ctx, p)
		if err != nil {
			return nil, err
		}
		records, err := depot.Read(ctx, p, pi.Start, pi.End)
		if err != nil {
			return nil, err
		}
		for _, r := range records {
			m := r.(map[any]any)
			if m["account"] == account && !seen[m["id"]] {
				seen[m["id"]] = true
				out = append(out, r)
			}
		}
	}
	return out, nil
}

// Main appends some transfers, one of them twice: ramaworkshop run main.go
func Main(ctx context.Context) error {
	c := NewCluster()
	defer c.Close()
	if err := c.Launch(ctx, Bank, Launch{Tasks: 4, Threads: 2}); err != nil {
		return err
	}
	for _, t := range []M{
		{"id": "t1", "account": "alice", "amount": 100},
		{"id": "t2", "account": "bob", "amount": 50},
		{"id": "t3", "account": "alice", "amount": -20},
		{"id": "t3", "account": "alice", "amount": -20},
	} {
		if _, err := c.Depot("Bank", "*transfers").Append(ctx, t); err != nil {
			return err
		}
	}
	statement, err := Statement(ctx, c, "alice")
	fmt.Println(Value(statement))
	return err
}
