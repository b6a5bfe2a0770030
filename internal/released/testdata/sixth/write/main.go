// Command write is the compiled part of write.sh. It adds modules to the data of an in-process cluster.
//
//	write DIR
package main

import (
	"context"
	"os"
	"time"

	"github.com/ramaworkshop/ramaworkshop/internal/released/testdata/fifth/bank"
	bank1 "github.com/ramaworkshop/ramaworkshop/internal/released/testdata/fifth/bank1"
	"github.com/ramaworkshop/ramaworkshop/internal/released/testdata/fifth/shapes"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](v T, err error) T {
	check(err)
	return v
}

func main() {
	ctx, c := context.Background(), NewCluster(OnDisk(os.Args[1]))
	check(c.Launch(ctx, shapes.Shapes, Launch{Tasks: 4}))
	check(c.Launch(ctx, bank1.Bank, Launch{Tasks: 2}))
	for n := 1; n <= 8; n++ {
		must(c.Depot("Shapes", "*orders").Append(ctx, shapes.NthOrder(n)))
		must(c.Depot("Bank", "*accounts").Append(ctx, bank1.Account{ID: n, Dollars: n}))
		for must(c.PState("Bank", "$$batched").SelectOne(ctx, Key(n))) == nil {
			time.Sleep(10 * time.Millisecond)
		}
	}
	check(c.Update(ctx, bank.Stuck))
	for stuck := 0; stuck < 3; time.Sleep(10 * time.Millisecond) {
		stuck = 0
		for _, m := range must(c.Migrations(ctx, "Bank")) {
			if m.Done == 1 && m.Err != "" {
				stuck++
			}
		}
	}
	// Converted and unconverted rows now follow the cursors.
	for n := 9; n <= 16; n++ {
		must(c.Depot("Bank", "*accounts").Append(ctx, bank.Account{ID: n, Cents: 100 * n}))
		for must(c.PState("Bank", "$$batched").SelectOne(ctx, Key(n))) == nil {
			time.Sleep(10 * time.Millisecond)
		}
	}
	check(c.Close())
}
