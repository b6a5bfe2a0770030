// Command write is the compiled part of write.sh.
//
//	write library DIR   writes the data of an in-process cluster
//	write replay DIR    prints the metadata in a node's store
package main

import (
	"context"
	"encoding/json"
	"os"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/conductor"
	"github.com/ramaworkshop/ramaworkshop/internal/released/testdata/fourth/stock"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/storage"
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
	ctx, dir := context.Background(), os.Args[2]
	if os.Args[1] == "replay" {
		check(json.NewEncoder(os.Stdout).Encode(must(conductor.Replay(must(storage.Open(storage.Options{Dir: dir}))))))
		return
	}
	c := NewCluster(OnDisk(dir))
	check(c.Launch(ctx, stock.Original, Launch{Tasks: 4}))
	for n := 1; n <= 8; n++ {
		must(c.Depot("Stock", "*in").Append(ctx, stock.Shipment{Slot: stock.NthDelivery(n).Slot, Dozens: n}))
	}
	check(c.Update(ctx, stock.Stock))
	check(c.Launch(ctx, stock.Audit, Launch{Tasks: 2}))
	for _, sum := range []string{"$$streamed", "$$batched"} {
		for !Equal(must(c.PState("Audit", sum).SelectOne(ctx, Key("sum"))), 12*36) {
			time.Sleep(10 * time.Millisecond)
		}
	}
	check(c.Close())

	// Audit is not running, so its cursors stay before records 9 to 12.
	c = NewCluster(OnDisk(dir))
	check(c.Launch(ctx, stock.Stock, Launch{Tasks: 4}))
	for n := 9; n <= 12; n++ {
		must(c.Depot("Stock", "*in").Append(ctx, stock.NthDelivery(n)))
	}
	check(c.Close())
}
