package sched

import (
	"slices"
)

// Shorten minimizes a failing list of faults. It tries to remove progressively smaller chunks, and
// keeps each removal after which the run still fails.
func Shorten(faults []Fault, fails func(with []Fault) bool) []Fault {
	for n := len(faults); n > 0; n = min(n/2, len(faults)) {
		for from := 0; from < len(faults); {
			without := slices.Concat(faults[:from], faults[min(from+n, len(faults)):])
			if fails(without) {
				faults = without
			} else {
				from += n
			}
		}
	}
	return faults
}
