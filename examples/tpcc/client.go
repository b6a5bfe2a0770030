package tpcc

import (
	"context"
	"fmt"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/rama"
)

const module = "Wholesale"

// Load stores the initial data in a cluster that runs the module.
func Load(ctx context.Context, c *rama.Cluster, s Scale) error {
	var inFlight []*rama.Future
	drain := func(keep int) (err error) {
		for ; len(inFlight) > keep && err == nil; inFlight = inFlight[1:] {
			_, err = inFlight[0].Wait(ctx)
		}
		return err
	}
	for rows := range s.Population() {
		inFlight = append(inFlight, c.Depot(module, "*rows").AppendAsync(ctx, rows))
		if err := drain(8); err != nil {
			return err
		}
	}
	return drain(0)
}

// Execute runs a transaction and returns its result. It reduces the result of an OrderStatus to one number: the
// customer's balance plus the amounts of the order's lines.
func Execute(ctx context.Context, c *rama.Cluster, tx any) (n int64, err error) {
	switch tx := tx.(type) {
	case OrderStatus:
		var status struct {
			Customer struct{ Balance int64 }
			Lines    []struct{ Amount int64 }
		}
		err = c.Query(module, "orderStatus").InvokeInto(ctx, &status, tx.Warehouse, tx.District, tx.Customer, tx.LastName)
		for _, line := range status.Lines {
			n += line.Amount
		}
		return n + status.Customer.Balance, err
	case StockLevel:
		err = c.Query(module, "stockLevel").InvokeInto(ctx, &n, tx.Warehouse, tx.District, tx.Threshold)
		return n, err
	}
	acks, err := c.Depot(module, "*transactions").Append(ctx, tx)
	if err != nil {
		return 0, err
	}
	found, err := acks.Into("sales", &n)
	if !found {
		return 0, fmt.Errorf("%T returned no result", tx)
	}
	return n, err
}

// Audit checks that every district satisfies consistency conditions 1 to 4 of the TPC-C specification.
func Audit(ctx context.Context, c *rama.Cluster, s Scale) error {
	for i := range s.Warehouses * districts {
		w := i/districts + 1
		d := w*districtsStride + i%districts + 1
		var holds []bool
		if err := c.Query(module, "audit").InvokeInto(ctx, &holds, w, d); err != nil {
			return err
		}
		if n := slices.Index(holds, false); n >= 0 {
			return fmt.Errorf("district %d violates consistency condition %d", d, n+1)
		}
	}
	return nil
}
