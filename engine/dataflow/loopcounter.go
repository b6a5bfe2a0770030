package dataflow

import "sync/atomic"

// loopActivity helps to locate an infinite dataflow loop. See Looping.
var loopActivity struct {
	n  atomic.Int64
	at atomic.Pointer[Pos]
}

// Looping returns an activity counter and the source position of a recently active dataflow loop. The counter grows
// while any dataflow loop in the process runs, so polling it helps to find an infinite loop.
func Looping() (n int64, at Pos) {
	if p := loopActivity.at.Load(); p != nil {
		at = *p
	}
	return loopActivity.n.Load(), at
}

// turn counts a loop iteration. It updates the shared counter only at every 64th iteration, to avoid contention between
// threads.
func (x *Exec) turn(at *Pos) {
	if x.loops++; x.loops%64 == 0 {
		tellTurn(at)
	}
}

func tellTurn(at *Pos) {
	loopActivity.at.Store(at)
	loopActivity.n.Add(1)
}
