package dataflow

import "sync/atomic"

// looping tracks loop iterations, to diagnose programs that do not terminate.
var looping struct {
	n  atomic.Int64
	at atomic.Pointer[Pos]
}

// Looping reports the activity of dataflow loops, so that the caller can locate an infinite loop. The counter n keeps
// increasing while any loop in this process is running. The second result is the source position of a loop that ran
// recently.
func Looping() (n int64, at Pos) {
	if p := looping.at.Load(); p != nil {
		at = *p
	}
	return looping.n.Load(), at
}

// turn counts a loop iteration. It updates the shared counter only at every 64th iteration, to avoid contention between
// threads.
func (x *Exec) turn(at *Pos) {
	if x.loops++; x.loops%64 == 0 {
		tellTurn(at)
	}
}

func tellTurn(at *Pos) {
	looping.at.Store(at)
	looping.n.Add(1)
}
