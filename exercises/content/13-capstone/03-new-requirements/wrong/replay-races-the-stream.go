//go:build exercise

// finding: late-retry-miscounted
package main

import (
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

func accounts(setup *Setup, t *Topologies) {
	setup.DeclareDepot("*renames", HashBy("name"))
	s := t.Stream("accounts")
	s.DeclarePState("$$acks", MapSchema(String, String))
	s.DeclarePState("$$owners", MapSchema(String, FixedKeys{"user": String, "claims": SetSchema(String)}))
	s.DeclarePState("$$names", MapSchema(String, FixedKeys{"name": String, "claim": String}))
	s.DeclarePState("$$replaced", MapSchema(String, FixedKeys{"name": String, "claim": String}))
	s.Source("*renames", Keys("*id", "*user", "*name"),
		LocalSelect("$$acks", Key("*id")).Out("*known"),
		If(ops.IsNil("*known"),
			LocalSelect("$$owners", Key("*name", "user")).Out("*owner"),
			If(Or(ops.IsNil("*owner"), ops.Eq("*owner", "*user")),
				LocalTransform("$$owners", Key("*name", "user"), TermVal("*user")),
				LocalTransform("$$owners", Key("*name", "claims"), NoneElem, TermVal("*id")),
				LocalTransform("$$acks", Key("*id"), TermVal("ok")),
			).Else(
				LocalTransform("$$acks", Key("*id"), TermVal("taken")),
			),
		),
		LocalSelect("$$acks", Key("*id")).Out("*ack"),
		AckReturn("*ack"),
		Filter(ops.Eq("*ack", "ok")),
		HashPartition("*user"),
		LocalSelect("$$replaced", Key("*id")).Out("*done"),
		If(ops.IsNil("*done"),
			LocalSelect("$$names", Key("*user")).Out("*current"),
			LocalTransform("$$replaced", Key("*id"), TermVal(Or("*current", M{}))),
			LocalTransform("$$names", Key("*user"), TermVal(M{"name": "*name", "claim": "*id"})),
		),
		LocalSelect("$$replaced", Key("*id")).Out(KeysAs(M{"*old": "name", "*claim": "claim"})),
		Filter("*old"),
		HashPartition("*old"),
		LocalTransform("$$owners", Must("*old", "claims"), SetElem("*claim"), None),
		LocalTransform("$$owners", Must("*old"), Selected(Key("claims"), Pred(ops.IsEmpty)), None),
	)
	t.Query("nameOf", In("*user"), "*name",
		HashPartition("*user"),
		LocalSelect("$$names", Key("*user", "name")).Out("*name"),
		OriginPartition(),
	)
	t.Query("ownerOf", In("*name"), "*user",
		HashPartition("*name"),
		LocalSelect("$$owners", Key("*name", "user")).Out("*user"),
		OriginPartition(),
	)
}

func page(rows [][]any) M {
	texts := L{}
	var next any
	for _, r := range rows {
		texts = append(L{r[1]}, texts...)
	}
	if len(rows) == 10 {
		next = rows[0][0]
	}
	return M{"texts": texts, "next": next}
}

func posts(setup *Setup, t *Topologies) {
	setup.DeclareDepot("*posts", HashBy("user"))
	setup.DeclareDepot("*deletes", HashBy("user"))
	setup.DeclareDepot("*changes", Disallow)
	s := t.Stream("posts")
	s.DeclarePState("$$posts", MapSchema(String, FixedKeys{"ack": String, "seq": Long, "tag": String}))
	s.DeclarePState("$$last", MapSchema(String, Long))
	s.DeclarePState("$$feeds", MapSchema(String, MapSchema(Long, String).Subindexed()))
	s.Source("*posts", Keys("*id", "*user", "*tag", "*text"),
		LocalSelect("$$posts", Key("*id")).Out("*known"),
		If(ops.IsNil("*known"),
			LocalSelect("$$names", Key("*user")).Out("*account"),
			If("*account",
				LocalTransform("$$last", Key("*user"), NilToVal(0), Term(ops.Inc)),
				LocalSelect("$$last", Key("*user")).Out("*seq"),
				LocalTransform("$$feeds", Key("*user", "*seq"), TermVal("*text")),
				LocalTransform("$$posts", Key("*id"), TermVal(M{"ack": "ok", "seq": "*seq", "tag": "*tag"})),
			).Else(
				LocalTransform("$$posts", Key("*id"), TermVal(M{"ack": "no account"})),
			),
		),
		LocalSelect("$$posts", Key("*id", "ack")).Out("*ack"),
		AckReturn("*ack"),
		Filter(ops.Eq("*ack", "ok")),
		HashPartition("*user"),
		DepotAppend("*changes", M{"id": "*id", "tag": "*tag", "delta": 1}),
	)
	s.Source("*deletes", Keys("*id", "*user"),
		LocalSelect("$$posts", Must("*id")).Out(Keys("*seq", "*tag")),
		Filter("*seq"),
		LocalTransform("$$feeds", Key("*user", "*seq"), None),
		HashPartition("*user"),
		DepotAppend("*changes", M{"id": "*id", "tag": "*tag", "delta": -1}),
	)
	mb := t.Microbatch("tags")
	mb.DeclarePState("$$seen", MapSchema(String, Bool))
	mb.DeclarePState("$$counts", MapSchema(String, Long))
	mb.Source("*changes", "%changes", Batch(
		Invoke("%changes").Out(Keys("*id", "*tag", "*delta")),
		ops.Str("*delta", " ", "*id").Out("*key"),
		LocalSelect("$$seen", Key("*key"), Pred(ops.IsNil)),
		LocalTransform("$$seen", Key("*key"), TermVal(true)),
		HashPartition("*tag"),
		Compound("$$counts", M{"*tag": aggs.Sum("*delta")}),
	))
	t.Query("feed", In("*user", "*cursor"), "*page",
		HashPartition("*user"),
		Or("*cursor", 1<<60).Out("*before"),
		LocalSelect("$$feeds", Key("*user"), Subselect(SortedMapRangeTo("*before", RangeOptions{Max: 10}), All)).Out("*rows"),
		Call(page, "*rows").Out("*page"),
		OriginPartition(),
	)
	t.Query("count", In("*tag"), "*n",
		HashPartition("*tag"),
		LocalSelect("$$counts", Key("*tag"), NilToVal(0)).Out("*n"),
		OriginPartition(),
	)
}

var Blog = Module("Blog", func(setup *Setup, t *Topologies) {
	accounts(setup, t)
	posts(setup, t)
})

func newPosts(setup *Setup, t *Topologies) {
	setup.DeclareDepot("*posts", HashBy("user"))
	setup.DeclareDepot("*deletes", HashBy("user"))
	setup.DeclareDepot("*changes", Disallow)
	s := t.Stream("posts")
	s.DeclarePState("$$posts", MapSchema(String, FixedKeys{"ack": String, "seq": Long, "tag": String, "tags": ListSchema(String)}))
	s.DeclarePState("$$last", MapSchema(String, Long))
	s.DeclarePState("$$feeds", MapSchema(String, MapSchema(Long, String).Subindexed()))
	s.Source("*posts", Keys("*id", "*user", "*tag", "*tags", "*text"),
		LocalSelect("$$posts", Key("*id")).Out("*known"),
		If(ops.IsNil("*known"),
			LocalSelect("$$names", Key("*user")).Out("*account"),
			If("*account",
				LocalTransform("$$last", Key("*user"), NilToVal(0), Term(ops.Inc)),
				LocalSelect("$$last", Key("*user")).Out("*seq"),
				LocalTransform("$$feeds", Key("*user", "*seq"), TermVal("*text")),
				LocalTransform("$$posts", Key("*id"), TermVal(M{"ack": "ok", "seq": "*seq", "tag": "*tag", "tags": "*tags"})),
			).Else(
				LocalTransform("$$posts", Key("*id"), TermVal(M{"ack": "no account"})),
			),
		),
		LocalSelect("$$posts", Key("*id", "ack")).Out("*ack"),
		AckReturn("*ack"),
		Filter(ops.Eq("*ack", "ok")),
		HashPartition("*user"),
		DepotAppend("*changes", M{"id": "*id", "user": "*user", "tag": "*tag", "tags": "*tags", "delta": 1}),
	)
	s.Source("*deletes", Keys("*id", "*user"),
		LocalSelect("$$posts", Must("*id")).Out(Keys("*seq", "*tag", "*tags")),
		Filter("*seq"),
		LocalTransform("$$feeds", Key("*user", "*seq"), None),
		HashPartition("*user"),
		DepotAppend("*changes", M{"id": "*id", "user": "*user", "tag": "*tag", "tags": "*tags", "delta": -1}),
	)
	mb := t.Microbatch("tags")
	mb.DeclarePState("$$seen", MapSchema(String, Bool))
	mb.DeclarePState("$$counts", MapSchema(String, Long))
	mb.Source("*changes", "%changes", Batch(
		Invoke("%changes").Out(Keys("*id", "*tag", "*tags", "*delta")),
		ops.Str("*delta", " ", "*id").Out("*key"),
		LocalSelect("$$seen", Key("*key"), Pred(ops.IsNil)),
		LocalTransform("$$seen", Key("*key"), TermVal(true)),
		ops.Explode(IfExpr("*tag", L{"*tag"}, "*tags")).Out("*one"),
		HashPartition("*one"),
		Compound("$$counts", M{"*one": aggs.Sum("*delta")}),
	))
	by := t.Microbatch("by-user")
	by.DeclarePState("$$counted", MapSchema(String, Bool))
	by.DeclarePState("$$userCounts", MapSchema(String, MapSchema(String, Long).Subindexed()))
	by.SourceWith(SourceOptions{Depot: "*posts", StartFrom: Beginning}, "%batch",
		Invoke("%batch").Out(Keys("*id", "*user")),
		LocalSelect("$$posts", Must("*id")).Out(Keys("*tag", "*tags")),
		ops.Str("posts ", "*id").Out("*key"),
		LocalSelect("$$counted", Key("*key"), Pred(ops.IsNil)),
		LocalTransform("$$counted", Key("*key"), TermVal(true)),
		ops.Explode(IfExpr("*tag", L{"*tag"}, "*tags")).Out("*each"),
		Compound("$$userCounts", M{"*user": M{"*each": aggs.Sum(1)}}),
	)
	by.SourceWith(SourceOptions{Depot: "*deletes", StartFrom: Beginning}, "%batch",
		Invoke("%batch").Out(Keys("*id", "*user")),
		LocalSelect("$$posts", Must("*id")).Out(Keys("*tag", "*tags")),
		ops.Str("deletes ", "*id").Out("*key"),
		LocalSelect("$$counted", Key("*key"), Pred(ops.IsNil)),
		LocalTransform("$$counted", Key("*key"), TermVal(true)),
		ops.Explode(IfExpr("*tag", L{"*tag"}, "*tags")).Out("*each"),
		Compound("$$userCounts", M{"*user": M{"*each": aggs.Sum(-1)}}),
	)
	t.Query("countOf", In("*user", "*tag"), "*n",
		HashPartition("*user"),
		LocalSelect("$$userCounts", Key("*user", "*tag"), NilToVal(0)).Out("*n"),
		OriginPartition(),
	)
	t.Query("feed", In("*user", "*cursor"), "*page",
		HashPartition("*user"),
		Or("*cursor", 1<<60).Out("*before"),
		LocalSelect("$$feeds", Key("*user"), Subselect(SortedMapRangeTo("*before", RangeOptions{Max: 10}), All)).Out("*rows"),
		Call(page, "*rows").Out("*page"),
		OriginPartition(),
	)
	t.Query("count", In("*tag"), "*n",
		HashPartition("*tag"),
		LocalSelect("$$counts", Key("*tag"), NilToVal(0)).Out("*n"),
		OriginPartition(),
	)
}

var NewBlog = Module("Blog", func(setup *Setup, t *Topologies) {
	accounts(setup, t)
	newPosts(setup, t)
})
