//go:build exercise

package main

import (
	"fmt"

	. "github.com/ramaworkshop/ramaworkshop/rama"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

var authorsAreCounted = rule{"countOf includes old and new posts", "wrong-count-of", func(m *model) (facts []fact) {
	for _, user := range m.users {
		for _, tag := range m.tags {
			facts = append(facts, fact{m.count(tag, user), "countOf", []any{user, tag}})
		}
	}
	return facts
}}

func Grade(t *grade.T) {
	rules := []rule{namesAreUnique, feedsAreCurrent, countsAreExact, authorsAreCounted}
	account, early, first := rename("r1", alice, red), post("p0", alice, "go"), post("p1", alice, "go")
	old := []record{early, account, first, first, post("p2", alice, "go"), remove("p2", alice), post("p3", alice, "rama")}
	two := tagged("p4", alice, "go", "rama")

	c := launch(t, Blog)
	c.play(old, rules[:3]...)
	_, err := c.c.Query("Blog", "countOf").Invoke(t.Context(), alice, "go")
	if !grade.HasCode(err, "no-query") {
		c.fail("Blog is still the old version", "old-version-changed",
			"Blog has the query countOf. Leave Blog as it was deployed, and make your changes in NewBlog.")
	}
	update(c)
	t.Settle()
	c.check("for the posts from before the update, although all topologies are idle", rules...)
	c.play([]record{
		two, two, first, early, post("p2", alice, "go"), remove("p1", alice), tagged("p5", alice),
		post("p6", alice, "go"), tagged("b1", bob, "go"), rename("r2", bob, blue), tagged("b2", bob, "rama", "go", "new"),
		tagged("b1", bob, "go"), remove("b1", bob), remove("p0", alice),
		remove("p4", alice), two, remove("p4", alice), remove("p5", alice), remove("p2", alice),
	}, rules...)

	t.Separately(func(t *grade.T) { underLoad(t, rules) })
	t.Separately(func(t *grade.T) {
		// Both users are on one task, where a key that joins the user and the tag is the same for their posts.
		c, longer := launch(t, Blog), on(0, alice+"-")
		update(c)
		c.send(account, rename("r2", longer, blue), tagged("p1", alice, longer[len(alice):]+"go"), tagged("p2", longer, "go"))
		t.Settle()
		separate := authorsAreCounted
		separate.code = "users-share-a-count"
		c.check("for two users whose IDs begin alike", separate)
	})
	t.Sample("lose; stop; rerun 8 records", 24, func(t *grade.T) {
		c := launch(t, Blog)
		t.WithoutFaults(func() {
			c.send(account, first)
			update(c)
		})
		c.send(two, remove("p1", alice))
		t.Settle()
		c.check("once all retries have finished", rules...)
	})
	lateRetries(t, Blog, NewBlog, func(c client, event int) {
		c.expect(authorsAreCounted.name, c.query("countOf", alice, "go"), 2, "late-retry-miscounted", `countOf is wrong `+
			`after event %d of the post "p1" failed, and the microbatches ran before its retry.`, event)
	})
	search(t, Blog, grade.Search{Inputs: 15}, func(c *Cluster, send func(...record)) error {
		send(account, first)
		err := c.Update(t.Context(), NewBlog)
		state(c, countsAreExact, authorsAreCounted)
		send(two, remove("p1", alice))
		return err
	})
	t.Budget(Workload, 0.12,
		grade.Limit{Operation: "*posts", Hops: 8, RowsRead: 30, BytesRead: 1000, RowsWritten: 30, BytesWritten: 1000},
		grade.Limit{Operation: "query countOf", Hops: 2, Seeks: 4, RowsRead: 4, BytesRead: 1000},
	)
}

func update(c client) {
	c.t.NoError("the update succeeds", c.c.Update(c.t.Context(), NewBlog))
}

// underLoad updates the module while its microbatch topologies have a backlog, and while its streams have unprocessed
// records of the old shape.
func underLoad(t *grade.T, rules []rule) {
	c := launch(t, Blog)
	var posts []record
	next := func(prefix string, shapes int) func(id string, pick func(int) int) record {
		return func(id string, pick func(int) int) record {
			user, tag := fmt.Sprint("user ", pick(5)), pick(3)
			if pick(4) == 0 && len(posts) > 0 {
				p := posts[pick(len(posts))]
				return remove(p["id"].(string), p["user"].(string))
			} else if pick(shapes) == 0 {
				posts = append(posts, post(prefix+id, user, fmt.Sprint("tag ", tag)))
			} else {
				posts = append(posts, tagged(prefix+id, user, fmt.Sprint("tag ", tag), fmt.Sprint("tag ", tag+1)))
			}
			return posts[len(posts)-1]
		}
	}
	for i := range 4 { // the fifth user has no account
		c.offer(rename(fmt.Sprint("r", i), fmt.Sprint("user ", i), fmt.Sprint("name ", i)))
	}
	c.sweep(30, next("a", 1))
	t.Together(c.c, Blog, func() {
		c.sweep(30, next("b", 1))
		for i := range 8 {
			r := post(fmt.Sprint("c", i), fmt.Sprint("user ", i%5), "tag 0")
			if t.Omits(r) {
				continue
			}
			_, err := c.c.Depot("Blog", "*posts").Append(t.Context(), r, NoAck)
			t.NoError("records can be appended", err)
			c.m.apply(r)
		}
		update(c)
		c.sweep(30, next("d", 2))
	})
	t.Settle()
	c.check("after an update under load, with records of both shapes", rules...)
}
