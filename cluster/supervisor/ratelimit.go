package supervisor

import (
	"time"
)

// RateLimit limits how many lines are written to a log per minute. It is not safe for concurrent use.
type RateLimit struct {
	PerMinute int

	since               time.Time // the start of the current one-minute window
	written, suppressed int
}

// Allow reports whether a line may be written now. If so, it also returns the number of lines suppressed since the last
// allowed line.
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

// warningsPerMinute limits how many warnings are copied from one worker to the node's log in a minute. With the
// two lines about the start and the end of their problem, that makes ten.
const warningsPerMinute = 8

// warn writes a worker's failure report to the worker's log. It also copies the report to the node's log, subject to a
// rate limit.
func (w *worker) warn(log *logFile, text string) {
	log.writeLine("WARN " + text)
	ok, suppressed := w.warnings.Allow(time.Now())
	if !ok {
		return
	}
	attrs := []any{"failure", string(escape(nil, []byte(text))), "log", w.want.Log}
	if suppressed > 0 {
		attrs = append(attrs, "suppressed", suppressed)
	}
	w.logger().Warn("processing failed", attrs...)
}

// warnOfOutbox writes a report about a worker's NoAck appends to its log and to the node's. The worker limits the rate.
func (w *worker) warnOfOutbox(log *logFile, text string) {
	log.writeLine("WARN " + text)
	w.logger().Warn("appends are undelivered", "detail", string(escape(nil, []byte(text))), "log", w.want.Log)
}
