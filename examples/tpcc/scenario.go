package tpcc

import (
	"context"
	"errors"
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/invariant"
)

var small = Scale{Warehouses: 2, Items: 20, Customers: 4}

// salesAddUp checks that transactions preserve consistency condition 1 of the TPC-C specification.
func salesAddUp(s *invariant.State) error {
	type load = struct{ Table string }
	if len(invariant.Sent[load](s)) > len(invariant.Sent[load](s.Before())) {
		return nil
	}
	growth := func(pstate string) map[int64]int64 {
		out := map[int64]int64{}
		for sign, s := range map[int64]*invariant.State{1: s, -1: s.Before()} {
			for warehouse, rows := range invariant.PState[map[int64]map[int64]struct{ YTD int64 }](s, pstate) {
				for _, row := range rows {
					out[warehouse] += sign * row.YTD
				}
			}
		}
		return out
	}
	return invariant.Diff(growth("$$warehouses"), growth("$$districts"))
}

// Main is the scenario that ramaworkshop runs and reviews.
func Main(ctx context.Context) error {
	c := rama.NewCluster()
	defer c.Close()
	err := errors.Join(c.Launch(ctx, Wholesale, rama.Launch{Tasks: 2}), Load(ctx, c, small))
	c.Invariant("a warehouse's sales are those of its districts", salesAddUp)
	terminal := small.Terminal(1)
	for i := 0; i < 12 && err == nil; i++ {
		var result int64
		tx := terminal.Next()
		result, err = Execute(ctx, c, tx)
		fmt.Printf("%T: %d\n", tx, result)
	}
	return err
}
