//go:build exercise

package main

import (
	"math"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

var Blog = Module("Blog", func(setup *Setup, topologies *Topologies) {
	accounts(setup, topologies)
	posts(setup, topologies)
	counts(topologies)
})

// NewBlog migrates nothing: a post's "tag" is a string or a list. A stream topology replays the notices.
var NewBlog = Module("Blog", func(setup *Setup, topologies *Topologies) {
	accounts(setup, topologies)
	posts(setup, topologies)
	counts(topologies)
	authors(topologies)
})

// accounts decides each request on the task of its user, after it has tried to lease the name.
func accounts(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*renames", HashBy("user"))

	s := topologies.Stream("accounts")
	s.DeclarePState("$$claims", MapSchema(String, MapSchema(String, String)))
	s.DeclarePState("$$users", MapSchema(String, FixedKeys{"name": String, "claim": String}))
	s.DeclarePState("$$outcomes", MapSchema(String,
		MapSchema(String, FixedKeys{"answer": String, "name": String, "claim": String}).Subindexed()))

	s.Source("*renames", Keys("*id", "*user", "*name"),
		LocalSelect("$$outcomes", Key("*user", "*id")).Out("*earlier"),
		If(ops.IsNil("*earlier"),
			HashPartition("*name"),
			LocalSelect("$$claims", Key("*name"), Subselect(MapVals), View(ops.First)).Out("*owner"),
			Or(ops.IsNil("*owner"), ops.Eq("*owner", "*user")).Out("*leased"),
			If("*leased", LocalTransform("$$claims", Key("*name", "*id"), TermVal("*user"))),
			HashPartition("*user"),
			LocalSelect("$$outcomes", Key("*user", "*id")).Out("*meanwhile"),
			If(And(ops.IsNil("*meanwhile"), "*leased"),
				LocalSelect("$$users", Key("*user"), NilToVal(M{})).Out("*old"),
				LocalTransform("$$outcomes", Key("*user", "*id"), TermVal(ops.Assoc("*old", "answer", "ok"))),
				LocalTransform("$$users", Key("*user"), TermVal(M{"name": "*name", "claim": "*id"})),
			),
			LocalTransform("$$outcomes", Key("*user", "*id"), Pred(ops.IsNil), TermVal(M{"answer": "taken"})),
		),
		LocalSelect("$$outcomes", Key("*user", "*id")).Out("*outcome"),
		AckReturn(ops.Get("*outcome", "answer")),
		LocalSelect("$$users", Key("*user", "claim")).Out("*current"),
		// Release this request's lease and the one that it replaced, unless it is in use.
		ops.Explode(L{M{"name": "*name", "claim": "*id"}, "*outcome"}).Out("*lease"),
		ops.Get("*lease", "claim").Out("*claim"),
		Filter(And("*claim", ops.NotEq("*claim", "*current"))),
		HashPartition(ops.Get("*lease", "name")),
		LocalTransform("$$claims", Key(ops.Get("*lease", "name"), "*claim"), None),
	)

	topologies.Query("nameOf", In("*user"), "*name",
		HashPartition("*user"),
		LocalSelect("$$users", Key("*user", "name")).Out("*name"),
		OriginPartition(),
	)
	topologies.Query("ownerOf", In("*name"), "*user",
		HashPartition("*name"),
		LocalSelect("$$claims", Key("*name"), Subselect(MapVals), View(ops.First)).Out("*user"),
		OriginPartition(),
	)
}

// posts numbers a user's posts downwards, and appends a notice whenever a post may have changed.
func posts(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*posts", HashBy("user"))
	setup.DeclareDepot("*deletes", HashBy("user"))
	setup.DeclareDepot("*notices", Disallow)

	s := topologies.Stream("posts")
	s.DeclarePState("$$answers", MapSchema(String, String))
	s.DeclarePState("$$last", MapSchema(String, Long))
	s.DeclarePState("$$live", MapSchema(String, FixedKeys{"number": Long, "tag": Object}))
	s.DeclarePState("$$feeds", MapSchema(String, MapSchema(Long, String).Subindexed()))

	s.Source("*posts", Keys("*id", "*user", "*tag", "*tags", "*text"),
		LocalSelect("$$users", Key("*user")).Out("*account"),
		LocalSelect("$$answers", Key("*id")).Out("*earlier"),
		Or("*earlier", IfExpr("*account", "ok", "no account")).Out("*answer"),
		LocalTransform("$$answers", Key("*id"), TermVal("*answer")),
		If(And(ops.IsNil("*earlier"), "*account"),
			LocalTransform("$$last", Key("*user"), NilToVal(0), Term(ops.Dec)),
			LocalSelect("$$last", Key("*user")).Out("*number"),
			LocalTransform("$$live", Key("*id"), TermVal(M{"number": "*number", "tag": Or("*tags", "*tag")})),
			LocalTransform("$$feeds", Key("*user", "*number"), TermVal("*text")),
		),
		AckReturn("*answer"),
		HashPartition("*user"),
		DepotAppend("*notices", L{"*user", "*id"}),
	)
	s.Source("*deletes", Keys("*id", "*user"),
		LocalSelect("$$live", Key("*id", "number")).Out("*number"),
		If("*number",
			LocalTransform("$$feeds", Key("*user", "*number"), None),
			LocalTransform("$$live", Key("*id"), None),
		),
		HashPartition("*user"),
		DepotAppend("*notices", L{"*user", "*id"}),
	)

	topologies.Query("feed", In("*user", "*cursor"), "*page",
		HashPartition("*user"),
		LocalSelect("$$feeds", Key("*user"), SortedMapRangeFrom(Or("*cursor", math.MinInt64), RangeOptions{Max: 11}),
			Subselect(All)).Out("*rows"),
		Call(page, "*rows").Out("*page"),
		OriginPartition(),
	)
}

// page uses the eleventh row as the cursor.
func page(rows [][]any) M {
	out, texts := M{}, L{}
	for i, row := range rows {
		if i == 10 {
			out["next"] = row[0]
		} else {
			texts = append(texts, row[1])
		}
	}
	out["texts"] = texts
	return out
}

// counts compares each post with what was counted for it, so a duplicate notice changes nothing.
func counts(topologies *Topologies) {
	mb := topologies.Microbatch("counts")
	mb.DeclarePState("$$counted", MapSchema(String, Object))
	mb.DeclarePState("$$counts", MapSchema(String, Long))
	mb.Source("*notices", "%notices", Batch(
		Invoke("%notices").Out(Elems("*user", "*id")),
		LocalSelect("$$live", Key("*id", "tag")).Out("*now"),
		LocalSelect("$$counted", Key("*id")).Out("*was"),
		LocalTransform("$$counted", Key("*id"), TermVal("*now")),
		ops.Explode(Call(changes, "*was", "*now")).Out(Elems("*tag", "*delta")),
		HashPartition("*tag"),
		Compound("$$counts", M{"*tag": aggs.Sum("*delta")}),
	))
	topologies.Query("count", In("*tag"), "*count",
		HashPartition("*tag"),
		LocalSelect("$$counts", Key("*tag"), NilToVal(0)).Out("*count"),
		OriginPartition(),
	)
}

// changes takes a tag, a list of tags, or nil.
func changes(was, now any) (out []any) {
	for i, v := range []any{was, now} {
		tags, isList := v.([]any)
		if !isList && v != nil {
			tags = []any{v}
		}
		for _, tag := range tags {
			out = append(out, L{tag, 2*i - 1})
		}
	}
	return out
}

func authors(topologies *Topologies) {
	s := topologies.Stream("authors")
	s.DeclarePState("$$indexed", MapSchema(String, Object))
	s.DeclarePState("$$byAuthor", MapSchema(String, MapSchema(String, Long).Subindexed()))
	s.SourceWith(SourceOptions{Depot: "*notices", StartFrom: Beginning}, Elems("*user", "*id"),
		LocalSelect("$$live", Key("*id", "tag")).Out("*now"),
		LocalSelect("$$indexed", Key("*id")).Out("*was"),
		LocalTransform("$$indexed", Key("*id"), TermVal("*now")),
		ops.Explode(Call(changes, "*was", "*now")).Out(Elems("*tag", "*delta")),
		LocalTransform("$$byAuthor", Key("*user", "*tag"), NilToVal(0), Term(ops.Plus, "*delta")),
	)
	topologies.Query("countOf", In("*user", "*tag"), "*count",
		HashPartition("*user"),
		LocalSelect("$$byAuthor", Key("*user", "*tag"), NilToVal(0)).Out("*count"),
		OriginPartition(),
	)
}
