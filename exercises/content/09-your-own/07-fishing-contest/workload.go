//go:build exercise

package main

import (
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

// Workload gives one lake many lake records and many anglers, and one angler many catches and many lakes. It then
// measures each function.
func Workload(w *grade.Workload) {
	w.LaunchBrief(fishingContest, "earlier catches")
	weigh := func(catch int, lake, angler string, grams int) {
		w.Call(weighCall.With(fmt.Sprint("catch ", catch), lake, angler, grams))
	}
	earlierCatch := func(i int) {
		switch i % 5 {
		case 0, 1: // a lake record
			weigh(i, geneva, ann, 1000+i)
		case 2:
			weigh(i, geneva, ann, 500)
		case 3:
			weigh(i, geneva, fmt.Sprint("angler ", i), 500)
		case 4:
			weigh(i, fmt.Sprint("lake ", i), ann, 500)
		}
	}
	total := totalCall.With(ann)
	w.Load(w.Size, earlierCatch)
	w.AwaitCall(total)

	w.Probe("Weigh", "call of Weigh", func(i int) {
		weigh(w.Size+i, geneva, ann, 5000+i)
		w.AwaitCall(total)
	})
	w.Probe("Weigh, no record", "call of Weigh that sets no record", func(i int) {
		weigh(w.Size+grade.Probes+i, geneva, ann, 500)
		w.AwaitCall(total)
	})
	// A design must recognize the oldest catches, however many have followed.
	w.Probe("repeated Weigh", "repeated call of Weigh", func(i int) {
		earlierCatch(i)
		w.AwaitCall(total)
	})
	w.Probe("Heaviest", "call of Heaviest", func(int) { w.Call(heaviestCall.With(geneva)) })
	w.Probe("Total", "call of Total", func(int) { w.Call(total) })
	w.Spread(func(i int) { weigh(1000+i, fmt.Sprint("pond ", i), fmt.Sprint("guest ", i), 500+i) })
}
