package suite

import (
	"fmt"
	"os"
	"testing"
	"time"

	"go.uber.org/goleak"
)

// MainWithoutLeaks runs a package's tests from TestMain and exits. It fails if the tests leave a goroutine running.
//
// Use it instead of goleak.VerifyTestMain, which gives goroutines less than half a second to exit. Goroutines can need
// longer on a loaded machine, and a gossip probe can run for up to 4 seconds after Close.
func MainWithoutLeaks(m *testing.M, options ...goleak.Option) {
	if code := m.Run(); code != 0 {
		os.Exit(code)
	}
	if err := findLeaks(Patience, options...); err != nil {
		fmt.Fprintf(os.Stderr, "goleak: %v after the last test: %v\n", Patience, err)
		os.Exit(1)
	}
	os.Exit(0)
}

// findLeaks waits up to limit for all other goroutines to end. If any remain, it returns an error that describes them.
func findLeaks(limit time.Duration, options ...goleak.Option) error {
	for end := time.Now().Add(limit); ; {
		// This loop needs no sleep, because goleak.Find sleeps between its own attempts.
		if err := goleak.Find(options...); err == nil || time.Now().After(end) {
			return err
		}
	}
}
