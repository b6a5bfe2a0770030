package task

// A thread has two clocks, which start out equal:
//  - Thread.now is the monotonic clock, used for timers and timeouts.
//  - Thread.day is the wall clock, used for timestamps. It can jump forward or backward.

// SetClock sets the thread's wall clock. Pass readings of the monotonic clock and the wall clock, taken at the same
// instant, in milliseconds.
func (th *Thread) SetClock(monotonic, wall int64) { th.timers.ahead = wall - monotonic }

// day returns the wall-clock time in milliseconds since 1970.
func (th *Thread) day() int64 { return th.now + th.timers.ahead }

// dayAt converts a monotonic time to wall-clock time, using the current difference between the two clocks. The time 0
// means "never", and stays 0.
func (th *Thread) dayAt(at int64) int64 {
	if at == 0 {
		return 0
	}
	return at + th.timers.ahead
}

const nanosPerMilli = 1_000_000
