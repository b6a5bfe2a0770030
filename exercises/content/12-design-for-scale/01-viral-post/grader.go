//go:build exercise

package main

import (
	"slices"

	. "github.com/ramaworkshop/ramaworkshop/rama"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

const countsLikes = "likes returns the number of likes"

func expectLikes(c client, check, post string, want int, code string) {
	c.expect(check, c.query("likes", post), want, code, "likes(%q) must be the number of that post's likes so far.", post)
}

func Grade(t *grade.T) {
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
			`The post "p3" was appended, but the query title did not return its title.`)
		c.expect("title returns a post's title", c.query("title", "p2"), "", "another-title",
			`The title of "p2" must be the empty string, as it was posted.`)
		c.expect("title returns a post's title", c.query("title", "p1"), "Cats", "missing-post-cached",
			`The title of "p1" was requested before the post was appended, and again afterwards.`)
	}
	expectLikes(c, countsLikes, "p1", 0, "nil-for-zero")
	for round := 1; round <= 3; round++ {
		c.send("*likes", "p1", "p1", "p2", "p1", "p1", "p1", "p1", "p1")
		for range tasks {
			expectLikes(c, countsLikes, "p1", 7*round, "likes-differ")
			expectLikes(c, countsLikes, "p2", round, "likes-differ")
		}
	}
	c.send("*posts", M{"post": "p1", "title": "Cats"})
	for range tasks {
		c.expect(countsLikes, c.query("likes", "p1"), 21, "resent-post",
			`The post "p1" had 21 likes, and was then resent. Its number of likes must not change.`)
	}
	c.send("*likes", "p1")
	expectLikes(c, countsLikes, "p1", 22, "likes-differ")
	everyFault(t, func(t *grade.T) {
		c := launch(t, Likes)
		c.send("*posts", M{"post": "p1", "title": "Cats"})
		c.send("*likes", "p1", "p1")
		expectLikes(c, countsLikes, "p1", 2, "likes-twice")
		for range tasks {
			c.expect("title returns a post's title", c.query("title", "p1"), "Cats", "title-lost",
				`The post "p1" was appended, but the query title did not return its title.`)
		}
	})
	someFaults(t, func(t *grade.T) {
		c := launch(t, Likes)
		t.WithoutFaults(func() { c.send("*posts", M{"post": "p1", "title": "Cats"}, M{"post": "p2", "title": "Dogs"}) })
		for range 3 {
			c.send("*likes", slices.Repeat([]any{"p1", "p1", "p1", "p2"}, 12)...)
		}
		expectLikes(c, manyRecords, "p1", 108, "batches-differ")
		expectLikes(c, manyRecords, "p2", 36, "batches-differ")
	})
	t.Budget(Workload, 0.2,
		grade.Limit{Operation: "*posts", Hops: 20},
		grade.Limit{Operation: "*likes", Hops: 2, RowsWritten: 5, BytesWritten: 500},
		grade.Limit{Operation: "query likes", Tasks: 20, RowsRead: 40, BytesRead: 2000, Advice: boundedShards},
		grade.Limit{Operation: "query title", Tasks: 20, RowsRead: 40, BytesRead: 2000, Advice: boundedShards},
	)
}

const boundedShards = "The query's cost must not grow with the cluster or with the data."
