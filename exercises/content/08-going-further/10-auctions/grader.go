//go:build exercise

package main

import (
	"fmt"
	"maps"
	"slices"
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

const halls = 4 // the tasks

func Grade(t *grade.T) {
	h := openAuctions(t, "")
	names := HashingKeys("bike ", halls) // one on each task
	bike, chair, lamp, book := names[1], names[2], names[3], names[0]
	h.offer(bike, 10)
	h.offer(chair, 10)
	h.offer(lamp, 30)
	h.offer(book, 10) // which nobody wants
	h.bid(bike, "alice", 500)
	h.bid(bike, "carol", 500)
	h.bid(bike, "bob", 400)
	h.bid(chair, "bob", 100)
	h.bid(chair, "dave", 200)
	h.bid(lamp, "alice", 100)
	if !h.sold(5*time.Minute, "5 minutes after it had begun", M{}) {
		return
	}
	t.Quiet() // ticks go on for hours
	h.offer(bike, 10)
	if !h.sold(8*time.Minute, "13 minutes after it had begun, when all but one were to last 10", M{bike: "alice", chair: "dave"}) {
		return
	}
	h.bid(bike, "dave", 900)
	if !h.sold(time.Minute, "when dave had bid 900 for something that was over", M{bike: "alice", chair: "dave"}) ||
		!h.sold(20*time.Minute, "when all were over", M{bike: "alice", chair: "dave", lamp: "alice"}) {
		return
	}
	if !openAuctions(t, "").later(bike) {
		return
	}
	for _, faults := range []string{"lose; double", "stop; delay"} {
		h := openAuctions(t, faults)
		h.offer(bike, 120)
		h.offer(lamp, 120)
		for i, who := range []string{"alice", "bob", "carol", "dave"} {
			h.bid(bike, who, 100+100*i)
			h.bid(lamp, who, 900-100*i)
		}
		if !h.sold(4*time.Hour, fmt.Sprintf("when things had gone wrong, as with Faults(%q)", faults),
			M{bike: "dave", lamp: "alice"}) {
			return
		}
	}
}

// hall is a cluster.
type hall struct {
	t      *grade.T
	c      *Cluster
	faults string
	bids   map[any][]string // who has bid, by item
}

func openAuctions(t *grade.T, faults string) *hall {
	h := &hall{t: t, faults: faults, bids: map[any][]string{}}
	if h.c = t.Cluster(); faults != "" {
		h.c = t.ClusterWith(Faults(faults))
	}
	t.NoError("the module launches", h.c.Launch(t.Context(), Auctions, Launch{Tasks: halls, Threads: 4}))
	return h
}

func (h *hall) put(depot string, record M) {
	if _, err := h.t.Deliver(h.c.Depot("Auctions", depot), record); h.faults == "" {
		h.t.NoError("records are taken", err)
	}
}

func (h *hall) offer(item string, minutes int) {
	h.put("*items", M{"item": item, "minutes": minutes})
}

func (h *hall) bid(item, by string, cents int) {
	h.put("*bids", M{"item": item, "by": by, "cents": cents})
	h.bids[item] = append(h.bids[item], by)
}

// later offers something when the module has run for hours: its time is not that of the launch.
func (h *hall) later(item string) (ok bool) {
	h.t.Pass(3 * time.Hour)
	h.offer(item, 10)
	h.bid(item, "alice", 500)
	if !h.sold(5*time.Minute, "5 minutes after it had begun, 3 hours after the launch", M{}) {
		return false
	}
	h.t.Pass(8 * time.Minute)
	got, err := h.c.Query("Auctions", "sold").Invoke(h.t.Context())
	h.t.NoError("sold answers", err)
	h.t.Check("10 minutes are 10 minutes, whenever they begin", func(k *grade.C) {
		if ok = Equal(got, M{item: "alice"}); !ok {
			k.Fail("time-of-launch", "%q was offered for 10 minutes, 3 hours after the launch, and alice bid for it at once. Now sold "+
				"has %v, and not %v: for the module that auction was over before it began. NowMillis() is called once, when the "+
				"module is launched; ops.NowMillis() is the time whenever the line runs.", item, Value(orEmpty(got)), Value(M{item: "alice"}))
		}
	})
	return ok
}

func orEmpty(sold any) any {
	if sold == nil {
		return M{}
	}
	return sold
}

// sold asks after some time, and reports whether the answer is right.
func (h *hall) sold(after time.Duration, when string, want M) (ok bool) {
	h.t.Pass(after)
	var got any
	var err error
	for range 20 {
		if got, err = h.c.Query("Auctions", "sold").Invoke(h.t.Context()); err == nil || h.faults == "" {
			break // else a part of the question was lost
		}
	}
	h.t.NoError("sold answers", err)
	h.t.Check("sold has who has won", func(k *grade.C) {
		if ok = Equal(got, want) || len(want) == 0 && got == nil; ok {
			return
		}
		answer, isMap := got.(map[any]any)
		if !isMap && got != nil {
			k.Fail("no-map", "sold answers %v, and a Map from items to names is wanted. CompoundOf makes one of many rows.", Value(got))
			return
		}
		for _, item := range slices.SortedFunc(maps.Keys(answer), Compare) {
			by := answer[item]
			name, _ := item.(string)
			winner, over := want[name]
			switch bids := h.bids[name]; {
			case len(bids) == 0:
				k.Fail("unsold-is-there", "sold has %q, with %v, %s. Nobody had bid for it: leave it out.", name, Value(by), when)
			case !over:
				k.Fail("still-running", "sold has %q, %s. That auction is not over yet: ops.NowMillis() has to be behind its end.", name,
					when)
			case Equal(by, winner):
				continue
			case by == "dave" && len(want) == 2 && winner == "alice" && len(bids) == 4 && h.faults == "":
				k.Fail("late-bid", "%q goes to dave, %s. Whoever comes too late does not get it, however much they offer.", name, when)
			case by == "carol" && winner == "alice":
				k.Fail("equal-bid", "%q goes to carol, %s. She had bid as much as alice, and alice was first: a bid has to be higher.",
					name, when)
			default:
				k.Fail("not-the-highest", "%q goes to %v, %s, and %v had bid more. Look what the highest bid is before you write.", name,
					Value(by), when, winner)
			}
			return
		}
		switch {
		case len(answer) == 0:
			k.Fail("nothing-sold", "sold answers %v, %s, and is to have %v. Was anything written, and does the query find it?", Value(got),
				when, Value(want))
		case h.comesLater(want):
			k.Fail("extended", "sold answers %v, %s, and is to have %v. What is missing comes later: its record had come a second time, "+
				"and began a new auction. The first end counts.", Value(got), when, Value(want))
		case h.bidsElsewhere(want, answer) != "":
			item := h.bidsElsewhere(want, answer)
			k.Fail("bids-elsewhere", "sold answers %v, %s, and is to have %v. The query has been on all tasks. But bids for %q began on "+
				"other tasks than %q itself, and went nowhere from there: what is known of an item is on its own task. "+
				"HashBy(\"item\") brings the bids there, too.", Value(got), when, Value(want), item, item)
		default:
			k.Fail("some-tasks-only", "sold answers %v, %s, and is to have %v. Items are on all tasks, and a query reads the one where it "+
				"is: AllPartition goes to all of them.", Value(got), when, Value(want))
		}
	})
	return ok
}

// bidsElsewhere is an item that is missing though the query looks at all tasks, as its bids never came to its task.
func (h *hall) bidsElsewhere(want M, answer map[any]any) string {
	everywhere, came := false, map[any]bool{}
	for _, hop := range h.t.Hops() {
		everywhere = everywhere || hop.Why == "AllPartition"
		came[hop.Key] = true
	}
	for _, r := range h.t.Records("*bids") {
		item, _ := grade.Field(r.Value, "item").(string)
		if everywhere && want[item] != nil && answer[item] == nil && !came[item] && r.Task != grade.TaskOf(item, halls) {
			return item
		}
	}
	return ""
}

// comesLater reports whether all that is wanted is there after some more time, however often one asks.
func (h *hall) comesLater(want M) bool {
	h.t.Pass(10 * time.Minute)
	for range 5 { // a query begins on any task
		got, _ := h.c.Query("Auctions", "sold").Invoke(h.t.Context())
		for _, item := range slices.SortedFunc(maps.Keys(want), Compare) {
			if grade.Field(got, fmt.Sprint(item)) == nil {
				return false
			}
		}
	}
	return true
}
