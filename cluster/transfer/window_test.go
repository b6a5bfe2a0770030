package transfer

import "testing"

// An import that is interrupted while it waits for its last batch has nothing left to resume.
func TestWindowIsCompleteOnceTheLastBatchIsTaken(t *testing.T) {
	for _, taken := range []bool{false, true} {
		w, left := newWindow(true), 3
		w.fill(func() (Record, bool) {
			left--
			return Record{}, left >= 0
		})
		if taken {
			w.take()
		}
		if w.close(); w.complete != taken {
			t.Errorf("taken = %v, but complete = %v", taken, w.complete)
		}
	}
}
