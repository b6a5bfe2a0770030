package task

// A thread has two clocks, which are equal when the thread starts. The monotonic clock (Thread.now) drives timers and
// timeouts. The wall clock (Thread.day) can jump forward or backward. It supplies the timestamps that are stored,
// displayed or returned to a module's code.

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
