//go:build exercise

package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

const tasks = 4

// The book, bike, chair and lamp each hash to a different task. The desk hashes to the same task as the bike.
var (
	names                   = HashingKeys("bike ", tasks)
	book, bike, chair, lamp = names[0], names[1], names[2], names[3]
	desk                    = HashingKeys("desk ", tasks)[1]
)

func Grade(t *grade.T) {
	t.Advise(remedies...)
	// Discard the module's output, because a module with a tick depot may print on every tick.
	t.Quiet()
	if !open(t).winners() {
		return
	}
	// Each scenario gets its own journal, because a module with frequent ticks would fill a shared one.
	t.Separately(func(t *grade.T) { open(t).later() })
	t.Separately(func(t *grade.T) { open(t).deadline() })
	t.Separately(func(t *grade.T) { open(t).unknown() })
	t.Separately(func(t *grade.T) { open(t).burst() })
	t.Explore("stop; lose; double; delay; rerun", 1, func(t *grade.T) {
		h := open(t)
		h.offer(bike, 3)
		h.bid(bike, "alice", 100)
		h.bid(bike, "bob", 200)
		h.bid(bike, "carol", 200)
		t.WithoutFaults(func() { h.sold(7*time.Minute, "After the auction had ended", M{bike: "bob"}) })
	})
	t.Explore("lose; delay", 1, ties)
	t.Explore("rerun 8 records", 1, rerunAfterEnd)
	_ = t.Separately(manyAuctions) && t.Separately(longAuction) && t.Separately(promptBid)
}

// hall holds a test cluster and the items and bids that were appended to it.
type hall struct {
	t      *grade.T
	c      *Cluster
	starts map[string]int64 // the time at which each item was first appended
	ends   map[string]int64
	again  map[string]bool // the items that were appended twice
	bids   map[string][]bid
	paused bool // microbatch topologies are paused
}

type bid struct {
	by    string
	cents int
	at    int64
	span  grade.Span // zero if the bid was processed together with others
}

func open(t *grade.T) *hall {
	h := &hall{
		t: t, c: t.Cluster(), starts: map[string]int64{}, ends: map[string]int64{}, again: map[string]bool{},
		bids: map[string][]bid{},
	}
	t.NoError("the module launches", h.c.Launch(t.Context(), Auctions, Launch{Tasks: tasks, Threads: tasks}))
	return h
}

func (h *hall) put(depot string, record M) {
	if _, err := h.t.Deliver(h.c.Depot("Auctions", depot), record); h.t.Faults() == "" {
		h.t.NoError("records can be appended", err)
	}
	if !h.paused {
		h.t.Settle()
	}
}

func (h *hall) offer(item string, minutes int) {
	if h.again[item] = h.starts[item] > 0; !h.again[item] {
		h.starts[item], h.ends[item] = NowMillis(), NowMillis()+int64(minutes)*60_000
	}
	h.put("*items", M{"item": item, "minutes": minutes})
}

func (h *hall) bid(item, by string, cents int) {
	b := bid{by: by, cents: cents, at: NowMillis()}
	span := h.t.Span(func() { h.put("*bids", M{"item": item, "by": by, "cents": cents}) })
	if !h.paused {
		b.span = span
	}
	h.bids[item] = append(h.bids[item], b)
}

// until() advances the clock to the given time, in milliseconds.
func (h *hall) until(millis int64) { h.t.Pass(time.Duration(millis-NowMillis()) * time.Millisecond) }

// winners runs several auctions at once, resends some of their records, and checks who won.
func (h *hall) winners() bool {
	for _, item := range []string{bike, chair, desk, book} { // nobody bids for the book
		h.offer(item, 10)
	}
	h.offer(lamp, 20)
	h.bid(bike, "alice", 500)
	h.bid(bike, "carol", 500)
	h.bid(bike, "bob", 400)
	h.bid(bike, "erin", 499)
	h.bid(chair, "bob", 100)
	h.bid(chair, "dave", 101)
	h.bid(chair, "bob", 100)
	h.bid(desk, "carol", 1)
	h.bid(lamp, "alice", 100)
	if !h.sold(5*time.Minute, "Five minutes after the auctions started", M{}) {
		return false
	}
	h.offer(bike, 10)
	want := M{bike: "alice", chair: "dave", desk: "carol"}
	if !h.sold(8*time.Minute, "Three minutes after the 10-minute auctions ended", want) {
		return false
	}
	h.offer(chair, 10)
	h.bid(bike, "dave", 900)
	h.bid(chair, "erin", 900)
	h.bid(book, "erin", 900)
	if !h.sold(time.Minute, "After more bids in auctions that had ended", want) {
		return false
	}
	want[lamp] = "alice"
	return h.sold(12*time.Minute, "After all auctions had ended", want)
}

// later() checks an auction that starts 15 minutes after the module's launch.
func (h *hall) later() (ok bool) {
	h.t.Pass(15 * time.Minute)
	h.offer(bike, 3)
	h.bid(bike, "alice", 500)
	if !h.sold(2*time.Minute, "Two minutes into a 3-minute auction", M{}) {
		return false
	}
	h.t.Pass(4 * time.Minute)
	got := h.ask()
	h.t.Check("an auction's duration is measured from its start time", func(k *grade.C) {
		if ok = Equal(got, M{bike: "alice"}); !ok {
			k.Fail("time-of-launch", "A 3-minute auction for %q started 15 minutes after launch, and alice bid immediately. "+
				"She must be the winner.", bike)
			k.Equal(got, M{bike: "alice"}, "")
		}
	})
	return ok
}

// deadline tests bids just before and just after an auction ends. The end time is deliberately not a whole minute.
func (h *hall) deadline() bool {
	margin := int64(1) // in milliseconds
	if h.t.Batched(Auctions, "") {
		// A microbatch topology processes bids with a delay, so keep the bids a full second away from the deadline.
		margin = 1000
	}
	h.t.Pass(20 * time.Second)
	h.offer(bike, 3)
	latest := NowMillis() + 3*60_000
	h.bid(bike, "alice", 100)
	h.until(h.ends[bike] - margin)
	h.bid(bike, "bob", 200)
	if !h.sold(0, "Immediately before the auction ended", M{}) {
		return false
	}
	if margin == 1 && latest == h.ends[bike] {
		// Test the exact end time, at which the auction may be either open or closed. If the module already reports a
		// winner, place a higher bid, which the module must ignore.
		if h.until(latest); !Equal(h.ask(), M{}) {
			h.bid(bike, "dave", 250)
		}
	}
	h.until(latest + margin)
	h.bid(bike, "carol", 300)
	h.until(latest + 2*60_000)
	return h.sold(0, "Two minutes after the auction ended", M{bike: "bob"})
}

// The unknown method checks that a bid is ignored if the item has no auction yet.
func (h *hall) unknown() (ok bool) {
	var err error
	early := bid{by: "alice", cents: 900, at: NowMillis()}
	early.span = h.t.Span(func() {
		_, err = h.t.Deliver(h.c.Depot("Auctions", "*bids"), M{"item": bike, "by": "alice", "cents": 900})
		h.t.Pass(time.Second)
	})
	h.bids[bike] = append(h.bids[bike], early)
	h.t.Check("a bid for an unknown item does not fail", func(k *grade.C) {
		if ok = err == nil && !h.t.Failing(); !ok {
			k.Fail("unknown-item-fails", "A bid for %q, which has no auction, failed. Such a bid must be ignored.", bike)
		}
	})
	if !ok || !h.sold(0, "After a bid for an item that has no auction", M{}) {
		return false
	}
	h.offer(bike, 1)
	h.bid(bike, "bob", 100)
	return h.sold(3*time.Minute, "After the auction had ended", M{bike: "bob"})
}

// burst appends many bids in one microbatch, and then appends many bids concurrently.
func (h *hall) burst() bool {
	t, want := h.t, M{}
	for _, item := range append(names, desk) {
		h.offer(item, 2)
		want[item] = "alice"
	}
	h.paused = true
	t.Together(h.c, Auctions, func() {
		for _, item := range names {
			for _, by := range []string{"alice", "bob", "carol", "dave", "erin"} {
				h.bid(item, by, 100)
			}
		}
	})
	t.Settle()
	t.Slow(2 * time.Second)
	for i, by := range []string{"alice", "bob", "carol", "dave", "erin"} {
		h.bids[desk] = append(h.bids[desk], bid{by: by, cents: 500 - i, at: NowMillis()})
		h.c.Depot("Auctions", "*bids").AppendAsync(t.Context(), M{"item": desk, "by": by, "cents": 500 - i})
	}
	t.Pass(30 * time.Second)
	t.Slow(0)
	return h.sold(4*time.Minute, "After many bids in quick succession", want)
}

// ask returns the result of the query "sold". It treats nil as an empty map, because an aggregator may return either.
func (h *hall) ask() any {
	got, err := h.c.Query("Auctions", "sold").Invoke(h.t.Context())
	h.t.NoError("the query named sold returns a result", err)
	if got == nil {
		return M{}
	}
	return got
}

// sold() advances the clock, and checks the result of the query "sold".
func (h *hall) sold(after time.Duration, when string, want M) (ok bool) {
	h.t.Pass(after)
	got := h.ask()
	name := "the query named sold returns the correct winners"
	if h.t.Faults() != "" {
		name = "the winners are correct after any single fault"
	}
	h.t.Check(name, func(k *grade.C) {
		if ok = Equal(got, want); ok {
			return
		}
		answer, isMap := got.(map[any]any)
		if !isMap && !Equal(got, M{}) {
			k.Fail("no-map", `The "sold" query must return a map from item to winner.`)
		}
		// Explain only the first item that differs.
		all := maps.Clone(want)
		maps.Copy(all, answer)
		for _, key := range slices.SortedFunc(maps.Keys(all), Compare) {
			winner, listed := answer[key]
			if winner != nil && Equal(winner, want[key]) {
				continue
			}
			item, _ := key.(string)
			if h.t.Faults() == "" && want[key] != nil {
				h.elsewhere(k, when, item)
			}
			if listed {
				h.wrongWinner(k, when, item, winner, want[key])
			} else if h.t.Faults() == "" {
				h.missing(k, when, item, answer)
			}
			break
		}
		k.Equal(got, want, `%s, the "sold" query returned the wrong result.`, when)
	})
	return ok
}

// bidOf returns a person's first bid for an item.
func (h *hall) bidOf(item string, by any) (bid, bool) {
	for _, b := range h.bids[item] {
		if Equal(b.by, by) {
			return b, true
		}
	}
	return bid{}, false
}

// wrongWinner explains why the query named the wrong winner for an item. "got" is the query's answer, and "winner" is
// the expected one. If winner is nil, the item should not be in the result.
func (h *hall) wrongWinner(k *grade.C, when, item string, got, winner any) {
	what := fmt.Sprintf(`%s, the "sold" query returned %v as the winner of %q`, when, Value(got), item)
	b, hasBid := h.bidOf(item, got)
	best, _ := h.bidOf(item, winner)
	follow := func(named bid) { h.traceBid(k, item, b.by, named) }
	switch end := h.ends[item]; {
	case end == 0:
	case len(h.bids[item]) == 0:
		k.Fail("unsold-is-there", `%s, the result of the "sold" query includes %q. That item received no bids, so omit it.`,
			when, item)
	case winner == nil && NowMillis() <= end && end-NowMillis() <= 1000:
		k.Fail("sold-early", "%s, whose auction has %d ms left.", what, end-NowMillis())
	case winner == nil && NowMillis() <= end:
		k.Fail("still-running", "%s, whose auction has not ended yet.", what)
	case !hasBid:
	case b.at < h.starts[item]:
		follow(b)
		k.Fail("early-bid", "%s. That bid arrived before the auction started, so it must be ignored.", what)
	case b.at > end+60_000:
		follow(b)
		k.Fail("late-bid", "%s. That bid arrived after the auction had ended. Late bids must be ignored, however high "+
			"they are.", what)
	case b.at > end:
		follow(b)
		k.Fail("just-too-late", "%s. That bid arrived %d ms after the auction had ended. The query may lag by two minutes, "+
			"but bidding must close exactly at the end time.", what, b.at-end)
	case b.at == end:
		follow(b)
		k.Fail("winner-changed", "%s. That bid arrived exactly at the end time, when the query had already named %s as the "+
			"winner. The bids and the query must agree on when an auction has ended.", what, best.by)
	case b.cents == best.cents:
		follow(b)
		k.Fail("equal-bid", "%s. That bid was equal to the bid of %s, who bid first. If two bids are equal, the one "+
			"that was appended first wins.", what, best.by)
	case best.at >= end-1000:
		follow(best)
		k.Fail("closed-early", "%s, but %s bid more, %d ms before the end. Every bid that arrives before the end time "+
			"counts.", what, best.by, end-best.at)
	case b.cents < best.cents:
		bids := h.bids[item]
		follow(bids[max(slices.Index(bids, b), slices.Index(bids, best))]) // the later of the two
		k.Fail("not-the-highest", "%s. That bid was %d cents, but %s bid %d cents.", what, b.cents, best.by, best.cents)
	}
}

// traceBid makes a failed check show what a bid did to the value in which an item's winner is stored.
func (h *hall) traceBid(k *grade.C, item, winner string, b bid) {
	if h.t.Faults() != "" { // the bid may have run again after its span
		return
	}
	k.During(b.span)
	for _, w := range slices.Backward(h.t.Writes("")) {
		if slices.Contains(w.Path, any(item)) && strings.Contains(fmt.Sprint(w.Path, w.New), winner) {
			k.About("Auctions", w.PState, w.Task, w.Path...)
			return
		}
	}
}

// elsewhere diagnoses a bid that never reached the task on which its item was appended.
func (h *hall) elsewhere(k *grade.C, when, item string) {
	home := grade.TaskOf(item, tasks)
	away := func(r grade.Record) bool { return Equal(grade.Field(r.Value, "item"), item) && r.Task != home }
	hopped := slices.ContainsFunc(h.t.Hops(), func(hop grade.Hop) bool { return Equal(hop.Key, item) })
	if hopped || !h.readsAllTasks() || slices.ContainsFunc(h.t.Records("*items"), away) {
		return
	}
	bids := h.t.Records("*bids")
	if i := slices.IndexFunc(bids, away); i >= 0 {
		k.FailAt("", bids[i].Event, "bids-elsewhere", `%s, the "sold" query has the wrong result for %q. That item was `+
			"appended on task %d, but at least one of its bids was appended on another task.", when, item, home)
	}
}

func (h *hall) readsAllTasks() bool {
	return slices.ContainsFunc(h.t.Hops(), func(hop grade.Hop) bool { return hop.Why == "AllPartition" })
}

// missing reports that an item is missing from the result of the query "sold".
func (h *hall) missing(k *grade.C, when, item string, answer map[any]any) {
	what := fmt.Sprintf(`%s, the result of the "sold" query does not include %q.`, when, item)
	switch {
	case len(answer) == 0:
		k.Fail("nothing-sold", "%s", what)
	case h.again[item] && answer[desk] != nil && answer[chair] != nil:
		k.Fail("extended", "%s The record of that item was appended twice.", what)
	case !h.readsAllTasks():
		k.Fail("some-tasks-only", "%s", what)
	}
}

// ties checks that the earlier of two equal bids wins. It appends the second bid without waiting for the first to be
// processed.
func ties(t *grade.T) {
	h, bidders := open(t), HashingKeys("bidder ", tasks)
	t.WithoutFaults(func() {
		h.offer(bike, 3)
		h.offer(chair, 3)
	})
	want := M{bike: bidders[0], chair: bidders[3]}
	t.Together(h.c, Auctions, func() {
		for i, item := range []string{bike, bike, chair, chair} {
			record := M{"item": item, "by": bidders[[]int{0, 3, 3, 0}[i]], "cents": 100}
			_, err := h.c.Depot("Auctions", "*bids").Append(t.Context(), record, AppendAck)
			t.NoError("records can be appended", err)
		}
	})
	t.Settle()
	t.WithoutFaults(func() {
		t.Pass(5 * time.Minute)
		got := h.ask()
		t.Check("of two equal bids in quick succession, the first wins", func(k *grade.C) {
			if Equal(got, want) {
				return
			}
			switch bids := t.Records("*bids"); {
			case len(bids) == 4 && bids[0].Why == "Random" && (bids[0].Task != bids[1].Task || bids[2].Task != bids[3].Task):
				k.Fail("bids-random", "Each auction received two equal bids, and the first bid did not always win. Random puts "+
					"the bids for one item in different partitions of *bids, and a depot preserves order only within a partition.")
			case len(bids) == 4 && (bids[0].Task != bids[1].Task || bids[2].Task != bids[3].Task):
				k.Fail("bids-reordered", "Each auction received two equal bids, and the first bid did not always win. The bids "+
					"for one item went to different partitions of *bids, and a depot preserves order only within a partition.")
			case t.Retried():
				k.Fail("first-bid-retried", "Each auction received two equal bids. After a retry, the first bid did not "+
					"always win. Later records can overtake a record that is retried.")
			}
			k.Equal(got, want, "Each auction received two equal bids. The bid that was appended first must win.")
		})
	})
}

// promptBid places a bid in the same microbatch as the start of its auction.
func promptBid(t *grade.T) {
	h, items, bids := singleHall(t)
	t.Together(h.c, Auctions, func() {
		feed(t, items, M{"item": bike, "minutes": 1})
		feed(t, bids, M{"item": bike, "by": "alice", "cents": 5})
	})
	t.Pass(3*time.Minute + time.Second)
	got, want := h.ask(), M{bike: "alice"}
	t.Check("a bid counts immediately after its auction starts", func(k *grade.C) {
		if !Equal(got, want) {
			k.Fail("prompt-bid-lost", "Alice bid right after the item was appended, but did not win. If one microbatch has "+
				"both records, its sources run here in the order of their declaration. Rama does not specify that order, "+
				"so a stream topology is the safer design.")
			k.Equal(got, want, "")
		}
	})
}

// rerunAfterEnd reruns the records of an auction that has ended, including two bids that were ignored.
func rerunAfterEnd(t *grade.T) {
	h := open(t)
	t.WithoutFaults(func() {
		h.bid(bike, "alice", 900)
		h.offer(bike, 1)
		h.bid(bike, "bob", 100)
		t.Pass(3 * time.Minute)
		h.bid(bike, "carol", 800)
	})
	h.offer(desk, 1) // a rerun follows a write on its task
	t.WithoutFaults(func() { h.sold(3*time.Minute, "After the auction had ended", M{bike: "bob"}) })
}

// singleHall launches the module on one task, where all items share a partition.
func singleHall(t *grade.T) (h *hall, items, bids *Depot) {
	h = &hall{t: t, c: t.Cluster()}
	t.NoError("the module launches", h.c.Launch(t.Context(), Auctions, Launch{Tasks: 1, Threads: 1}))
	return h, h.c.Depot("Auctions", "*items"), h.c.Depot("Auctions", "*bids")
}

// manyAuctions runs over 100 auctions, and checks that the highest bidder wins each one.
func manyAuctions(t *grade.T) {
	h, items, bids := singleHall(t)
	pick, all := picker(t), slices.Clone(lookalikes)
	for i := range plenty {
		all = append(all, fmt.Sprint("lot ", i))
	}
	want, highest := M{}, map[string]int{}
	place := func(item, by string, cents int) {
		if offer(t, bids, M{"item": item, "by": by, "cents": cents}) && cents > highest[item] {
			want[item], highest[item] = by, cents
		}
	}
	t.Together(h.c, Auctions, func() {
		for _, item := range all {
			feed(t, items, M{"item": item, "minutes": 1})
		}
	})
	t.Settle()
	t.Together(h.c, Auctions, func() {
		for i, item := range all {
			place(item, lookalikes[i%len(lookalikes)], 9)
			place(lookalikes[pick(len(lookalikes))], lookalikes[pick(3)], 1+pick(12))
			place("lot 0", fmt.Sprint("bidder ", i), 10+i)
		}
		place("lot 1", "bob", huge-1)
		place("lot 1", "carol", huge)
		for i, by := range []string{"bob", "carol", "bob", "bob", "carol"} { // bob raises his bid, then bids less
			place("lot 2", by, []int{20, 30, 40, 10, 35}[i])
		}
	})
	t.Pass(3*time.Minute + time.Second)
	m := comparison{t, "many auctions have the correct winners",
		"Over 100 auctions ended, with similar names, repeated bidders and very large bids."}
	m.entries(h.ask(), want, `The result of "sold"`)
}

// longAuction tests long time spans. One auction lasts more than a day. The records of two other auctions are resent a
// day after those auctions end. The winners are checked again after 40 days.
func longAuction(t *grade.T) {
	h, items, bids := singleHall(t)
	feed(t, items, M{"item": bike, "minutes": 1}, M{"item": lamp, "minutes": 25*60 + 2}, M{"item": book, "minutes": 1})
	t.Settle()
	feed(t, bids, M{"item": bike, "by": "alice", "cents": 5}, M{"item": lamp, "by": "alice", "cents": 5})
	t.Pass(3 * time.Minute)
	t.Together(h.c, Auctions, func() { t.Pass(25*time.Hour - 3*time.Minute) })
	feed(t, items, M{"item": bike, "minutes": 1}, M{"item": book, "minutes": 1})
	t.Settle()
	for _, item := range []string{bike, book, lamp} {
		feed(t, bids, M{"item": item, "by": "bob", "cents": 6})
	}
	t.Pass(5 * time.Minute)
	m := comparison{t, "the winners are correct a day later", "A day after two auctions had ended, their records were " +
		"resent. Then bob made the highest bid in both, and in a third auction that was still open."}
	if !m.entries(h.ask(), M{bike: "alice", lamp: "bob"}, `The result of "sold"`) {
		return
	}
	t.Together(h.c, Auctions, func() { t.Pass(40 * 24 * time.Hour) })
	t.Pass(3 * time.Minute)
	got, want := h.ask(), M{bike: "alice", lamp: "bob"}
	t.Check("sold items stay in the result", func(k *grade.C) {
		if !Equal(got, want) {
			k.Fail("result-not-kept", `The result of "sold" was correct, but it has changed 40 days later. An auction `+
				"must stay in the result permanently.")
			k.Equal(got, want, "")
		}
	})
}

var remedies = []grade.Advice{
	{Code: "bids-elsewhere", Text: `Use HashBy("item") to partition the bids by item too.`},
	{Code: "first-bid-retried", Text: "Compare and store a bid in its first event, before any hop."},
}
