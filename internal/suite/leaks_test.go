package suite

import (
	"strings"
	"testing"

	"go.uber.org/goleak"
)

func TestFindLeaks(t *testing.T) {
	before := goleak.IgnoreCurrent()
	release := make(chan struct{})
	go func() { <-release }()
	if err := findLeaks(0, before); err == nil || !strings.Contains(err.Error(), "TestFindLeaks.func1") {
		t.Errorf("with a blocked goroutine: %v", err)
	}

	// Unblock the leaked goroutine only after goleak.Find has timed out twice. This checks that findLeaks waits longer
	// than a single Find.
	go func() {
		for range 2 {
			if goleak.Find(before) == nil {
				t.Error("goleak did not see the blocked goroutine")
			}
		}
		close(release)
	}()
	if err := findLeaks(Patience, before); err != nil {
		t.Errorf("with a goroutine that ends late: %v", err)
	}
}
