// Package shapes has modules that wrote the data in the parent directory. They store structs that have no simple name.
package shapes

import (
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// Item is a type argument.
type Item struct{ Name string }

// Versioned is a PState value, a key and a hashed value.
type Versioned[T any] struct {
	Version int
	Value   T
}

// Order is a depot record. A HashBy function reads its fields.
type Order struct {
	Item  Item
	Cents int
}

// Total is an anonymous struct that is stored as a value.
type Total = struct{ Orders, Cents int }

// Label is an anonymous struct that is stored as a key.
type Label = struct {
	Name string
	Size int
}

// NthOrder returns the nth record of the depot.
func NthOrder(n int) Order { return Order{Item{[]string{"pen", "ink", "paper", "glue"}[n%4]}, n} }

// ItemKey is the partitioning key of an order, and its key in $$totals.
func ItemKey(o Order) Versioned[Item] { return Versioned[Item]{1, o.Item} }

// LabelOf is the key of an order in $$latest.
func LabelOf(o Order) Label { return Label{o.Item.Name, len(o.Item.Name)} }

func add(t Total, o Order) Total { return Total{t.Orders + 1, t.Cents + o.Cents} }

func versioned(o Order) Versioned[Order] { return Versioned[Order]{o.Cents, o} }

// Shapes stores anonymous and generic structs as values and as keys.
var Shapes = Module("Shapes", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*orders", HashBy(ItemKey))
	s := topologies.Stream("index")
	s.DeclarePState("$$totals", MapSchema(Object, Object))
	s.DeclarePState("$$latest", MapSchema(Object, ClassOf(Versioned[Order]{})))
	s.Source("*orders", "*order",
		Call(ItemKey, "*order").Out("*key"),
		LocalTransform("$$totals", Key("*key"), NilToVal(Total{}), Term(add, "*order")),
		Call(LabelOf, "*order").Out("*label"),
		HashPartition("*label"),
		LocalTransform("$$latest", Key("*label"), TermVal(Call(versioned, "*order"))))
})

// Fee has two fields with the key "amount". The release stored both.
type Fee struct {
	Cents  int `rama:"amount"`
	Amount int
}

// Fees stores each Fee under the key "last".
var Fees = Module("Fees", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*fees", Random)
	s := topologies.Stream("index")
	s.DeclarePState("$$fees", MapSchema(String, ClassOf(Fee{})))
	s.Source("*fees", "*fee", HashPartition("last"),
		LocalTransform("$$fees", Key("last"), TermVal("*fee")))
})
