//go:build exercise

package main

import (
	"fmt"
	"time"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/rama"
)

func Grade(t *grade.T) {
	weigh := weighCall.With
	// In this order, the first and the last of these four catches set a lake record. Their IDs hash to
	// different tasks, so that one can overtake the other in a design that partitions by ID.
	first, tie := weigh("w1", geneva, ann, 500), weigh("w2", geneva, bob, 500)
	lighter, heavier := weigh("w3", geneva, ann, 300), weigh("w4", geneva, bob, 900)
	elsewhere := weigh("w5", garda, ann, 500)

	results := t.Require(fishingContest, "the functions have the right results", "wrong-result")
	results.Play(first, tie, lighter, heavier,
		weigh("w6", garda, bob, 1), elsewhere,
		weigh("w7", garda, ann, 500), // only the ID distinguishes it from the previous catch
		weigh("w8", geneva, ann, 700), weigh("w9", geneva, ann, 901),
		// IDs need not ascend, and case matters in IDs and names.
		weigh("w0", garda, ann, 1000), weigh("W1", geneva, ann, 400), weigh("w10", "Geneva", "Ann", 400),
		weigh("w11", garda, bob, huge-1), weigh("w12", garda, bob, huge),
	)
	results.Play(confusableCatches()...)
	repeat := t.Require(fishingContest, "a repeated call changes nothing", "wrong-after-repeat")
	repeat.Play(first, first, tie, tie, lighter, heavier, first, tie, lighter, heavier)
	repeat.RepeatLater(1000*24*time.Hour, first, tie, heavier)
	shared := t.Require(fishingContest, "the results are right if calls share a microbatch", "wrong-in-one-microbatch")
	shared.InOneMicrobatch(first, first, tie, elsewhere, lighter, heavier, first)
	t.Require(fishingContest, "any ID or name works", "wrong-for-some-names").CollideKeys(
		`[A-Za-z].*`, catchesOnEveryTask(), first, lighter, heavier,
	)

	overlap := t.Require(fishingContest, "overlapping calls work as if they took turns", "wrong-after-overlap")
	overlap.Overlap(first, tie)
	overlap.Overlap(lighter, first, heavier)
	overlap.Overlap(first, first)
	overlap.Overlap(first, elsewhere)
	overlap.Overtake(first, heavier)

	t.Require(fishingContest, "a call takes effect completely or not at all", "half-done").Abandon(first, tie, heavier)
	failure := t.Require(fishingContest, "the results are right after a request has failed", "wrong-after-error")
	failure.FailRequests(first, lighter, heaviestCall.With(geneva), totalCall.With(ann))
	crash := t.Require(fishingContest, "the results are right after a crash", "wrong-after-fault")
	crash.WithFaults("stop; lose; rerun", first, lighter, heavier)

	t.Budget(Workload, 0.1, callLimit("Weigh"), callLimit("Weigh, no record"), callLimit("repeated Weigh"),
		callLimit("Heaviest"), callLimit("Total"), grade.Limit{Operation: grade.IdleTick, RowsRead: 200})
}

func callLimit(operation string) grade.Limit {
	return grade.Limit{
		Operation: operation, Requests: 3, Hops: 6, RowsRead: 25, BytesRead: 1000, RowsWritten: 25, BytesWritten: 1000,
	}
}

// catchesOnEveryTask has a catch for the usual lake and angler, and one for a lake and an angler of each task.
func catchesOnEveryTask() []grade.Invocation {
	calls := []grade.Invocation{weighCall.With("early", geneva, ann, 50)}
	for i, name := range rama.HashingKeys("other", tasks) {
		calls = append(calls, weighCall.With(fmt.Sprint("e", i), name, name, 2000))
	}
	return calls
}

// confusableCatches returns pairs of catches that are equal if a name and an ID are joined into one key, such as
// ("a", "b:c") and ("a:b", "c"). Each name is that of a lake and of an angler.
func confusableCatches() (calls []grade.Invocation) {
	for i, separator := range []string{"", ":", "/", "-", "|"} {
		name, id := fmt.Sprint("pond", i), fmt.Sprint("c", i)
		middle := "x"
		for grade.TaskOf(name+separator+middle, tasks) != grade.TaskOf(name, tasks) { // keys collide only on one task
			middle += "x"
		}
		longer := name + separator + middle
		calls = append(calls, weighCall.With(middle+separator+id, name, name, 200))
		calls = append(calls, weighCall.With(id, longer, longer, 100))
	}
	return calls
}
