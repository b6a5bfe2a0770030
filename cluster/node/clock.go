package node

import (
	"sync"
	"time"
)

// clock is the time source for token expiry. It follows the system clock, but ignores a jump of more than maxClockStep
// until the new time has lasted for clockSettleTime. Meanwhile, it keeps counting from the old time.
type clock struct {
	start time.Time

	mu sync.Mutex
	// last is the latest reading of the system clock that was accepted as correct. See maxClockStep.
	last       time.Time
	lastUptime time.Duration // the node's uptime when the system time was last accepted
	// A large jump of the system clock is ignored until it has lasted for clockSettleTime. jumpSeenAt is the node's
	// uptime when the jump was first seen, or 0 if no jump is being ignored.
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

// observe returns the current time, which is normally the system time (wall). If the system clock jumps by more than
// maxClockStep, observe distrusts it for clockSettleTime. Meanwhile, it computes the time from the node's uptime.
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
