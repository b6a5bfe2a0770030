package task

import (
	"fmt"
	"math/bits"
	"testing"
)

// TestBisection checks that bisection finds the one bad record among n in O(log n) attempts. If no record fails on its
// own (bad is -1), the culprit must be empty.
func TestBisection(t *testing.T) {
	for n := int64(1); n <= 70; n++ {
		for bad := int64(-1); bad < n; bad++ {
			h := bisection{}
			attempts := 0
			for h.begin(n); h.active; attempts++ {
				h.suspect = fmt.Sprint(h.from)
				h.recordOutcome(bad >= h.from && bad < h.probeEnd)
			}
			want := fmt.Sprint(bad)
			if bad < 0 {
				want = ""
			}
			if h.culprit != want || !h.finished || attempts > bits.Len64(uint64(n))+1 {
				t.Fatalf("of %d records %d fails: found %q in %d attempts", n, bad, h.culprit, attempts)
			}
		}
	}
}

// TestBisectionParts checks that setTaskRange splits a range of records into valid per-task ranges, whose sizes add up
// to that of the whole range.
func TestBisectionParts(t *testing.T) {
	counts := []int64{3, 0, 5, 1}
	for from := range int64(9) {
		for upto := from; upto <= 9; upto++ {
			h, sum := bisection{from: from, probeEnd: upto}, int64(0)
			for task := range counts {
				p := &Phase{Task: task}
				h.setTaskRange(p, counts)
				if !p.Part || p.From < 0 || p.To < p.From || p.To > counts[task] {
					t.Fatalf("task %d has %+v", task, p)
				}
				sum += p.To - p.From
			}
			if sum != upto-from {
				t.Errorf("from %d up to %d are %d records", from, upto, sum)
			}
		}
	}
}
