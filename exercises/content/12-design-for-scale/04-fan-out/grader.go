//go:build exercise

package main

import (
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

const delivers = "a post reaches the author's followers"

func follow(who, author string) M  { return M{"who": who, "author": author} }
func post(author string, id int) M { return M{"author": author, "id": id} }

// timeline returns a person's timeline when it has n posts, or when the time for their delivery is over.
func (c client) timeline(who string, n int) (ids Set) {
	c.t.Await(deliveryTime, func() bool {
		ids = c.elements("$$timelines", who)
		return len(ids) >= n
	})
	return ids
}

func Grade(t *grade.T) {
	c := launch(t, Feed)
	fans := HashingKeys("fan ", tasks)
	timeline := func(who string, want Set, code, why string) {
		c.expect(delivers, c.timeline(who, len(want)), want, code, "The timeline of %q is wrong: %s", who, why)
	}
	for _, who := range fans {
		c.send("*follows", follow(who, "star"))
	}
	c.send("*follows", follow("alice", "bob"), follow(fans[0], "star"))
	c.send("*posts", post("star", 1), post("nobody", 2))
	for _, who := range fans {
		timeline(who, Set{1}, "post-missing", `this person follows "star", the author of post 1.`)
	}
	timeline("alice", Set{}, "post-for-stranger", "she follows only an author who has not posted.")
	c.send("*posts", post("star", 1), post("star", 3), post("bob", 4))
	timeline(fans[1], Set{1, 3}, "posts-differ", `this person follows "star", who appended post 3, and post 1 twice.`)
	timeline("alice", Set{4}, "posts-differ", "she follows bob, the author of post 4.")
	want := Set{4}
	for id := 10; id < 26; id++ {
		c.send("*posts", post("bob", id))
		want = append(want, id)
	}
	timeline("alice", want, "posts-missing", "she follows bob, the author of 17 posts.")
	everyFault(t, func(t *grade.T) {
		c := launch(t, Feed)
		c.send("*follows", follow(fans[0], "star"), follow(fans[1], "star"))
		c.send("*posts", post("star", 1))
		for _, who := range fans[:2] {
			c.expect(delivers, c.timeline(who, 1), Set{1}, "post-lost", "The timeline of the follower %q is wrong.", who)
		}
	})
	someFaults(t, func(t *grade.T) { manyFollowers(t, severalPages, "follower-skipped") })
	t.Separately(overlappingPosts)
	small := grade.Limit{Operation: "*follows", Hops: 4, RowsRead: 20, BytesRead: 1000, RowsWritten: 20, BytesWritten: 1000}
	one := small
	one.Operation = "*posts (one follower)"
	t.Budget(Workload, 0.2, small, one,
		grade.Limit{Operation: "*posts (all followers)", LongestEvent: 200, RowsRead: 4000, RowsWritten: 4000})
	t.Separately(func(t *grade.T) { manyFollowers(t, 1100, "delivery-incomplete") }) // past a limit of 1,024
}

// severalPages is more followers than one event may read.
const severalPages = 211

// followers makes n people follow an author, and returns their names.
func (c client) followers(author string, n int) (names []string) {
	var follows []any
	for i := range n {
		names = append(names, fmt.Sprint("fan ", i))
		follows = append(follows, follow(names[i], author))
	}
	c.t.WithoutFaults(func() { c.send("*follows", follows...) })
	return names
}

// overlappingPosts appends a post while the previous one may still be delivered in the background.
func overlappingPosts(t *grade.T) {
	c := launch(t, Feed)
	fans := c.followers("star", severalPages)
	c.send("*posts", post("star", 2), post("star", 1))
	for _, who := range fans {
		c.expect(delivers, c.timeline(who, 2), Set{1, 2}, "overlapping-posts", "An author with %d followers appended two "+
			"posts in quick succession. The timeline of %q must have both within 20 minutes.", len(fans), who)
	}
}

// manyFollowers delivers a post to n followers.
func manyFollowers(t *grade.T, n int, code string) {
	c := launch(t, Feed)
	fans := c.followers("star", n)
	c.send("*posts", post("star", 1))
	for _, who := range fans {
		c.expect(manyRecords, c.timeline(who, 1), Set{1}, code,
			"The timeline of %q, one of %d followers, must have exactly post 1 within 20 minutes.", who, len(fans))
	}
}
