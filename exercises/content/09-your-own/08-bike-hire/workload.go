//go:build exercise

package main

import (
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

// Workload gives one rider many rides on one bike, and then measures each function. Half of those rides are on one day,
// and each of the others has a day of its own.
func Workload(w *grade.Workload) {
	w.LaunchBrief(bikeHire, "earlier rides")
	const rider, today = "Acme", 30000
	timeOf := func(ride int) int {
		if ride < w.Size/2 {
			return (today - w.Size/2 + ride) * secondsPerDay
		}
		return today*secondsPerDay + 20*ride
	}
	bikeOf := func(ride int) string { return fmt.Sprint("Bike ", max(0, ride-w.Size)) }
	start := func(ride int, rider string) {
		w.Call(unlock.With(fmt.Sprint("r", ride), bikeOf(ride), rider, timeOf(ride)))
	}
	end := func(ride int) { w.Call(giveBack.With(fmt.Sprint("r", ride), bikeOf(ride), timeOf(ride)+10)) }
	refuse := func(ride int) { w.Call(unlock.With(fmt.Sprint("refused ", ride), bikeOf(0), bob, timeOf(ride))) }
	billed := secondsOn.With(rider, today)

	w.Load(w.Size, func(i int) {
		start(i, rider)
		switch i % 8 {
		case 0, 3, 6:
			refuse(i)
		case 1: // a ride that stays open
			start(5000+i, rider)
		}
		end(i)
	})
	// A design must recognize these repetitions, however many rides have followed.
	refuse(0)
	for _, ride := range []int{0, w.Size / 2} {
		start(ride, rider)
		w.Call(riderOf.With(bikeOf(ride)))
		end(ride)
	}
	w.AwaitCall(billed)

	w.Probe("Unlock", "call of Unlock", func(i int) { start(w.Size+i, rider) })
	w.Probe("refused Unlock", "refused call of Unlock", func(i int) { refuse(w.Size + i) })
	w.Probe("RiderOf", "call of RiderOf", func(int) { w.Call(riderOf.With(bikeOf(0))) })
	w.Probe("Return", "call of Return", func(i int) {
		end(w.Size + i)
		w.AwaitCall(billed)
	})
	// The pages are on both halves of the history.
	page := func(i int) grade.Invocation { return history.With(rider, timeOf(w.Size*(i+1)/grade.Probes), 10) }
	w.AwaitCall(history.With(rider, timeOf(w.Size+grade.Probes), 2*w.Size))
	w.Probe("History", "call of History", func(i int) { w.Call(page(i)) })
	w.Probe("SecondsOn", "call of SecondsOn", func(int) { w.Call(billed) })
	w.Spread(
		func(i int) { start(1000+i, fmt.Sprint("rider ", i)) },
		func(i int) { end(1000 + i) },
	)
}
