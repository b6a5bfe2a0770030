package process

import (
	"context"
	"fmt"
	"io"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/supervisor"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// failureKind classifies failures for logging. Each kind has its own rate limit, so that a flood of failed retries
// cannot hide a new error.
type failureKind int

const (
	firstFailure    failureKind = iota // a record or microbatch failed with a new error
	repeatedFailure                    // a retry that failed in the same way
	indirectFailure                    // caused by another record of the batch, or by the loss of a worker
)

// failuresPerMinute is how many failures of each kind a topology may log per minute.
var failuresPerMinute = [...]int{firstFailure: 100, repeatedFailure: 1, indirectFailure: 1}

const (
	// maxFailureBytes is how many bytes of an error are logged.
	maxFailureBytes = 2000
	// maxFailures limits how many failures a failureLog remembers, and how many lines it queues.
	maxFailures = 1000
)

// failureLog logs the failed attempts of a worker's topologies. It sends them to the node as "warn" lines.
type failureLog struct {
	now   func() time.Time
	lines chan string
	// retryFailed is set by every failure that can start a problem, whether or not it is logged. See sendAlerts.
	retryFailed atomic.Bool

	mu     sync.Mutex
	logged map[string]bool
	limits map[failureClass]*supervisor.RateLimit
}

type failureClass struct {
	topology string
	kind     failureKind
}

func newFailureLog(now func() time.Time) *failureLog {
	return &failureLog{
		now: now, lines: make(chan string, maxFailures), logged: map[string]bool{},
		limits: map[failureClass]*supervisor.RateLimit{},
	}
}

// add logs a failure, subject to the rate limit. It must not block on output, because it runs on task threads.
func (l *failureLog) add(f task.FailedAttempt) {
	lacksData := f.Why.Mirror != "" || f.Why.Cause == task.CauseUnread
	if f.Attempt > 1 || f.Final || lacksData {
		l.retryFailed.Store(true)
	}
	subject := fmt.Sprintf("topology %s, depot %s, partition %d, offset %d", f.Topology, f.Depot, f.Partition, f.Offset)
	if f.Microbatch > 0 {
		subject = fmt.Sprintf("topology %s, microbatch %d", f.Topology, f.Microbatch)
	}
	reason := task.ReasonOf(f.Why)
	if len(reason) > maxFailureBytes {
		reason = strings.ToValidUTF8(reason[:maxFailureBytes], "") + "…"
	}
	ok, suppressed := l.allow(f, subject+reason)
	if !ok {
		return
	}
	line := fmt.Sprintf("%s: attempt %d failed", subject, f.Attempt)
	if f.Final {
		line += " and will not be retried"
	}
	line += ": " + reason
	if suppressed > 0 {
		line += fmt.Sprintf(" (%d similar failures of this topology were not logged)", suppressed)
	}
	select {
	case l.lines <- strings.ReplaceAll(line, "\n", `\n`): // the node escapes the other control characters
	default: // drop the line, because the queue is full
	}
}

// allow reports whether the rate limit permits logging f. If so, it also returns the number of similar failures
// suppressed since the last one logged.
//
// A failure counts as a repeat if its failureKey (record and error) was already logged.
func (l *failureLog) allow(f task.FailedAttempt, failureKey string) (ok bool, suppressed int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	class := failureClass{f.Topology, firstFailure}
	if f.Why.Cause == task.CauseBatch || f.Why.Cause == task.CauseDied {
		class.kind = indirectFailure
	} else if l.logged[failureKey] {
		class.kind = repeatedFailure
	}
	if l.limits[class] == nil {
		l.limits[class] = &supervisor.RateLimit{PerMinute: failuresPerMinute[class.kind]}
	}
	if ok, suppressed = l.limits[class].Allow(l.now()); ok && class.kind == firstFailure {
		if len(l.logged) == maxFailures {
			clear(l.logged)
		}
		l.logged[failureKey] = true
	}
	return ok, suppressed
}

// write copies the queued log lines to out, which the node reads. It returns when ctx ends.
func (l *failureLog) write(ctx context.Context, out io.Writer) {
	for {
		select {
		case line := <-l.lines:
			fmt.Fprintln(out, "warn", line)
		case <-ctx.Done():
			return
		}
	}
}
