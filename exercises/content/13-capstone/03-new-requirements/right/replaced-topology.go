//go:build exercise

package main

import (
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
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
		Filter(ops.Eq("*nu", "*user")),
		Filter(ops.Le("*nv", "*fv")),
		LocalTransform("$$names", Key("*fn"), None),
	)
	t.Query("nameOf", In("*user"), "*n", HashPartition("*user"),
		LocalSelect("$$users", Key("*user", "name")).Out("*n"), OriginPartition())
	t.Query("ownerOf", In("*name"), "*u", HashPartition("*name"),
		LocalSelect("$$names", Key("*name", "user")).Out("*u"), OriginPartition())
}

type post struct {
	Pos  int64
	Tag  string
	Gone bool
}

func page(texts []any, keys []any) M {
	if len(keys) == 0 {
		return M{"texts": L{}, "next": nil}
	}
	return M{"texts": texts, "next": keys[len(keys)-1]}
}

func model(setup *Setup, t *Topologies) {
	setup.DeclareDepot("*posts", HashBy("user"))
	setup.DeclareDepot("*deletes", HashBy("user"))
	setup.DeclareDepot("*events", Disallow)
	s := t.Stream("posting")
	s.DeclarePState("$$pos", MapSchema(String, Long))
	s.DeclarePState("$$meta", MapSchema(String, FixedKeys{"ack": String, "pos": Long, "tag": String}))
	s.DeclarePState("$$feed", MapSchema(String, MapSchema(Long, String).Subindexed()))
	s.Source("*posts", Keys("*id", "*user", "*tag", "*text"),
		LocalSelect("$$meta", Key("*id", "ack")).Out("*a0"),
		If(ops.IsNil("*a0"),
			LocalSelect("$$users", Key("*user", "name")).Out("*nm"),
			If("*nm",
				LocalTransform("$$pos", Key("*user"), NilToVal(1000000000), Term(ops.Dec)),
				LocalSelect("$$pos", Key("*user")).Out("*p"),
				LocalTransform("$$feed", Key("*user", "*p"), TermVal("*text")),
				LocalTransform("$$meta", Key("*id"), TermVal(M{"ack": "ok", "pos": "*p", "tag": "*tag"})),
			).Else(LocalTransform("$$meta", Key("*id"), TermVal(M{"ack": "no account"}))),
		),
		LocalSelect("$$meta", Key("*id", "ack")).Out("*a"),
		AckReturn("*a"),
		Filter(ops.Eq("*a", "ok")),
		HashPartition("*user"),
		DepotAppend("*events", M{"id": "*id", "user": "*user", "tag": "*tag", "del": false}),
	)
	s.Source("*deletes", Keys("*id", "*user"),
		LocalSelect("$$meta", Key("*id")).Out(Keys("*pos", "*tag")),
		Filter("*pos"),
		LocalTransform("$$feed", Key("*user", "*pos"), None),
		HashPartition("*user"),
		DepotAppend("*events", M{"id": "*id", "user": "*user", "tag": "*tag", "del": true}),
	)
	t.Query("feed", In("*user", "*cursor"), "*page", HashPartition("*user"),
		LocalSelect("$$feed", Key("*user"), SortedMapRangeFrom(ops.Inc(Or("*cursor", 0)), RangeOptions{Max: 10})).Out("*m"),
		Call(page, ops.MapVals("*m"), ops.MapKeys("*m")).Out("*page"),
		OriginPartition())
	mb := t.Microbatch("tags")
	mb.DeclarePState("$$state", MapSchema(String, String))
	mb.DeclarePState("$$tags", MapSchema(String, Long))
	mb.Source("*events", "%e", Batch(
		Invoke("%e").Out(Keys("*id", "*tag", "*del")),
		LocalSelect("$$state", Key("*id")).Out("*st"),
		Filter(IfExpr("*del", ops.Eq("*st", "live"), ops.IsNil("*st"))),
		LocalTransform("$$state", Key("*id"), TermVal(IfExpr("*del", "gone", "live"))),
		Let(IfExpr("*del", -1, 1)).Out("*d"),
		HashPartition("*tag"),
		Compound("$$tags", M{"*tag": aggs.Sum("*d")}),
	))
	t.Query("count", In("*tag"), "*n", HashPartition("*tag"),
		LocalSelect("$$tags", Key("*tag"), NilToVal(0)).Out("*n"), OriginPartition())
}

var Blog = Module("Blog", func(setup *Setup, t *Topologies) {
	client(setup, t)
	model(setup, t)
})

func norm(tag any, tags any) any {
	if tag != nil {
		return L{tag}
	}
	return tags
}

func model2(setup *Setup, t *Topologies) {
	setup.DeclareDepot("*posts", HashBy("user"))
	setup.DeclareDepot("*deletes", HashBy("user"))
	setup.DeclareDepot("*events", Disallow)
	s := t.Stream("posting")
	s.DeclarePState("$$pos", MapSchema(String, Long))
	s.DeclarePState("$$meta", MapSchema(String, FixedKeys{"ack": String, "pos": Long, "tag": String, "tags": ListSchema(String)}))
	s.DeclarePState("$$feed", MapSchema(String, MapSchema(Long, String).Subindexed()))
	s.Source("*posts", Keys("*id", "*user", "*tag", "*tags", "*text"),
		Call(norm, "*tag", "*tags").Out("*ts"),
		LocalSelect("$$meta", Key("*id", "ack")).Out("*a0"),
		If(ops.IsNil("*a0"),
			LocalSelect("$$users", Key("*user", "name")).Out("*nm"),
			If("*nm",
				LocalTransform("$$pos", Key("*user"), NilToVal(1000000000), Term(ops.Dec)),
				LocalSelect("$$pos", Key("*user")).Out("*p"),
				LocalTransform("$$feed", Key("*user", "*p"), TermVal("*text")),
				LocalTransform("$$meta", Key("*id"), TermVal(M{"ack": "ok", "pos": "*p", "tags": "*ts"})),
			).Else(LocalTransform("$$meta", Key("*id"), TermVal(M{"ack": "no account"}))),
		),
		LocalSelect("$$meta", Key("*id", "ack")).Out("*a"),
		AckReturn("*a"),
		Filter(ops.Eq("*a", "ok")),
		HashPartition("*user"),
		DepotAppend("*events", M{"id": "*id", "user": "*user", "tags": "*ts", "del": false}),
	)
	s.Source("*deletes", Keys("*id", "*user"),
		LocalSelect("$$meta", Key("*id")).Out(Keys("*pos", "*tag", "*tags")),
		Call(norm, "*tag", "*tags").Out("*ts"), // del
		Filter("*pos"),
		LocalTransform("$$feed", Key("*user", "*pos"), None),
		HashPartition("*user"),
		DepotAppend("*events", M{"id": "*id", "user": "*user", "tags": "*ts", "del": true}),
	)
	t.Query("feed", In("*user", "*cursor"), "*page", HashPartition("*user"),
		LocalSelect("$$feed", Key("*user"), SortedMapRangeFrom(ops.Inc(Or("*cursor", 0)), RangeOptions{Max: 10})).Out("*m"),
		Call(page, ops.MapVals("*m"), ops.MapKeys("*m")).Out("*page"),
		OriginPartition())
	mb := t.Microbatch("tags2")
	mb.DeclarePState("$$state", MapSchema(String, String))
	mb.DeclarePState("$$tags", MapSchema(String, Long))
	// Nothing reads these two PStates any more, so they can miss the backlog of the topology "tags".
	setup.ConfirmTypeChange("$$state", "missed records of *events")
	setup.ConfirmTypeChange("$$tags", "missed records of *events")
	mb.DeclarePState("$$state3", MapSchema(String, String))
	mb.DeclarePState("$$tags2", MapSchema(String, Long))
	mb.SourceWith(SourceOptions{Depot: "*events", StartFrom: Beginning}, "%e", Batch(
		Invoke("%e").Out(Keys("*id", "*tag", "*tags", "*del")),
		LocalSelect("$$state3", Key("*id")).Out("*st"),
		Filter(IfExpr("*del", ops.Eq("*st", "live"), ops.IsNil("*st"))),
		LocalTransform("$$state3", Key("*id"), TermVal(IfExpr("*del", "gone", "live"))),
		Let(IfExpr("*del", -1, 1)).Out("*d"),
		ops.Explode(Call(norm, "*tag", "*tags")).Out("*t"),
		HashPartition("*t"),
		Compound("$$tags2", M{"*t": aggs.Sum("*d")}),
	))
	b := t.Microbatch("byuser")
	b.DeclarePState("$$state2", MapSchema(String, String))
	b.DeclarePState("$$byUser", MapSchema(String, MapSchema(String, Long).Subindexed()))
	b.SourceWith(SourceOptions{Depot: "*events", StartFrom: Beginning}, "%e",
		Invoke("%e").Out(Keys("*id", "*user", "*tag", "*tags", "*del")),
		LocalSelect("$$state2", Key("*id")).Out("*s2"),
		Filter(IfExpr("*del", ops.Eq("*s2", "live"), ops.IsNil("*s2"))),
		LocalTransform("$$state2", Key("*id"), TermVal(IfExpr("*del", "gone", "live"))),
		ops.Explode(Call(norm, "*tag", "*tags")).Out("*u"),
		Compound("$$byUser", M{"*user": M{"*u": aggs.Sum(IfExpr("*del", -1, 1))}}),
	)
	t.Query("countOf", In("*user", "*tag"), "*n", HashPartition("*user"),
		LocalSelect("$$byUser", Key("*user", "*tag"), NilToVal(0)).Out("*n"), OriginPartition())
	t.Query("count", In("*tag"), "*n", HashPartition("*tag"),
		LocalSelect("$$tags2", Key("*tag"), NilToVal(0)).Out("*n"), OriginPartition())
}

var NewBlog = Module("Blog", func(setup *Setup, t *Topologies) {
	client(setup, t)
	model2(setup, t)
})
