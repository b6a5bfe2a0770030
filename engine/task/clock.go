package task

// A thread goes by two clocks. Its now is the time that passes: what is due, and what takes too long, goes by
// that, and nobody can set it. The time of day is for what is stored, shown, and asked for by dataflow; the
// machine's may be set forward and back at any time. When a thread starts, both are the same.

// SetClock sets the wall-clock time that corresponds to the monotonic time now. Both are in milliseconds.
func (th *Thread) SetClock(now, day int64) { th.timers.ahead = day - now }

// day is the time of day, in milliseconds since 1970.
func (th *Thread) day() int64 { return th.now + th.timers.ahead }

// dayAt is what the time of day will be when something of the thread is due, unless the clock is set before; 0
// for 0, which is never.
func (th *Thread) dayAt(at int64) int64 {
	if at == 0 {
		return 0
	}
	return at + th.timers.ahead
}

// nanos are those of a millisecond.
const nanos = 1_000_000
