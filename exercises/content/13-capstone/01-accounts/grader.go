//go:build exercise

package main

import (
	"fmt"
	"math/rand"

	. "github.com/ramaworkshop/ramaworkshop/rama"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

func Grade(t *grade.T) {
	first, refused, change := rename("r1", alice, red), rename("r2", bob, red), rename("r3", alice, blue)
	launch(t, Blog).play([]record{
		first, refused, change,
		refused, first, // the name is free now, but these requests have had their answers
		rename("r4", bob, red), change, rename("r5", bob, blue), rename("r6", alice, blue), rename("r7", carol, blue),
		rename("r8", alice, "green"), rename("r9", alice, blue), rename("r6", alice, blue),
	}, namesAreUnique)

	t.Separately(func(t *grade.T) {
		launch(t, Blog).play([]record{first, change, rename("r4", alice, red), change}, namesAreUnique)
	})
	t.Separately(func(t *grade.T) {
		launch(t, Blog).play([]record{first, change, rename("r4", carol, red), change, first}, namesAreUnique)
	})
	everyFault(t, Blog, []record{first, refused}, []record{change, rename("r4", alice, red)}, namesAreUnique)
	for _, second := range []string{red, blue} {
		t.Explore("lose; stop", 1, func(t *grade.T) { overtaken(t, second) })
	}
	t.Explore("lose; delay", 1, func(t *grade.T) { // the first copy of a refused request may find the name free
		c := launch(t, Blog)
		t.WithoutFaults(func() { c.send(first) })
		store(c, refused)
		c.send(refused, change)
		t.Settle()
		c.check("after a delayed copy of a refused request has arrived", namesAreUnique)
	})
	t.Explore("delay", 1, func(t *grade.T) { // the name may be freed between the decisions of two copies
		c := launch(t, Blog)
		t.WithoutFaults(func() { c.send(first) })
		answers := c.together(refused, refused, change)
		c.expect(overlaps, answers[1], answers[0], "copies-differ", "Two overlapping copies of %v got different acks.",
			Value(refused))
	})
	// The random scenarios follow the simple ones, whose failures are easier to understand.
	t.Separately(races)
	t.Separately(func(t *grade.T) {
		// These names differ only in ways that a key must not ignore.
		names := []string{"ann", "Ann", "ann ", "änn", "0", "00", "user 1"}
		launch(t, Blog).sweep(120, func(id string, pick func(int) int) record {
			return rename(id, fmt.Sprint("user ", pick(5)), names[pick(len(names))])
		}, namesAreUnique)
	})
	search(t, Blog, grade.Search{Faults: true, Inputs: 100}, func(c *Cluster, send func(...record)) error {
		state(c, namesAreUnique)
		send(first, refused, change, rename("r4", bob, red))
		return nil
	})
	t.Budget(Workload, 0.07,
		grade.Limit{Operation: "*renames", Hops: 6, RowsRead: 20, BytesRead: 1000, RowsWritten: 20, BytesWritten: 1000},
		grade.Limit{Operation: "query nameOf", Hops: 2, Seeks: 2, BytesRead: 1000},
		grade.Limit{Operation: "query ownerOf", Hops: 2, Seeks: 2, BytesRead: 1000},
	)
}

const overlaps = "overlapping requests leave each name with one owner"

// sameAcks checks that two copies of a request have equal acks. first and second are their indexes in answers.
func sameAcks(c client, r record, answers []any, first, second int) {
	ok := Equal(answers[second], answers[first])
	c.t.Check(overlaps, func(k *grade.C) {
		if ok {
			return
		}
		for i, answer := range answers {
			if i != second && Equal(answer, answers[second]) {
				k.During(grade.Span{}) // the ack does not identify the request
			}
		}
		k.Fail("copies-differ", "Two overlapping copies of %v got different acks.", Value(r))
		k.Equal(answers[second], answers[first], "")
	})
	if !ok {
		c.t.Stop()
	}
}

// races sends overlapping requests, each twice.
func races(t *grade.T) {
	c, pick := launch(t, Blog), rand.New(rand.NewSource(t.Seed())).Intn
	users, names := []string{alice, bob}, []string{red, blue}
	for round := range 60 {
		var sent []record
		for i := range 4 {
			sent = append(sent, rename(fmt.Sprint("r", round, "-", i), users[pick(2)], names[pick(2)]))
		}
		answers := c.overlap(sent[0], sent[0], sent[1], sent[2], sent[1], sent[3], sent[3], sent[2])
		for i, pair := range [][2]int{{0, 1}, {2, 4}, {3, 7}, {5, 6}} {
			sameAcks(c, sent[i], answers, pair[0], pair[1])
		}
		agree(c, sent)
		if pick(2) == 0 { // so that a name is free again
			c.overlap(rename(fmt.Sprint("a", round), users[pick(2)], fmt.Sprint("name ", round)))
		}
	}
}

// store appends a request without waiting for its result.
func store(c client, r record) {
	c.t.NoError("records can be appended", c.t.Ask(func() error {
		_, err := c.c.Depot("Blog", "*renames").Append(c.t.Context(), r, AppendAck)
		return err
	}))
}

// overtaken lets a fault interrupt a request, and completes another of the same user before the retry.
func overtaken(t *grade.T, second string) {
	c, sent := launch(t, Blog), []record{rename("r1", alice, red), rename("r2", alice, second)}
	store(c, sent[0])
	c.send(sent[1])
	t.Settle()
	t.WithoutFaults(func() {
		agree(c, sent)
		c.send(rename("r3", alice, "green"))
		agree(c, sent)
	})
}

// agree compares the two queries with each other, because any order of the requests is correct.
func agree(c client, sent []record) {
	differs := "owner-differs"
	if c.t.Faults() != "" {
		differs += "-after-fault"
	}
	for _, name := range []string{red, blue} {
		var holder any
		for _, user := range []string{alice, bob} {
			if c.query("nameOf", user) == name {
				if holder != nil {
					c.fail(overlaps, "name-shared", "nameOf returns %q for both %s and %s after the overlapping requests %v.",
						name, holder, user, Value(sent))
				}
				holder = user
			}
		}
		c.expect(overlaps, c.query("ownerOf", name), holder, differs, "ownerOf(%q) does not agree with nameOf "+
			"after the overlapping requests %v.", name, Value(sent))
	}
}
