package main

import (
	"fmt"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

type Name string

type Audit struct {
	By    string
	Cache string `rama:"-"`
}

type Box struct{ V any }

func typed(v any) string { return fmt.Sprintf("%T %v", v, v) }

// read stores v, and reads it into dst with the given method.
func (p *probe) read(method string, schema Schema, v, dst any) {
	if method == "TestPState" {
		state := NewTestPState(MapSchema(String, schema))
		defer state.Close()
		check(state.Transform(Key("k"), TermVal(Lit(v))))
		check(state.SelectInto(dst, Key("k")))
		return
	}
	c := NewCluster()
	defer c.Close()
	check(c.Launch(p.ctx, Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*in", Random)
		s := topologies.Stream("core")
		s.DeclarePState("$$p", MapSchema(String, schema))
		s.Source("*in", Keys("*v"), LocalTransform("$$p", Key("k"), TermVal("*v")), AckReturn("*v"))
		topologies.Query("echo", In("*v"), "*out", ops.Identity("*v").Out("*out"), OriginPartition())
	}), Launch{Tasks: 1}))
	acks, err := c.Depot("M", "*in").Append(p.ctx, Box{v})
	check(err)
	switch method {
	case "SelectInto":
		check(c.PState("M", "$$p").SelectInto(p.ctx, dst, Key("k")))
	case "SelectAllInto":
		check(c.PState("M", "$$p").SelectAllInto(p.ctx, dst, Key("k"), All))
	case "InvokeInto":
		check(c.Query("M", "echo").InvokeInto(p.ctx, dst, v))
	case "Acks.Into":
		found, err := acks.Into("core", dst)
		check(err)
		p.show("found", found)
	}
}

var values probes
