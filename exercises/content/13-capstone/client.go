//go:build exercise

package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand"
	"slices"
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/invariant"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

const tasks = 4

// on returns a string that hashes to a task.
func on(task int, prefix string) string { return HashingKeys(prefix, tasks)[task] }

// The users and names of the scenarios are on different tasks.
var alice, bob, carol, red, blue = on(0, "alice"), on(1, "bob"), on(2, "carol"), on(2, "red"), on(3, "blue")

// client sends records to the learner's module and to the model, and compares the two.
type client struct {
	t *grade.T
	c *Cluster
	m *model
}

func launch(t *grade.T, m *ModuleDef) client {
	c := t.Cluster()
	t.WithoutFaults(func() {
		t.NoError("the module launches", c.Launch(t.Context(), m, Launch{Tasks: tasks, Threads: tasks}))
	})
	return client{t, c, modelOf(nil)}
}

// expect stops the grader at the first difference, which may be the cause of later ones.
func (c client) expect(check string, got, want any, code, why string, args ...any) {
	ok := Equal(got, want)
	c.t.Check(check, func(k *grade.C) {
		if !ok {
			k.Fail(code, why, args...)
			k.Equal(got, want, "")
		}
	})
	if !ok {
		c.t.Stop()
	}
}

func (c client) fail(check, code, why string, args ...any) {
	c.t.Check(check, func(k *grade.C) { k.Fail(code, why, args...) })
	c.t.Stop()
}

// send appends each record until it is acknowledged, and checks the ack.
func (c client) send(records ...record) {
	for _, r := range records {
		depot, why := c.c.Depot("Blog", depotOf(r)), "The ack of %v is wrong."
		if c.m.acks[r["id"]] != nil {
			why = "The client resent %v, which must get its first ack again."
		}
		acks, err := depot.Append(c.t.Context(), r)
		if err != nil && c.t.Faults() != "" {
			c.t.WithoutFaults(func() { acks, err = depot.Append(c.t.Context(), r) })
			why = "After a fault, the client resent %v. The ack is wrong."
		}
		c.t.NoError("records can be appended", err)
		if want := c.m.apply(r); want != nil {
			c.expect("each request gets the right ack", answerIn(acks), want, "wrong-ack", why, Value(r))
		}
	}
}

// answerIn returns the ack of the first topology that has returned one.
func answerIn(acks Acks) any {
	for _, topology := range slices.Sorted(maps.Keys(acks)) {
		if acks[topology] != nil {
			return acks[topology]
		}
	}
	return nil
}

// overlap is together over a slow network.
func (c client) overlap(records ...record) []any {
	c.t.Slow(200 * time.Millisecond)
	defer c.t.Slow(0)
	return c.together(records...)
}

// together appends records without waiting, and returns their acks. The model is not updated.
func (c client) together(records ...record) (answers []any) {
	var pending []*Future
	for _, r := range records {
		pending = append(pending, c.c.Depot("Blog", depotOf(r)).AppendAsync(c.t.Context(), r))
	}
	for _, p := range pending {
		acks, err := p.Wait(c.t.Context())
		c.t.NoError("records can be appended", err)
		answers = append(answers, answerIn(acks))
	}
	c.t.Settle()
	return answers
}

func (c client) query(name string, args ...any) (got any) {
	c.t.WithoutFaults(func() {
		var err error
		got, err = c.c.Query("Blog", name).Invoke(c.t.Context(), args...)
		c.t.NoError("the queries can be invoked", err)
	})
	return got
}

// check compares the queries with the model. when describes the moment.
func (c client) check(when string, rules ...rule) {
	suffix := ""
	if c.t.Faults() != "" {
		suffix = "-after-fault"
	} else if c.m.resent {
		suffix, when = "-after-resend", when+" (the last request was a resend)"
	}
	for _, r := range rules {
		for _, f := range r.facts(c.m) {
			got := c.query(f.query, f.args...)
			c.expect(r.name, got, f.wanted(got), r.code+suffix, "%s is wrong %s.", f.call(), when)
		}
	}
}

// wanted returns the whole result that the query should have returned.
func (f fact) wanted(got any) any {
	if f.query == "feed" {
		return pageWith(f.want, got)
	}
	return f.want
}

// pageWith returns a page with the given texts. The rest of the page, such as its cursor, is the learner's choice.
func pageWith(texts, got any) any {
	if page, ok := got.(map[any]any); ok && Equal(textsOf(page), texts) {
		return got
	} else if ok {
		return M{"texts": texts, "next": page["next"]}
	}
	return M{"texts": texts, "next": nil}
}

func textsOf(page any) any {
	if _, ok := page.(map[any]any); !ok {
		return page
	} else if texts := grade.Field(page, "texts"); texts != nil {
		return texts
	}
	return []any{}
}

// play sends records, and checks the rules after each.
func (c client) play(records []record, rules ...rule) {
	for _, r := range records {
		c.send(r)
		c.t.Settle()
		c.check(fmt.Sprint("after ", Value(r)), rules...)
	}
}

// everyFault sends some records without faults, and then others with each single fault.
func everyFault(t *grade.T, m *ModuleDef, before, records []record, rules ...rule) {
	t.Explore("lose; stop; rerun 8 records", 1, func(t *grade.T) {
		c := launch(t, m)
		t.WithoutFaults(func() { c.send(before...) })
		c.send(records...)
		t.Settle()
		c.check("once all retries have finished", rules...)
	})
}

// offer sends a record, unless a shortened run omits it or the post that it deletes.
func (c client) offer(r record) {
	if !c.t.Omits(r) && (depotOf(r) != "*deletes" || c.m.acks[r["id"]] != nil) {
		c.send(r)
	}
}

// sweep sends records that next generates from random numbers. It resends some, also much later.
func (c client) sweep(n int, next func(id string, pick func(n int) int) record, rules ...rule) {
	pick := rand.New(rand.NewSource(c.t.Seed())).Intn
	var sent []record
	for i := range n {
		sent = append(sent, next(fmt.Sprint("s", i), pick))
		c.offer(sent[i])
		if pick(4) == 0 {
			c.offer(sent[pick(len(sent))])
		}
	}
	c.t.Settle()
	c.check("after random requests", rules...)
}

// state states the rules as invariants of a cluster.
func state(c *Cluster, rules ...rule) {
	for _, r := range rules {
		facts := r.facts
		c.Invariant(r.name, func(s *invariant.State) error {
			for _, f := range facts(modelOf(invariant.Sent[map[string]any](s))) {
				if got := invariant.Query[any](s, f.query, f.args...); !Equal(got, f.wanted(got)) {
					return fmt.Errorf("%s returns %v, want %v", f.call(), Value(got), Value(f.wanted(got)))
				}
			}
			return nil
		})
	}
}

// allowed reports whether the exercises let a client send a record.
func allowed(r map[string]any, s *invariant.State) bool {
	for _, key := range slices.Sorted(maps.Keys(r)) {
		if text, _ := r[key].(string); text == "" && key != "tags" {
			return false
		}
	}
	var tags []any
	for _, tag := range tagsOf(r) {
		if slices.Contains(tags, tag) || tag == "" {
			return false
		}
		tags = append(tags, tag)
	}
	for _, earlier := range invariant.Sent[map[string]any](s) {
		if earlier["id"] == r["id"] && depotOf(r) == "*deletes" {
			return s.Pending() == 0 && depotOf(earlier) == "*posts" && earlier["user"] == r["user"]
		} else if earlier["id"] == r["id"] {
			return s.IsResend()
		}
	}
	return depotOf(r) != "*deletes"
}

// search looks for faults, races and other inputs that break an invariant. script states the invariants, and sends the
// records from which the inputs are derived.
func search(t *grade.T, m *ModuleDef, s grade.Search, script func(c *Cluster, send func(...record)) error) {
	s.Main = func(ctx context.Context) error {
		c := NewCluster()
		defer c.Close()
		c.Assume(invariant.AllKeys)
		c.Assume(allowed)
		errs := []error{c.Launch(ctx, m, Launch{Tasks: tasks})}
		err := script(c, func(records ...record) {
			for _, r := range records {
				_, err := c.Depot("Blog", depotOf(r)).Append(ctx, r)
				errs = append(errs, err)
			}
		})
		return errors.Join(append(errs, err)...)
	}
	v := t.Search(s)
	t.Check("the requirements hold for other inputs, and in races", func(k *grade.C) { k.NoViolation(v) })
}

// lateRetries fails each event of a post in turn. A later post and the microbatches proceed before the retry. The
// module old is updated to m before the post, unless they are the same. Both posts are Alice's, with the tag "go".
func lateRetries(t *grade.T, old, m *ModuleDef, check func(c client, event int)) {
	for event, failed := 1, true; failed; event++ {
		failed = false // a brief run skips the scenario
		t.Separately(func(t *grade.T) {
			c, late := launch(t, old), post("p1", alice, "go")
			c.send(rename("r1", alice, red))
			if m != old {
				t.NoError("the update succeeds", c.c.Update(t.Context(), m))
			}
			t.Settle()
			t.Together(c.c, m, func() { // the microbatches start as soon as this function returns
				failed = t.Interrupted(event, func() { _, _ = c.c.Depot("Blog", "*posts").Append(t.Context(), late) })
			})
			if failed {
				c.send(post("p2", alice, "go"))
				t.Settle()
				check(c, event)
			}
		})
	}
}
