//go:build exercise

package main

import (
	"context"

	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// partitionOf computes an account's partition from the sum of its letters. The depot and the reader both use it.
func partitionOf(account string, n int) int {
	sum := 0
	for _, letter := range account {
		sum += int(letter)
	}
	return sum % n
}

var Bank = Module("Bank", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*transfers", PartitionBy(func(r any, n int) int {
		return partitionOf(r.(map[any]any)["account"].(string), n)
	}))
})

func Statement(ctx context.Context, c *Cluster, account string) ([]any, error) {
	depot := c.Depot("Bank", "*transfers")
	info, err := depot.Info(ctx)
	if err != nil {
		return nil, err
	}
	p := partitionOf(account, info.Partitions)
	pi, err := depot.PartitionInfo(ctx, p)
	if err != nil {
		return nil, err
	}
	out := L{}
	for at := pi.Start; at < pi.End; at++ { // one record at a time
		records, err := depot.Read(ctx, p, at, at+1)
		if err != nil {
			return nil, err
		}
		known := records[0].(map[any]any)["account"] != account
		for _, o := range out {
			known = known || Equal(o, records[0])
		}
		if !known {
			out = append(out, records[0])
		}
	}
	return out, nil
}
