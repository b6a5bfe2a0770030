package supervisor

import "time"

// RateLimit limits the lines that are written to a log. It is not safe for concurrent use.
type RateLimit struct {
	PerMinute int

	since               time.Time // the start of the current minute
	written, suppressed int
}

// Allow reports whether a line may be written now and, if so, how many were suppressed since the previous one.
func (r *RateLimit) Allow(now time.Time) (ok bool, suppressed int) {
	if now.Sub(r.since) >= time.Minute {
		r.since, r.written = now, 0
	}
	if r.written >= r.PerMinute {
		r.suppressed++
		return false, 0
	}
	suppressed, r.suppressed = r.suppressed, 0
	r.written++
	return true, suppressed
}
