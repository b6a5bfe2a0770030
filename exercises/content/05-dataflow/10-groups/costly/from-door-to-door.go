//go:build exercise

// note: grows-with-data
package main

import (
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// Mail delivers a message in a single chain of events. The chain visits one group or person at a time, and carries a
// list of those that remain.
var Mail = Module("Mail", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*members", Random)
	setup.DeclareDepot("*mails", HashBy("to"))

	s := topologies.Stream("core")
	s.DeclarePState("$$groups", MapSchema(String, MapSchema(String, Bool)))
	s.DeclarePState("$$inbox", MapSchema(String, ListSchema(String)))
	s.Source("*members", Keys("*group", "*member"),
		HashPartition("*group"),
		LocalTransform("$$groups", Key("*group", "*member"), TermVal(true)),
	)
	s.Source("*mails", Keys("*to", "*text"),
		Loop(In("*left", L{"*to"}),
			Filter(ops.Not(ops.IsEmpty("*left"))),
			ops.First("*left").Out("*name"),
			HashPartition("*name"),
			LocalSelect("$$groups", Subselect(Key("*name"), MapKeys)).Out("*members"),
			If(ops.IsEmpty("*members"),
				LocalSelect("$$inbox", Key("*name")).Out("*mails"),
				If(ops.Not(ops.Contains("*mails", "*text")),
					LocalTransform("$$inbox", Key("*name"), AfterElem, TermVal("*text")),
				),
			),
			Continue(ops.Concat("*members", ops.Next("*left"))),
		),
	)
})
