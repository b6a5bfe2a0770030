//go:build exercise

package main

import (
	"fmt"
	"math/rand"
	"time"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/rama"
)

func Grade(t *grade.T) {
	unlock1, return1 := unlock.With("r1", gold, ann, 100), giveBack.With("r1", gold, 160)
	unlock2, return2 := unlock.With("r2", gold, bob, 120), giveBack.With("r2", gold, 130)
	unlock3, return3 := unlock.With("r3", gold, bob, 200), giveBack.With("r3", gold, 230)

	t.Require(bikeHire, "the functions have the right results", "wrong-result").Play(
		unlock1, unlock2, return2, return1, unlock3, return3,
		// These rides start together, end on both sides of midnight, and arrive in another order than they ended.
		unlock.With("r4", gold, ann, 86000), unlock.With("r5", blue, ann, 86000), unlock.With("r9", gold, ann, 86000),
		giveBack.With("r4", gold, 86400), giveBack.With("r5", blue, 86399),
		// The lock was offline, so this ride is older than the last one on its bike.
		unlock.With("r6", gold, bob, 50), giveBack.With("r6", gold, 50),
		unlock.With("r7", blue, bob, 0), giveBack.With("r7", blue, 100000),
		unlock.With("r10", gold, bob, 60), giveBack.With("r10", gold, 70), // on a day that has ended
		// Joined into one key, this rider and day would equal Ann and day 60, on the same task.
		unlock.With("r8", blue, ann+"6", 10), giveBack.With("r8", blue, 20), secondsOn.With(ann, 60),
	)
	repeat := t.Require(bikeHire, "a repeated call changes nothing", "wrong-after-repeat")
	repeat.Play(unlock1, unlock1, unlock2, return1, return1, unlock1, unlock2, unlock3, return1, unlock1, return3, return1)
	repeat.RepeatLater(1000*24*time.Hour, unlock1, unlock2, return1)
	t.Require(bikeHire, "the results are right if calls share a microbatch", "wrong-in-one-microbatch").InOneMicrobatch(
		unlock1, unlock2, return1, return1, unlock3, return3,
	)
	t.Require(bikeHire, "any ID or name works", "wrong-for-some-names").CollideKeys(
		`[A-Za-z][A-Za-z0-9 ]*`, ridesOnEveryTask(), unlock1, unlock2, return1, unlock3,
	)

	overlap := t.Require(bikeHire, "overlapping calls work as if they took turns", "wrong-after-overlap")
	overlap.Overlap(unlock1, unlock2)
	overlap.Overlap(unlock1, unlock1)
	overlap.Overlap(unlock1, return1, return1)
	overlap.Overlap(unlock1, return1, unlock3)
	overlap.Overlap(unlock1, return1, riderOf.With(gold))
	overlap.Overlap(unlock1, unlock.With("r7", blue, ann, 110), return1, giveBack.With("r7", blue, 170))
	overlap.Overtake(unlock1, return1, unlock3)
	overlap.Overtake(unlock1, return1)

	t.Require(bikeHire, "a call takes effect completely or not at all", "half-done").Abandon(
		unlock1, unlock2, return2, return1, unlock.With("r4", gold, ann, 200), giveBack.With("r4", gold, 230),
	)
	failure := t.Require(bikeHire, "the results are right after a request has failed", "wrong-after-error")
	failure.FailRequests(
		unlock1, unlock.With("r4", gold, ann, 110), riderOf.With(gold), return1, riderOf.With(gold),
		history.With(ann, 999999, 100), secondsOn.With(ann, 0),
	)
	t.Require(bikeHire, "the results are right after a crash", "wrong-after-fault").WithFaults("stop; lose; rerun",
		unlock1, unlock2, return1, unlock3,
	)
	t.Require(bikeHire, "the results are right after many calls", "wrong-after-random-calls").Play(randomCalls(t)...)

	t.Budget(Workload, 0.07, writeLimit("Unlock"), writeLimit("refused Unlock"), writeLimit("Return"),
		readLimit("RiderOf"), readLimit("SecondsOn"),
		grade.Limit{Operation: "History", Requests: 2, Hops: 2, Seeks: 4, RowsRead: 25, BytesRead: 2000},
		grade.Limit{Operation: grade.IdleTick, RowsRead: 200})
}

func writeLimit(function string) grade.Limit {
	return grade.Limit{
		Operation: function, Requests: 3, Hops: 4, RowsRead: 25, BytesRead: 1000, RowsWritten: 25, BytesWritten: 1000,
	}
}

func readLimit(function string) grade.Limit {
	return grade.Limit{Operation: function, Requests: 2, Hops: 2, Seeks: 4, RowsRead: 5, BytesRead: 1000}
}

// ridesOnEveryTask finishes a ride of the usual bike and rider, and one of a bike and a rider of each task. Those bikes
// are then in use again.
func ridesOnEveryTask() []grade.Invocation {
	calls := []grade.Invocation{unlock.With("early", gold, ann, 10), giveBack.With("early", gold, 20)}
	for i, name := range rama.HashingKeys("other", tasks) {
		ride := fmt.Sprint("e", i)
		calls = append(calls, unlock.With(ride, name, name, 10), giveBack.With(ride, name, 20))
		calls = append(calls, unlock.With(fmt.Sprint("f", i), name, name, 30))
	}
	return calls
}

// randomCalls unlocks and returns bikes around midnight, and repeats some of the calls much later.
func randomCalls(t *grade.T) (calls []grade.Invocation) {
	pick := rand.New(rand.NewSource(t.Seed())).Intn
	var returns []grade.Invocation
	for i := range 12 {
		ride, bike, at := fmt.Sprint("r", i), []string{gold, blue}[pick(2)], 84000+400*i
		calls = append(calls, unlock.With(ride, bike, []string{ann, bob}[pick(2)], at))
		returns = append(returns, giveBack.With(ride, bike, at+pick(400)))
		calls = append(calls, returns[max(0, i-pick(2))], returns[max(0, i-1)])
		calls = append(calls, calls[pick(len(calls))])
	}
	return calls
}
