package worker

import "testing"

func TestHeadroomAffectsOnlySmallHeaps(t *testing.T) {
	for megabytes, want := range map[uint64]int{0: 400, 8: 400, 20: 200, 48: 100, 4096: 100} {
		if got := gcPercent(megabytes << 20); got != want {
			t.Errorf("%d MB of live data: GOGC %d, want %d", megabytes, got, want)
		}
	}
}
