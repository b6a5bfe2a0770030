//go:build exercise

package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// Seats sells each seat in a theater only once.
var Seats = Module("Seats", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*sales", HashBy("seat"))
	s := topologies.Stream("core")
	s.DeclarePState("$$seats", MapSchema(String, String))
	s.DeclarePState("$$bought", MapSchema(String, SetSchema(String)))
	s.Source("*sales", Keys("*seat", "*to"),
		LocalTransform("$$seats", Key("*seat"), Pred(ops.IsNil), TermVal("*to")),
		// Continue even if an earlier attempt has already sold the seat to this buyer.
		LocalSelect("$$seats", Key("*seat")).Out("*owner"),
		Filter(ops.Eq("*owner", "*to")),
		HashPartition("*to"),
		LocalTransform("$$bought", Key("*to"), NoneElem, TermVal("*seat")),
	)
})

// Main sells three seats, and then tries to sell one of them again.
func Main(ctx context.Context) error {
	c := NewCluster()
	defer c.Close()
	if err := c.Launch(ctx, Seats, Launch{Tasks: 4, Threads: 4}); err != nil {
		return err
	}
	sales, seats, bought := c.Depot("Seats", "*sales"), c.PState("Seats", "$$seats"), c.PState("Seats", "$$bought")
	for _, sale := range []M{{"seat": "A1", "to": "alice"}, {"seat": "A2", "to": "alice"}, {"seat": "A3", "to": "bob"}} {
		if err := send(ctx, sales, sale); err != nil {
			return err
		}
		if err := wait(ctx, seats, sale["to"], Key(sale["seat"])); err != nil {
			return err
		}
	}
	if err := send(ctx, sales, M{"seat": "A1", "to": "bob"}); err != nil { // already sold
		return err
	}
	if err := wait(ctx, bought, Set{"A1", "A2"}, Key("alice")); err != nil {
		return err
	}
	return wait(ctx, bought, Set{"A3"}, Key("bob"))
}

// send appends a record, retrying until it is known to be stored. A retry after a crash can create a duplicate.
func send(ctx context.Context, d *Depot, record any) error {
	for {
		_, err := d.Append(ctx, record)
		var failed *TopologyError
		if errors.As(err, &failed) { // the record is stored, and the topology will retry it
			return nil
		}
		if !errors.Is(err, ErrUnanswered) {
			return err
		}
	}
}

// wait polls for a few seconds until the path has the wanted value.
func wait(ctx context.Context, p *PState, want any, path ...Nav) error {
	var got any
	for range 1000 {
		var err error
		if got, err = p.SelectOne(ctx, path...); err == nil && Equal(got, want) {
			return nil
		}
		if err != nil && !errors.Is(err, ErrUnanswered) {
			return err
		}
		time.Sleep(2 * time.Millisecond)
	}
	return fmt.Errorf("%v: want %v, got %v", path, Value(want), Value(got))
}
