// Package main has the module that the probes of clients and commands use.
package main

import (
	"context"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// Entry is a record. A Map with the same keys also works.
type Entry struct {
	Key   string
	Value any
}

// Log stores the latest value of each key, and counts the entries.
var Log = Module("Log", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*entries", HashBy("key"))
	s := topologies.Stream("latest")
	s.DeclarePState("$$latest", MapSchema(String, Object))
	s.DeclarePState("$$attempts", MapSchema(String, Long))
	s.Source("*entries", Keys("*key", "*value"), LocalTransform("$$latest", Key("*key"), TermVal("*value")),
		Compound("$$attempts", M{"*key": aggs.Count()}), AckReturn("*value"))
	m := topologies.Microbatch("counts")
	m.DeclarePState("$$counts", MapSchema(String, Long))
	m.Source("*entries", "%entries", Invoke("%entries").Out(Keys("*key")), Compound("$$counts", M{"*key": aggs.Count()}))
	topologies.Query("echo", In("*v"), "*out", ops.Identity("*v").Out("*out"), OriginPartition())
})

// Main gives run and review something to report: a retry makes $$attempts wrong.
func Main(ctx context.Context) error {
	c := NewCluster()
	defer c.Close()
	if err := c.Launch(ctx, Log, Launch{Tasks: 2}); err != nil {
		return err
	}
	for _, key := range []string{"a", "b", "a"} {
		if _, err := c.Depot("Log", "*entries").Append(ctx, Entry{key, 1}); err != nil {
			return err
		}
	}
	_, err := c.PState("Log", "$$attempts").SelectOne(ctx, Key("a"))
	return err
}
