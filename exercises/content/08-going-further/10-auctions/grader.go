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
	if !h.sold(5*time.Minute, "Five minutes after the auctions started", M{}) {
		return
	}
	t.Quiet() // ticks go on for hours
	h.offer(bike, 10)
	if !h.sold(8*time.Minute, "Three minutes after the 10-minute auctions should have "+
		"ended", M{bike: "alice", chair: "dave"}) {
		return
	}
	h.bid(bike, "dave", 900)
	if !h.sold(time.Minute, "After dave bid 900 in an auction that had ended", M{bike: "alice", chair: "dave"}) ||
		!h.sold(20*time.Minute, "After all auctions had ended", M{bike: "alice", chair: "dave", lamp: "alice"}) {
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
		if !h.sold(4*time.Hour, fmt.Sprintf("In a run with faults injected by Faults(%q)", faults),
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
		h.t.NoError("records can be appended", err)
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
	if !h.sold(5*time.Minute, "Five minutes into an auction that started 3 hours after launch", M{}) {
		return false
	}
	h.t.Pass(8 * time.Minute)
	got, err := h.c.Query("Auctions", "sold").Invoke(h.t.Context())
	h.t.NoError("the query named sold returns a result", err)
	h.t.Check("an auction's duration is measured from its start time", func(k *grade.C) {
		if ok = Equal(got, M{item: "alice"}); !ok {
			k.Fail("time-of-launch", "A 10-minute auction for %q started 3 hours after launch, and alice bid immediately. "+
				`After the auction ended, the "sold" query returned %v instead of %v. Your module computed an end time that was `+
				"earlier than the start of the auction. To get the current time, use ops.NowMillis(). Without the ops prefix, "+
				"the function is called only once, at launch.", item, Value(orEmpty(got)), Value(M{item: "alice"}))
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
	h.t.NoError("the query named sold returns a result", err)
	h.t.Check("the query named sold returns the correct winners", func(k *grade.C) {
		if ok = Equal(got, want) || len(want) == 0 && got == nil; ok {
			return
		}
		answer, isMap := got.(map[any]any)
		if !isMap && got != nil {
			k.Fail("no-map", `The "sold" query returned %v instead of a map from item to winner. Use CompoundOf to aggregate `+
				"the rows into one map.", Value(got))
			return
		}
		for _, item := range slices.SortedFunc(maps.Keys(answer), Compare) {
			by := answer[item]
			name, _ := item.(string)
			winner, over := want[name]
			switch bids := h.bids[name]; {
			case len(bids) == 0:
				k.Fail("unsold-is-there", `%[3]s, the result of the "sold" query includes %[1]q with the winner %[2]v. That item `+
					"received no bids, so omit it.", name, Value(by), when)
			case !over:
				k.Fail("still-running", `%[2]s, the result of the "sold" query includes %[1]q, whose auction has not ended yet. `+
					"Include an item only if ops.NowMillis() is later than the item's end time.", name,
					when)
			case Equal(by, winner):
				continue
			case by == "dave" && len(want) == 2 && winner == "alice" && len(bids) == 4 && h.faults == "":
				k.Fail("late-bid", `%[2]s, the "sold" query returned dave as the winner of %[1]q. Late bids must be ignored, `+
					"however high they are.", name, when)
			case by == "carol" && winner == "alice":
				k.Fail("equal-bid", `%[2]s, the "sold" query returned carol as the winner of %[1]q. Her bid was equal to `+
					"alice's, but alice bid first. A new bid must be strictly higher to win.",
					name, when)
			default:
				k.Fail("not-the-highest", `%[3]s, the "sold" query returned %[2]v as the winner of %[1]q, but %[4]v bid more. `+
					"Compare each new bid with the current highest bid before you write the new bid.", name,
					Value(by), when, winner)
			}
			return
		}
		switch {
		case len(answer) == 0:
			k.Fail("nothing-sold", `%[2]s, the "sold" query returned %[1]v; expected %[3]v. Check that the data is written `+
				"and that the query reads it.", Value(got),
				when, Value(want))
		case h.comesLater(want):
			k.Fail("extended", `%[2]s, the "sold" query returned %[1]v; expected %[3]v. An item is missing because a `+
				"duplicate record restarted its auction, so the auction ends too late. If an auction already exists, keep its "+
				"original end time.", Value(got), when, Value(want))
		case h.bidsElsewhere(want, answer) != "":
			item := h.bidsElsewhere(want, answer)
			k.Fail("bids-elsewhere", `%[2]s, the "sold" query returned %[1]v; expected %[3]v. The query reads all tasks, but `+
				`the bids for %[4]q never reached the task that stores %[5]q. Use HashBy("item") to partition the bids by item `+
				"too.", Value(got), when, Value(want), item, item)
		default:
			k.Fail("some-tasks-only", `%[2]s, the "sold" query returned %[1]v; expected %[3]v. The items are spread over all `+
				"tasks, but your query reads only one task. Use AllPartition to read every task.", Value(got), when, Value(want))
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
