//go:build unix

package node

import (
	"testing"
	"time"
)

// TestClock checks that a brief jump of the system clock is ignored, but a lasting one is adopted.
func TestClock(t *testing.T) {
	day := time.Date(2026, 12, 24, 12, 0, 0, 0, time.UTC)
	c := &clock{last: day}
	for _, f := range []struct {
		uptime, offset time.Duration // offset is the system clock's deviation from the true time
		want           time.Duration // the expected difference between the node's clock and the true time
	}{
		{time.Minute, 0, 0}, {2 * time.Minute, 3 * time.Second, 3 * time.Second}, // a small jump is accepted at once
		{3 * time.Minute, 1000 * time.Hour, 3 * time.Second}, {12 * time.Minute, 1000 * time.Hour, 3 * time.Second},
		{13 * time.Minute, 0, 0}, // the system clock is right again; the node never followed its 1000 h jump
		{20 * time.Minute, -48 * time.Hour, 0}, {29 * time.Minute, -48 * time.Hour, 0},
		{31 * time.Minute, -48 * time.Hour, -48 * time.Hour}, {32 * time.Minute, -48 * time.Hour, -48 * time.Hour},
	} {
		if got := c.observe(day.Add(f.uptime+f.offset), f.uptime); !got.Equal(day.Add(f.uptime + f.want)) {
			t.Errorf("after %v, with a clock that is off by %v, it is %v", f.uptime, f.offset, got)
		}
	}
}
