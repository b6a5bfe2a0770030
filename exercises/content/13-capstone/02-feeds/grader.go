//go:build exercise

package main

import (
	"fmt"

	. "github.com/ramaworkshop/ramaworkshop/rama"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

func Grade(t *grade.T) {
	rules := []rule{namesAreUnique, feedsAreCurrent, countsAreExact}
	account, early, first := rename("r1", alice, red), post("p9", alice, "go"), post("p10", alice, "go")
	launch(t, Blog).play([]record{
		early, account, early, remove("p9", alice), first, first, post("a", alice, "rama"), post("p2", alice, "go"),
		rename("r2", bob, red), post("b1", bob, "go"), rename("r3", bob, blue), post("b2", bob, "go"),
		remove("p10", alice), first, remove("p10", alice), remove("p2", alice), post("p3", alice, "go"),
		remove("a", alice), rename("r4", alice, "green"), post("p4", alice, "rama"),
	}, rules...)

	t.Separately(func(t *grade.T) {
		c := launch(t, Blog)
		t.Together(c.c, Blog, func() {
			for _, r := range []record{account, first, first, post("p2", alice, "go"), remove("p10", alice), first} {
				c.send(r)
				c.check(fmt.Sprint("directly after the ack of ", Value(r)), namesAreUnique, feedsAreCurrent)
			}
		})
		t.Settle()
		c.check("after a post, its duplicates and its deletion were processed together", countsAreExact)
	})
	t.Separately(func(t *grade.T) {
		c, burst := launch(t, Blog), []record{first, first, post("p2", alice, "go"), post("p3", alice, "go"), first}
		c.send(account)
		c.overlap(burst...)
		texts, _ := textsOf(c.query("feed", alice, nil)).([]any)
		c.expect("overlapping posts are all stored", len(texts), 3, "wrong-feed", "Three posts and two duplicates were "+
			"sent at the same time. The feed has the wrong number of posts.")
		c.expect(countsAreExact.name, c.query("count", "go"), 3, "wrong-count", "Three posts and two duplicates were "+
			`sent at the same time, and count("go") is wrong.`)
	})
	t.Separately(paging)
	t.Separately(func(t *grade.T) {
		c := launch(t, Blog)
		var posts []record
		t.Together(c.c, Blog, func() {
			c.sweep(100, func(id string, pick func(int) int) record {
				user := fmt.Sprint("user ", pick(6))
				if n := pick(8); n == 0 {
					return rename(id, user, fmt.Sprint("name ", pick(6)))
				} else if n < 3 && len(posts) > 0 {
					p := posts[pick(len(posts))]
					return remove(p["id"].(string), p["user"].(string))
				}
				posts = append(posts, post(id, user, fmt.Sprint("tag ", pick(4))))
				return posts[len(posts)-1]
			}, feedsAreCurrent)
		})
		t.Settle()
		c.check("after random requests", rules...)
	})
	everyFault(t, Blog, []record{early, account, post("p2", alice, "go")}, []record{first, remove("p2", alice)}, rules...)
	lateRetries(t, Blog, Blog, func(c client, event int) {
		c.expect(countsAreExact.name, c.query("count", "go"), 2, "late-retry-miscounted", `count("go") is wrong after `+
			`event %d of the post "p1" failed, and "p2" was processed before its retry.`, event)
	})
	search(t, Blog, grade.Search{Inputs: 30}, func(c *Cluster, send func(...record)) error {
		state(c, feedsAreCurrent, countsAreExact)
		send(account, first, post("b1", bob, "go"), remove("p10", alice))
		return nil
	})
	t.Budget(Workload, 0.12,
		grade.Limit{Operation: "*posts", Hops: 4, RowsRead: 20, BytesRead: 1000, RowsWritten: 20, BytesWritten: 1000},
		grade.Limit{Operation: "*deletes", Hops: 4, RowsRead: 20, BytesRead: 1000, RowsWritten: 20, BytesWritten: 1000},
		grade.Limit{Operation: "query feed", Hops: 2, Seeks: 4, RowsRead: 30, BytesRead: 2000},
		grade.Limit{Operation: "query count", Hops: 2, Seeks: 2, BytesRead: 1000},
	)
}

// paging reads a feed to its end. Between two pages, the author adds a post, and deletes those around the cursor.
func paging(t *grade.T) {
	const check = "a client can page through a feed that changes"
	c := launch(t, Blog)
	c.send(rename("r1", alice, red))
	var unread []string // IDs, newest first
	for i := range 44 {
		unread = append([]string{fmt.Sprint("p", i*7%44)}, unread...)
		c.send(post(unread[0], alice, "go"))
	}
	var cursor any
	for number := 1; number == 1 || cursor != nil; number++ {
		page, n, want := c.query("feed", alice, cursor), min(pageSize, len(unread)), []any{}
		for _, id := range unread[:n] {
			want = append(want, "text of "+id)
		}
		c.expect(check, page, pageWith(want, page), "wrong-page", "Page %d, read with the cursor %v, is wrong. Between "+
			"pages, the author adds a post. After page 1, she deletes its last post and the next older one.", number,
			Value(cursor))
		cursor = grade.Field(page, "next")
		if cursor == nil && len(unread) > n {
			c.fail(check, "ends-early", "Page %d has no cursor, but %d older posts remain.", number, len(unread)-n)
		} else if cursor != nil && n == 0 {
			c.fail(check, "never-ends", "Page %d is empty, but has a cursor.", number)
		}
		c.send(post(fmt.Sprint("new ", number), alice, "go"))
		if number == 1 {
			c.send(remove(unread[n-1], alice), remove(unread[n], alice))
			n++
		}
		unread = unread[n:]
	}
}
