// Package usage has modules that v0.12.0 has updated in ways that later releases refuse. See ../write/main.go.
package usage

import (
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// Charge is the record of the module Usage.
type Charge struct{ ID, Units int }

// Records is the number of Charges. A migration with Stuck stops at the one with the ID StuckAt.
const Records, StuckAt = 20, 8

// Usage returns a module that stores Charges in a depot and a PState. The functions are those of their migrations, or
// nil. confirmed holds confirmations for the depot.
func Usage(depot, pstate any, confirmed ...string) *ModuleDef {
	return Module("Usage", func(setup *Setup, topologies *Topologies) {
		setup.DeclareTypes(Charge{})
		options, schema := []Option{}, Schema(Object)
		if depot != nil {
			options = append(options, DepotMigration("m", depot))
		}
		if pstate != nil {
			schema = Migrated(Object, "m", pstate)
		}
		for _, name := range confirmed {
			setup.ConfirmTypeChange("*charges", name)
		}
		setup.DeclareDepot("*charges", Random, options...)
		s := topologies.Stream("core")
		s.DeclarePState("$$charges", MapSchema(Long, schema))
		s.Source("*charges", "*charge", ops.Identity("*charge").Out(Keys("*id")),
			LocalTransform("$$charges", Key("*id"), TermVal("*charge")))
	})
}

// Convert turns a Charge into a Map with the key "billed".
func Convert(r map[any]any) any {
	r["billed"] = true
	return r
}

// Drop drops every record that it receives.
func Drop(map[any]any) any { return Tombstone }

// Stuck returns a function that fails for one Charge, and calls f for the others.
func Stuck(f func(map[any]any) any) func(map[any]any) any {
	return func(r map[any]any) any {
		if Equal(r["id"], StuckAt) {
			panic("stuck")
		}
		return f(r)
	}
}

// Sales returns a module whose depot is partitioned by a function that returns a key of the record.
func Sales(key string) *ModuleDef {
	return Module("Sales", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*sales", HashBy(func(sale map[string]any) any { return sale[key] }))
		s := topologies.Stream("core")
		s.DeclarePState("$$sold", MapSchema(Long, Long))
		s.Source("*sales", Keys("*user"), LocalTransform("$$sold", Key("*user"), NilToVal(0), Term(ops.Inc)))
	})
}

// Profile lacks the key "note" of the first version of Profiles.
type Profile struct{ ID int }

// Profiles returns a module with fixed keys. A function converts them to Profiles, and is nil in the first version.
func Profiles(convert func(Profile) Profile) *ModuleDef {
	return Module("Profiles", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*profiles", Random)
		schema := Schema(FixedKeys{"id": Long, "note": String})
		if convert != nil {
			schema = Migrated(ClassOf(Profile{}), "struct", convert)
		}
		s := topologies.Stream("core")
		s.DeclarePState("$$profiles", MapSchema(Long, schema))
		s.Source("*profiles", "*p", ops.Identity("*p").Out(Keys("*id")),
			LocalTransform("$$profiles", Key("*id"), TermVal("*p")))
	})
}

// StuckProfile fails for one profile, and returns the others.
func StuckProfile(p Profile) Profile {
	if p.ID == StuckAt {
		panic("stuck")
	}
	return p
}
