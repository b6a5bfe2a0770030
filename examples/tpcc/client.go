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
	var result any
	switch tx := tx.(type) {
	case OrderStatus:
		result, err = c.Query(module, "orderStatus").Invoke(ctx, tx.Warehouse, tx.District, tx.Customer, tx.LastName)
		if err != nil {
			return 0, err
		}
		amounts, err := rama.SelectIn(result, rama.MultiPath(
			rama.Path(rama.Key("customer", "balance")), rama.Path(rama.Key("lines"), rama.All, rama.Key("amount"))))
		for _, a := range amounts {
			n += a.(int64)
		}
		return n, err
	case StockLevel:
		result, err = c.Query(module, "stockLevel").Invoke(ctx, tx.Warehouse, tx.District, tx.Threshold)
	default:
		var acks rama.Acks
		acks, err = c.Depot(module, "*transactions").Append(ctx, tx)
		result = acks["sales"]
	}
	n, ok := result.(int64)
	if err == nil && !ok {
		err = fmt.Errorf("%T returned %v instead of a number", tx, result)
	}
	return n, err
}

// Audit checks that every district satisfies consistency conditions 1 to 4 of the TPC-C specification.
func Audit(ctx context.Context, c *rama.Cluster, s Scale) error {
	for i := range s.Warehouses * districts {
		w := i/districts + 1
		d := w*districtsStride + i%districts + 1
		var holds []any
		result, err := c.Query(module, "audit").Invoke(ctx, w, d)
		if err == nil {
			holds, err = rama.SelectIn(result, rama.All)
		}
		if err != nil {
			return err
		}
		if n := slices.Index(holds, false); n >= 0 {
			return fmt.Errorf("district %d violates consistency condition %d", d, n+1)
		}
	}
	return nil
}
