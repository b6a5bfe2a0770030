// Package social is the backend of a small social network: accounts, follows, timelines, scheduled posts and an
// outgoing webhook. It uses net/http, so it is deployed compiled:
//
//	ramaworkshop deploy --native --action launch --source examples/social
//
// All data of a user is on the task that the user's name hashes to.
package social

import (
	"fmt"
	"strconv"
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/helpers"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// maxPage is the maximum number of posts in a timeline page. It bounds the work of one query.
const maxPage = 100

// Social is the module. README.md lists its settings.
var Social = Module("Social", func(setup *Setup, topologies *Topologies) {
	declareUsers(setup, topologies.Stream("users"))
	announce := declareWebhook(setup, topologies.Stream("webhook"))
	declarePosts(setup, topologies.Microbatch("posts"), announce)
	declareTimelineQuery(topologies)
})

// declareUsers handles accounts and follows. It is a stream topology, because users expect to see these changes at
// once. A stream can process a record twice, so every handler is idempotent.
func declareUsers(setup *Setup, s *StreamTopology) {
	setup.DeclareDepot("*signUps", HashBy("name"))
	s.DeclarePState("$$accounts", MapSchema(String, ClassOf(SignUp{})))
	s.Source("*signUps", "*record", SubSource("*record",
		On(SignUp{}, Keys("*name"),
			LocalTransform("$$accounts", Key("*name"), Pred(ops.IsNil), TermVal("*record"))),
	))

	// The depot and $$followers are both partitioned by followee, so a record needs no hop. AllAfter also retries the
	// records after a failed one, so a retried Follow cannot undo a later Unfollow.
	setup.DeclareDepot("*follows", HashBy("followee"))
	followers := helpers.DeclareOrderedSets("$$followers", s, String, String)
	s.SourceWith(SourceOptions{Depot: "*follows", Retry: AllAfter}, "*record", SubSource("*record",
		On(Follow{}, Keys("*follower", "*followee"),
			Filter(ops.NotEq("*follower", "*followee")),
			requireAccount("*followee"),
			followers.Add("*followee", "*follower")),
		On(Unfollow{}, Keys("*follower", "*followee"),
			followers.Remove("*followee", "*follower")),
	))
}

// requireAccount continues only if the user has an account. It must run on that user's task.
func requireAccount(name string) Stmt { return LocalSelect("$$accounts", Must(name)) }

// declarePosts stores posts and delivers them to timelines. It uses a microbatch topology, because fan-out needs
// throughput more than low latency. Exactly-once processing also gives each post one ID, even after a failure.
func declarePosts(setup *Setup, mb *MicrobatchTopology, announce func(post string) Stmt) {
	setup.DeclareDepot("*posts", HashBy("author"))
	mb.DeclarePState("$$posts", MapSchema(String, MapSchema(Long, ClassOf(Post{})).Subindexed()))
	mb.DeclarePState("$$postKeys", MapSchema(String, SetSchema(String).Subindexed().WithoutSize()))
	ids := helpers.DeclareDescendingIDs("$$postIDs", mb)
	deliver := declareTimelines(setup, mb)

	// publish stores and delivers the NewPost in *new. It runs on the author's task.
	publish := func() Stmt {
		return Do(
			Let("*new").Out(Keys("*author", "*key", "*text")),
			ids.Next("*id"),
			Make(Post{}, M{"id": "*id", "author": "*author", "key": "*key", "text": "*text"}).Out("*post"),
			LocalTransform("$$posts", Key("*author", "*id"), TermVal("*post")),
			announce("*post"),
			deliver(Make(postRef{}, M{"author": "*author", "id": "*id"})),
		)
	}

	scheduled := helpers.DeclareScheduler("$$scheduled", setup, mb)
	scheduled.Handle("*new", publish())

	mb.Source("*posts", "%records", Invoke("%records").Out("*record"), SubSource("*record",
		On(NewPost{}, Keys("*author", "*key", "*at").As("*new"),
			requireAccount("*author"),
			// Skip a post whose idempotency key is already stored. A client that retries can append the same post
			// twice, and exactly-once processing would handle both records.
			LocalSelect("$$postKeys", Key("*author"), NotSelected(SetElem("*key"))),
			LocalTransform("$$postKeys", Key("*author"), NoneElem, TermVal("*key")),
			If(ops.Gt("*at", ops.NowMillis()),
				scheduled.Schedule(L{"*author", "*key"}, "*at", "*new"),
			).Else(
				publish(),
			)),
		On(CancelPost{}, Keys("*author", "*key"),
			scheduled.Cancel(L{"*author", "*key"})),
	))
}

// declareTimelines returns a macro that delivers a post to the timelines of its author and the author's followers.
//
// Each microbatch delivers a post to a limited number of followers, and leaves the rest to later microbatches. An
// author with a million followers therefore does not delay everybody else's posts.
func declareTimelines(setup *Setup, mb *MicrobatchTopology) (deliver func(ref *Expr) Stmt) {
	length, chunk := positive(setup, "timeline.length", 800), positive(setup, "fanout.chunk", 1000)
	timelines := helpers.DeclareBoundedSets("$$timelines", mb, String, ClassOf(postRef{}), length)
	fanOuts := helpers.DeclareScheduler("$$fanOuts", setup, mb,
		helpers.SchedulerOptions{Every: 250 * time.Millisecond, MaxPerTick: 20})

	// nextChunk delivers *ref to the followers after *cursor.
	nextChunk := func() Stmt {
		return Do(
			LocalSelect("$$followers", helpers.Oldest(ops.Get("*ref", "author"), "*cursor", chunk)...).
				Out(KeysAs(M{"*followers": "elements", "*next": "cursor"})),
			If(ops.Eq(ops.Count("*followers"), chunk),
				fanOuts.Schedule("*ref", ops.NowMillis(), Make(fanOut{}, M{"post": "*ref", "cursor": "*next"}))),
			ops.Explode("*followers").Out("*follower"),
			HashPartition("*follower"),
			timelines.Add("*follower", "*ref"),
		)
	}
	fanOuts.Handle(KeysAs(M{"*ref": "post", "*cursor": "cursor"}), nextChunk())

	return func(ref *Expr) Stmt {
		return Do(
			ref.Out("*ref"),
			timelines.Add(ops.Get("*ref", "author"), "*ref"),
			Let(0).Out("*cursor"),
			nextChunk(),
		)
	}
}

// declareTimelineQuery declares the query timeline(user, cursor, n), which returns a Page. A timeline stores only
// references to posts, so the query then fetches the posts in parallel from their authors' tasks.
func declareTimelineQuery(topologies *Topologies) {
	topologies.Query("timeline", In("*user", "*cursor", "*n"), "*page",
		HashPartition("*user"),
		LocalSelect("$$timelines", helpers.Newest("*user", "*cursor", ops.Min("*n", maxPage))...).
			Out(KeysAs(M{"*refs": "elements", "*next": "cursor"})),
		ops.ExplodeIndexed("*refs").Out("*i", Keys("*author", "*id")),
		Select("$$posts", Key("*author", "*id")).Out("*post"),
		OriginPartition(),
		aggs.MapAgg("*i", "*post").Out("*posts"), // a Map is sorted by key, so *i restores the posts' order
		aggs.Last("*next").Out("*last"),
		Make(Page{}, M{"posts": ops.MapVals("*posts"), "cursor": Or("*last", "*cursor", 0)}).Out("*page"),
	)
}

// positive reads a setting that must be a positive integer. Any other value fails the launch or update.
func positive(setup *Setup, key string, fallback int) int {
	text := setup.Setting(key, strconv.Itoa(fallback))
	n, err := strconv.Atoi(text)
	if err != nil || n < 1 {
		panic(&DefinitionError{Reason: fmt.Sprintf("the setting %s must be a positive integer, but is %q", key, text)})
	}
	return n
}
