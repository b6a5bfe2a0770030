package sched

import (
	"slices"
)

// Shorten minimizes a list of faults that makes a run fail. It tries removing chunks of the list, starting with the
// largest. If the run still fails, the chunk stays removed.
func Shorten[F any](faults []F, fails func(with []F) bool) []F {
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
