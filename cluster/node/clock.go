package node

import (
	"sync"
	"time"
)

// clock is the time source for token expiry. It follows the system clock, but ignores a large jump unless the jump
// persists for clockSettleTime.
type clock struct {
	start time.Time

	mu sync.Mutex
	// last is the latest reading of the system clock that was accepted as correct. See maxClockStep.
	last       time.Time
	lastUptime time.Duration // the node's uptime when the system time was last accepted
	// jumpSeenAt is the node's uptime when it began to ignore a jump of the system clock. It is 0 if no jump is being
	// ignored.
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

// observe returns the given wall time, unless the system clock has recently made a large jump. In that case, it
// estimates the time from the node's uptime.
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
