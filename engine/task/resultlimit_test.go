package task

import "testing"

// TestResultsTakeTurns checks that when two results exceed the shared memory budget, the second cannot grow until the
// first is released.
func TestResultsTakeTurns(t *testing.T) {
	pool := &Results{Largest: 100 * resultPartBytes, Others: 2 * resultPartBytes}
	a, b, small := &result{pool: pool}, &result{pool: pool}, &result{pool: pool}
	pool.count(a, resultPartBytes)
	pool.count(b, resultPartBytes)
	if !a.mayGrow() || !b.mayGrow() || pool.large != nil {
		t.Error("results that fit together must not wait")
	}
	pool.count(a, 3*resultPartBytes)
	pool.count(b, 3*resultPartBytes)
	if !a.mayGrow() || b.mayGrow() || !small.mayGrow() {
		t.Error("only the first large result and small results may grow")
	}
	a.release()
	if !b.mayGrow() {
		t.Error("the second result must grow after the first is sent")
	}
	b.release()
	if pool.sharedBytes != 0 || pool.large != nil {
		t.Errorf("%d bytes are still counted", pool.sharedBytes)
	}
}
