//go:build exercise

package main

import (
	"slices"

	. "github.com/ramaworkshop/ramaworkshop/rama"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

func Grade(t *grade.T) {
	t.Advise(remedies...)
	c := launch(t, Likes)
	// Query the title before the post exists, so that a module that caches the nil result fails a later check. Repeat
	// the query to reach as many tasks as possible.
	for range 4 * tasks {
		c.expect("title returns a post's title", c.query("title", "p1"), nil, "title-of-nothing",
			`The post "p1" does not exist yet, so its title must be nil.`)
	}
	c.send("*posts", M{"post": "p1", "title": "Cats"}, M{"post": "p2", "title": ""}, M{"post": "p1", "title": "Cats"})
	c.send("*posts", M{"post": "p3", "title": "Dogs"})
	for range 4 * tasks {
		c.expect("title returns a post's title", c.query("title", "p3"), "Dogs", "title-missing",
			`The post "p3" was appended.`)
		c.expect("title returns a post's title", c.query("title", "p2"), "", "another-title",
			`The post "p2" has an empty title.`)
		c.expect("title returns a post's title", c.query("title", "p1"), "Cats", "missing-post-cached",
			`The title of "p1" was requested before the post was appended, and again afterwards.`)
	}
	c.expect("likes returns the number of likes", c.query("likes", "p1"), 0, "nil-for-zero",
		`Nobody has liked "p1" yet, so the query must return 0.`)
	for round := 1; round <= 3; round++ {
		c.send("*likes", "p1", "p1", "p2", "p1", "p1", "p1", "p1", "p1")
		for range tasks {
			c.expect("likes returns the number of likes", L{c.query("likes", "p1"), c.query("likes", "p2")},
				L{7 * round, round}, "likes-differ", `These are the likes of "p1" and "p2" after %d records. Each like must `+
					"be added to the stored count, and the query must return the current total.", 8*round)
		}
	}
	everyFault(t, func(t *grade.T) {
		c := launch(t, Likes)
		c.send("*posts", M{"post": "p1", "title": "Cats"})
		c.send("*likes", "p1", "p1")
		c.expect("likes returns the number of likes", c.query("likes", "p1"), 2, "likes-twice", `The post "p1" got two `+
			"likes. A like has no ID, so only a microbatch topology with a PState can count it exactly once. A stream "+
			"topology may repeat it, and a task global is lost in a crash.")
		for range tasks {
			c.expect("title returns a post's title", c.query("title", "p1"), "Cats", "title-lost", `The post "p1" was `+
				"appended. A task global is lost in a crash, so the title must also be stored in a PState.")
		}
	})
	someFaults(t, func(t *grade.T) {
		c := launch(t, Likes)
		t.WithoutFaults(func() { c.send("*posts", M{"post": "p1", "title": "Cats"}, M{"post": "p2", "title": "Dogs"}) })
		for range 3 {
			c.send("*likes", slices.Repeat([]any{"p1", "p1", "p1", "p2"}, 12)...)
		}
		c.expect(manyRecords, L{c.query("likes", "p1"), c.query("likes", "p2")}, L{108, 36}, "batches-differ",
			`These are the likes of "p1" and "p2" after three batches of 48 records.`)
	})
	t.Budget(Workload, 0.2,
		grade.Limit{Operation: "*posts", Hops: 20},
		grade.Limit{Operation: "*likes", Hops: 2, RowsWritten: 5, BytesWritten: 500},
		grade.Limit{Operation: "query likes", Tasks: 20, RowsRead: 40, BytesRead: 2000, Advice: boundedShards},
		grade.Limit{Operation: "query title", Tasks: 20, RowsRead: 40, BytesRead: 2000, Advice: boundedShards},
	)
}

const boundedShards = "The query's cost must not grow with the cluster or with the data. Store each count in one row, " +
	"or in a small fixed number of them."

var remedies = []grade.Advice{
	{Code: "missing-post-cached", Text: "If you cache titles, do not cache the fact that a post is missing."},
}
