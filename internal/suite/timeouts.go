package suite

import (
	"testing"
	"time"
)

// Patience is how long a test waits for something that must happen, before it reports a hang.
const Patience = 2 * time.Minute

// Eventually polls a condition until it is true. It ends the test if that takes longer than Patience.
func Eventually(t testing.TB, what string, cond func() bool) {
	t.Helper()
	for end := time.Now().Add(Patience); !cond(); time.Sleep(5 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("timed out after %v waiting for: %s", Patience, what)
		}
	}
}

// WithLimit runs a test that waits for a wall-clock timeout, such as a test of an endless loop. A short limit keeps the
// test fast, but can expire too early on a loaded machine. So WithLimit starts with the initial limit, and triples it
// each time the callback returns an error. The test fails once the limit would exceed a minute.
func WithLimit(t testing.TB, initial time.Duration, try func(limit time.Duration) error) {
	t.Helper()
	for limit := initial; ; limit *= 3 {
		err := try(limit)
		if err == nil {
			return
		}
		if 3*limit > time.Minute {
			t.Errorf("with a limit of %v: %v", limit, err)
			return
		}
		t.Logf("retrying after a failure with a limit of %v: %v", limit, err)
	}
}
