//go:build exercise

package main

import (
	"context"
	"fmt"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

// faultyVersions replace one statement of the module each. The learner sees its code once the version is caught.
var faultyVersions = []struct {
	at   string
	by   Stmt
	code string
	// requirement is the number of the requirement that the version violates.
	requirement int
}{
	{"free", Do(), `a booking lacks Filter(ops.IsNil("*booking"))`, 1},
	{"add code", Do(), `a booking never writes to $$codes`, 3},
	{"remove code", Do(), `a cancellation never writes to $$codes`, 3},
	{"add code", LocalTransform("$$codes", Key("*code"), TermVal("*user")), `$$codes gets TermVal("*user")`, 3},
	{"own", Filter("*booking"), `a cancellation checks only Filter("*booking")`, 2},
	{"own", Filter(false), `a cancellation stops at Filter(false)`, 2},
	{"free", Filter(And(ops.IsNil("*booking"), ops.Eq("*seat", "A1"))), `a booking also needs ops.Eq("*seat", "A1")`, 1},
	{"free", Do(If("*booking",
		HashPartition(ops.Get("*booking", "code")),
		LocalTransform("$$codes", Key(ops.Get("*booking", "code")), None),
		HashPartition("*seat"),
	)), `a booking has no Filter, and removes the previous code`, 1},
}

// theaterWith returns the module with one statement replaced.
func theaterWith(at string, by Stmt) *ModuleDef {
	stmt := func(name string, correct Stmt) Stmt {
		if name == at {
			return by
		}
		return correct
	}
	return Module("Theater", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*requests", HashBy("seat"))
		mb := topologies.Microbatch("core")
		mb.DeclarePState("$$seats", MapSchema(String, FixedKeys{"user": String, "code": String}))
		mb.DeclarePState("$$codes", MapSchema(String, String))
		mb.Source("*requests", "%requests",
			Invoke("%requests").Out(Keys("*seat", "*user", "*cancel")),
			LocalSelect("$$seats", Key("*seat")).Out("*booking"),
			If("*cancel",
				stmt("own", Filter(ops.Eq(ops.Get("*booking", "user"), "*user"))),
				LocalTransform("$$seats", Key("*seat"), None),
				ops.Get("*booking", "code").Out("*code"),
				HashPartition("*code"),
				stmt("remove code", LocalTransform("$$codes", Key("*code"), None)),
			).Else(
				stmt("free", Filter(ops.IsNil("*booking"))),
				ops.Str(ops.NewUUID()).Out("*code"),
				LocalTransform("$$seats", Key("*seat"), TermVal(M{"user": "*user", "code": "*code"})),
				HashPartition("*code"),
				stmt("add code", LocalTransform("$$codes", Key("*code"), TermVal("*seat"))),
			),
		)
	})
}

func searchIn(t *grade.T, m *ModuleDef, inputs int) *grade.Violation {
	return t.Search(grade.Search{Inputs: inputs, Main: func(ctx context.Context) error {
		c := NewCluster()
		defer c.Close()
		if err := c.Launch(ctx, m, Launch{Tasks: 2}); err != nil {
			return err
		}
		Rules(c)
		for _, r := range []Request{
			{"A1", "alice", false}, {"A1", "bob", false}, {"A2", "alice", false}, {"A1", "bob", true},
			{"A1", "alice", true}, {"A1", "carol", false},
		} {
			if _, err := c.Depot("Theater", "*requests").Append(ctx, r); err != nil {
				return err
			}
		}
		return nil
	}})
}

func Grade(t *grade.T) {
	holds := func(inputs int) bool {
		v := searchIn(t, theaterWith("", nil), inputs)
		t.Check("your invariants hold for the correct module", func(k *grade.C) { k.NoViolation(v) })
		return v == nil
	}
	if !holds(0) {
		return
	}
	caught := 0
	for i, version := range faultyVersions {
		name := fmt.Sprintf("version %d is caught", i+1)
		v := searchIn(t, theaterWith(version.at, version.by), 0)
		if v != nil && v.Code == "invariant" {
			name, caught = name+": "+version.code, caught+1
		}
		t.Check(name, func(k *grade.C) {
			const missed = "Version %d violates requirement %d, but no invariant fails on the requests that you assume."
			if v == nil && version.requirement == 3 {
				k.Fail("codes-unchecked", missed, i+1, version.requirement)
			} else if v == nil {
				k.Fail("seats-unchecked", missed, i+1, version.requirement)
			} else if v.Code != "invariant" {
				k.NoViolation(v)
			}
		})
	}
	if caught == len(faultyVersions) {
		holds(100)
	}
}
