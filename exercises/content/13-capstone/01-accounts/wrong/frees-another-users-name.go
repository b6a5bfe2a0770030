//go:build exercise

// finding: wrong-name-after-resend
package main

import (
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

type record struct {
	Name string
	V    int64
}

func client(setup *Setup, t *Topologies) {
	setup.DeclareDepot("*renames", HashBy("user"))
	s := t.Stream("acc")
	s.DeclarePState("$$seq", MapSchema(String, Long))
	s.DeclarePState("$$reqs", MapSchema(String, FixedKeys{"v": Long, "free": Object}))
	s.DeclarePState("$$users", MapSchema(String, Object))
	s.DeclarePState("$$names", MapSchema(String, FixedKeys{"user": String, "v": Long}))
	s.DeclarePState("$$answers", MapSchema(String, String))
	s.Source("*renames", Keys("*id", "*user", "*name"),
		LocalSelect("$$reqs", Key("*id", "v")).Out("*v0"),
		If(ops.IsNil("*v0"),
			LocalTransform("$$seq", Key("*user"), NilToVal(0), Term(ops.Inc)),
			LocalSelect("$$seq", Key("*user")).Out("*v"),
			LocalTransform("$$reqs", Key("*id", "v"), TermVal("*v")),
		).Else(Let("*v0").Out("*v")),
		HashPartition("*name"),
		LocalSelect("$$answers", Key("*id")).Out("*a0"),
		If(ops.IsNil("*a0"),
			LocalSelect("$$names", Key("*name")).Out(KeysAs(M{"*ou": "user", "*ov": "v"})),
			If(Or(ops.IsNil("*ou"), ops.Eq("*ou", "*user")),
				LocalTransform("$$names", Key("*name"), TermVal(M{"user": "*user", "v": ops.Max("*v", Or("*ov", 0))})),
				Let("ok").Out("*a"),
			).Else(Let("taken").Out("*a")),
			LocalTransform("$$answers", Key("*id"), TermVal("*a")),
		).Else(Let("*a0").Out("*a")),
		AckReturn("*a"),
		Filter(ops.Eq("*a", "ok")),
		HashPartition("*user"),
		LocalSelect("$$reqs", Key("*id", "free")).Out("*f0"),
		If(ops.IsNil("*f0"),
			LocalSelect("$$users", Key("*user"), NilToVal(M{"v": 0})).Out("*cur"),
			If(ops.Gt("*v", ops.Get("*cur", "v")),
				LocalTransform("$$users", Key("*user"), TermVal(M{"name": "*name", "v": "*v"})),
				Let("*cur").Out("*f"),
			).Else(Let(M{"name": "*name", "v": "*v"}).Out("*f")),
			LocalTransform("$$reqs", Key("*id", "free"), TermVal("*f")),
		).Else(Let("*f0").Out("*f")),
		Let("*f").Out(KeysAs(M{"*fn": "name", "*fv": "v"})),
		Filter("*fn"),
		HashPartition("*fn"),
		LocalSelect("$$names", Key("*fn")).Out(KeysAs(M{"*nu": "user", "*nv": "v"})),
		Filter("*nu"),
		Filter(ops.Le("*nv", "*fv")),
		LocalTransform("$$names", Key("*fn"), None),
	)
	t.Query("nameOf", In("*user"), "*n", HashPartition("*user"),
		LocalSelect("$$users", Key("*user", "name")).Out("*n"), OriginPartition())
	t.Query("ownerOf", In("*name"), "*u", HashPartition("*name"),
		LocalSelect("$$names", Key("*name", "user")).Out("*u"), OriginPartition())
}

var Blog = Module("Blog", client)
