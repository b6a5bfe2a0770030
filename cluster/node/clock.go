package node

import (
	"sync"
	"time"
)

// clock is the time source for token expiry. It follows the system clock, but distrusts sudden jumps. After a jump of
// more than maxClockStep, it keeps ticking as if nothing had happened. It adopts the new time only if the jump is not
// undone within clockSettleTime.
type clock struct {
	start time.Time

	mu sync.Mutex
	// last is the latest reading of the system clock that was accepted as correct. See maxClockStep.
	last       time.Time
	lastUptime time.Duration // the node's uptime when the system time was last accepted
	// A large jump of the system clock is ignored until it has lasted for clockSettleTime. jumpSeenAt is the node's
	// uptime when that wait began, or 0 if there is no such jump.
	jumpSeenAt time.Duration
}

const (
	// maxClockStep is the largest jump of the system clock that is accepted immediately.
	maxClockStep = time.Minute
	// clockSettleTime is how long a jump larger than maxClockStep must persist before it is accepted.
	clockSettleTime = 10 * time.Minute
)

func newClock() *clock {
	now := time.Now()
	return &clock{start: now, last: now.Round(0)}
}

func (c *clock) now() time.Time {
	now := time.Now()
	return c.observe(now.Round(0), now.Sub(c.start)) // Round(0) strips the monotonic reading
}

// observe filters sudden jumps out of the system time, wall. It ignores a jump of more than maxClockStep until the jump
// has lasted for clockSettleTime. Meanwhile, it computes the time from the node's uptime.
func (c *clock) observe(wall time.Time, uptime time.Duration) time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	expected := c.last.Add(uptime - c.lastUptime)
	if wall.Sub(expected).Abs() > maxClockStep {
		if c.jumpSeenAt == 0 {
			c.jumpSeenAt = uptime
		}
		if uptime-c.jumpSeenAt < clockSettleTime {
			return expected
		}
	}
	c.last, c.lastUptime, c.jumpSeenAt = wall, uptime, 0
	return wall
}
