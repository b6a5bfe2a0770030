package node

import (
	"sync"
	"time"
)

// clock is the time source for token expiry. It normally follows the system clock. After a large jump of the system
// clock, it follows monotonic time instead, until the jump has lasted for clockSettleTime.
type clock struct {
	start time.Time

	mu         sync.Mutex
	last       time.Time     // the last accepted system time
	lastUptime time.Duration // the node's uptime when the system time was last accepted
	jumpSeenAt time.Duration // the uptime when the current jump was first seen; 0 if there is no jump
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

// observe returns the clock's time, given the current system time and the node's uptime.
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
