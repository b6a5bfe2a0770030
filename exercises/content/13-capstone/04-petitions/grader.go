//go:build exercise

package main

import (
	"fmt"
	"math"
	"math/rand"
	"time"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/rama"
)

func Grade(t *grade.T) {
	// Ann signs the same petition three times. s2 is refused while she has s1.
	sign1, withdraw1 := sign.With("s1", ann, lakes, 100), withdraw.With("s1", ann)
	sign2, withdraw2 := sign.With("s2", ann, lakes, 120), withdraw.With("s2", ann)
	sign3, withdraw3 := sign.With("s3", ann, lakes, 200), withdraw.With("s3", ann)
	signBen := sign.With("s4", ben, lakes, 100)

	t.Require(petitionSite, "the functions have the right results", "wrong-result").Play(
		sign1, sign2, withdraw2, signBen, withdraw1, sign3,
		// These times arrive out of order, and have different numbers of digits.
		sign.With("s5", ann, trams, 1000), sign.With("s6", ann, "bees", 30), sign.With("s7", ben, trams, 0),
		withdraw3, withdraw.With("s4", ben), sign.With("s8", ann, lakes, 50), withdraw.With("s5", ann),
		// Joined into one key, these users and petitions would be equal, on the same task.
		sign.With("s9", ann, "6"+trams, 60), sign.With("s10", ann+"6", trams, 60),
		// This signature has the task, the petition and the time of s1.
		sign.With("s11", ann+"6", lakes, 100),
		// A key of fixed width must have room for any time.
		sign.With("s12", ben, "bees", math.MaxInt64-1), sign.With("s13", ben, "owls", 999_999_999_999_999_999),
	)
	repeat := t.Require(petitionSite, "a repeated call changes nothing", "wrong-after-repeat")
	repeat.Play(
		signBen, sign1, sign1, sign2, withdraw1, withdraw1, sign1, sign2, sign3, withdraw1, sign1,
		sign.With("s5", ann, lakes, 300), withdraw3, withdraw1,
	)
	repeat.RepeatLater(1000*24*time.Hour, signBen, sign1, sign2, withdraw1)
	t.Require(petitionSite, "the results are right if calls share a microbatch", "wrong-in-one-microbatch").
		InOneMicrobatch(sign1, sign2, signBen, signBen, withdraw1, withdraw1, sign1, sign3, withdraw1)
	t.Require(petitionSite, "any ID or name works", "wrong-for-some-names").CollideKeys(
		`[A-Za-z0-9]{1,32}`, signaturesOnEveryTask(), sign1, sign2, signBen, withdraw1, sign3,
	)

	overlap := t.Require(petitionSite, "overlapping calls work as if they took turns", "wrong-after-overlap")
	overlap.Overlap(sign1, sign2)
	overlap.Overlap(sign1, sign1)
	overlap.Overlap(sign1, signBen)
	overlap.Overlap(signBen, sign1, withdraw1, withdraw1)
	overlap.Overlap(sign1, withdraw1, sign3)
	overlap.Overtake(sign1, withdraw1)
	overlap.Overtake(sign1, withdraw1, sign3)

	t.Require(petitionSite, "a call takes effect completely or not at all", "half-done").Abandon(
		sign1, sign2, withdraw1, sign3,
	)
	failure := t.Require(petitionSite, "the results are right after a request has failed", "wrong-after-error")
	failure.FailRequests(sign1, sign2, count.With(lakes), signed.With(ann, firstPage, 100), withdraw1)
	t.Require(petitionSite, "the results are right after a crash", "wrong-after-fault").WithFaults("stop; lose; rerun",
		sign1, sign2, withdraw1, sign3,
	)
	t.Require(petitionSite, "the results are right after many calls", "wrong-after-random-calls").
		Play(randomCalls(t)...)

	t.Budget(Workload, 0.07, writeLimit("Sign"), writeLimit("Sign, popular"),
		writeLimit("refused Sign"), writeLimit("Withdraw"),
		grade.Limit{Operation: "Count", Requests: 1, Hops: 40, RowsRead: 40, BytesRead: 2000},
		pageLimit("Signed"), pageLimit("Signed, old page"),
		grade.Limit{Operation: grade.IdleTick, RowsRead: 200})
}

func writeLimit(function string) grade.Limit {
	return grade.Limit{
		Operation: function, Requests: 3, Hops: 6, RowsRead: 25, BytesRead: 1000, RowsWritten: 25, BytesWritten: 1000,
	}
}

func pageLimit(operation string) grade.Limit {
	return grade.Limit{Operation: operation, Requests: 1, Hops: 400, RowsRead: 400, BytesRead: 20000}
}

// signaturesOnEveryTask lets the usual user sign a petition, and a user of each task sign a petition of that task.
func signaturesOnEveryTask() []grade.Invocation {
	calls := []grade.Invocation{sign.With("early", ann, trams, 10)}
	for i, name := range rama.HashingKeys("other", tasks) {
		calls = append(calls, sign.With(fmt.Sprint("e", i), name, name, 20))
	}
	return calls
}

// randomCalls signs petitions and withdraws signatures, and repeats some of the calls much later.
func randomCalls(t *grade.T) (calls []grade.Invocation) {
	random := rand.New(rand.NewSource(t.Seed()))
	pick := random.Intn
	var withdrawals []grade.Invocation
	for i, at := range random.Perm(10) {
		signature, user := fmt.Sprint("s", i), []string{ann, ben}[pick(2)]
		calls = append(calls, sign.With(signature, user, []string{lakes, trams}[pick(2)], at))
		withdrawals = append(withdrawals, withdraw.With(signature, user))
		calls = append(calls, withdrawals[pick(len(withdrawals))], calls[pick(len(calls))])
	}
	return calls
}
