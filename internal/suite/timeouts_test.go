package suite

import (
	"errors"
	"slices"
	"testing"
	"time"
)

// recorder is a testing.TB that records a failure instead of failing the real test.
type recorder struct {
	testing.TB
	failed bool
}

func (r *recorder) Errorf(string, ...any) { r.failed = true }

func TestWithLimit(t *testing.T) {
	for _, c := range []struct {
		needs  time.Duration
		tried  []time.Duration
		failed bool
	}{
		{time.Second, []time.Duration{5 * time.Second}, false},
		{10 * time.Second, []time.Duration{5 * time.Second, 15 * time.Second}, false},
		{time.Hour, []time.Duration{5 * time.Second, 15 * time.Second, 45 * time.Second}, true},
	} {
		r := &recorder{TB: t}
		var tried []time.Duration
		WithLimit(r, 5*time.Second, func(limit time.Duration) error {
			if tried = append(tried, limit); limit < c.needs {
				return errors.New("too short")
			}
			return nil
		})
		if r.failed != c.failed || !slices.Equal(tried, c.tried) {
			t.Errorf("needing %v: tried %v, failed: %v", c.needs, tried, r.failed)
		}
	}
}
