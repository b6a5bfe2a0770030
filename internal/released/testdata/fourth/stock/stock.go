// Package stock has the modules that wrote the data in the parent directory. They store structs in every position.
package stock

import (
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// Slot is a partitioning key, a map key and a set element.
type Slot struct{ Shop, SKU string }

// Shipment is the first version of Delivery.
type Shipment struct {
	Slot   Slot
	Dozens int
}

// Delivery is a depot record and a PState value.
type Delivery struct {
	Slot  Slot
	Count int `rama:"units"`
}

// NthDelivery returns the nth record of the depot.
func NthDelivery(n int) Delivery {
	return Delivery{Slot{"north", []string{"tea", "rice", "salt", "oil"}[n%4]}, 12 * n}
}

func toDelivery(v any) any {
	var old Shipment
	if r := v.(*Record); r.As(&old) == nil && old.Dozens > 0 {
		return Delivery{old.Slot, 12 * old.Dozens}
	}
	return v
}

// Original is the first version of Stock. It only collects Shipments.
var Original = Module("Stock", func(setup *Setup, _ *Topologies) { setup.DeclareDepot("*in", HashBy("slot")) })

// Stock migrates the depot to Deliveries, and indexes them. A record that is processed twice changes $$units.
var Stock = Module("Stock", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*in", HashBy("slot"), DepotMigration("deliveries", toDelivery))
	s := topologies.Stream("index")
	s.DeclarePState("$$units", MapSchema(ClassOf(Slot{}), Long))
	s.DeclarePState("$$latest", MapSchema(Object, ClassOf(Delivery{})))
	s.DeclarePState("$$slots", MapSchema(String, FixedKeys{
		"plain": SetSchema(ClassOf(Slot{})), "subindexed": SetSchema(ClassOf(Slot{})).Subindexed(),
	}))
	s.SourceWith(SourceOptions{Depot: "*in", StartFrom: Beginning}, "*delivery",
		ops.Identity("*delivery").Out(Keys("*slot", "*units")),
		LocalTransform("$$units", Key("*slot"), NilToVal(0), Term(ops.Plus, "*units")),
		LocalTransform("$$latest", Key("*slot"), TermVal("*delivery")),
		HashPartition("north"),
		LocalTransform("$$slots", Key("north", "plain"), NoneElem, TermVal("*slot")),
		LocalTransform("$$slots", Key("north", "subindexed"), NoneElem, TermVal("*slot")),
	)
})

// Audit adds up the units through a mirror, with both kinds of topology. A wrong cursor changes the sums.
var Audit = Module("Audit", func(setup *Setup, topologies *Topologies) {
	setup.MirrorDepot("*stock", "Stock", "*in")
	source := SourceOptions{Depot: "*stock", StartFrom: Beginning}
	s := topologies.Stream("stream")
	s.DeclarePState("$$streamed", MapSchema(String, Long))
	s.SourceWith(source, Keys("*units"), HashPartition("sum"),
		LocalTransform("$$streamed", Key("sum"), NilToVal(0), Term(ops.Plus, "*units")))
	m := topologies.Microbatch("microbatch")
	m.DeclarePState("$$batched", MapSchema(String, Long))
	m.SourceWith(source, "%records", Invoke("%records").Out(Keys("*units")), HashPartition("sum"),
		LocalTransform("$$batched", Key("sum"), NilToVal(0), Term(ops.Plus, "*units")))
})
