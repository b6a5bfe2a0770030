//go:build exercise

package main

import (
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

// Workload lets one user sign many petitions, and many users sign one petition. It then measures each function.
func Workload(w *grade.Workload) {
	w.LaunchBrief(petitionSite, "signatures of one user")
	const activist, popular = "activist", "popular"
	petitionOf := func(i int) string { return fmt.Sprint("petition", i) }
	timeOf := func(i int) int { return 1_800_000_000 + 10*i }
	signOwn := func(i int) { w.Call(sign.With(fmt.Sprint("a", i), activist, petitionOf(i), timeOf(i))) }
	signAgain := func(i int) { w.Call(sign.With(fmt.Sprint("b", i), activist, petitionOf(i), timeOf(i)+1)) }
	withdrawOwn := func(i int) { w.Call(withdraw.With(fmt.Sprint("a", i), activist)) }
	// The other users have long names and IDs, so that a collection of them soon exceeds the budget.
	long := func(prefix string, i int) string { return fmt.Sprintf("%s%031d", prefix, i) }
	signAs := func(user int, petition string) {
		w.Call(sign.With(long("c", user), long("u", user), petition, timeOf(user)))
	}

	w.Load(w.Size, func(i int) {
		signOwn(i)
		if i%16 == 0 {
			signAgain(i)
			withdrawOwn(i)
		} else if i%2 == 1 {
			signAs(i, popular)
		}
	})
	// A design must recognize these repetitions, however many signatures have followed.
	signAgain(0)
	signOwn(0)
	signOwn(1)
	withdrawOwn(0)
	signAs(1, popular)
	w.AwaitCall(count.With(petitionOf(0)))
	w.AwaitCall(signed.With(activist, timeOf(110), 100))
	w.AwaitCall(signed.With(activist, firstPage, 10))

	w.Probe("Sign", "call of Sign", func(i int) {
		signOwn(w.Size + i)
		w.AwaitCall(count.With(petitionOf(w.Size + i)))
	})
	w.Probe("Sign, popular", "call of Sign for a popular petition", func(i int) {
		signAs(w.Size+i, popular)
		w.AwaitCall(count.With(popular))
	})
	w.Probe("refused Sign", "refused call of Sign", func(i int) { signAgain(1 + i) })
	w.Probe("Withdraw", "call of Withdraw", func(i int) {
		if i%2 == 0 {
			withdrawOwn(w.Size/2 + 1 + i)
			w.AwaitCall(count.With(petitionOf(w.Size/2 + 1 + i)))
		} else {
			w.Call(withdraw.With(long("c", w.Size+i), long("u", w.Size+i)))
			w.AwaitCall(count.With(popular))
		}
	})
	w.Probe("Count", "call of Count", func(int) { w.Call(count.With(popular)) })
	page := func(before int) { w.Call(signed.With(activist, timeOf(before), 10)) }
	w.Probe("Signed", "call of Signed", func(i int) { page(w.Size - i) })
	w.Probe("Signed, old page", "call of Signed for an old page", func(i int) { page(20 + i) })

	// Nine of ten new users sign the popular petition.
	const perKey = 4
	w.Spread(func(i int) {
		for j := range perKey {
			user, petition := 1000+perKey*i+j, popular
			if user%10 == 0 {
				petition = petitionOf(user)
			}
			signAs(user, petition)
		}
	})
	w.AwaitCall(count.With(popular))
}
