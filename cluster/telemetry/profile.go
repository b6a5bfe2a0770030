package telemetry

import (
	"bytes"
	"context"
	"fmt"
	"runtime"
	"runtime/pprof"
	"slices"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/internal/sleep"
)

// Profiles lists the supported kinds of pprof profile.
var Profiles = []string{"cpu", "heap", "allocs", "goroutine"}

// LongestProfile is the maximum duration of a CPU profile.
const LongestProfile = time.Minute

// CheckProfile validates the kind and duration of a requested profile.
func CheckProfile(kind string, duration time.Duration) error {
	if !slices.Contains(Profiles, kind) {
		return fmt.Errorf("unknown profile kind %q: expected one of %s", kind, strings.Join(Profiles, ", "))
	}
	if duration < 0 || duration > LongestProfile {
		return fmt.Errorf("the profile duration must be between 0 and %v, but got %v", LongestProfile, duration)
	}
	return nil
}

// Profile returns a profile of this process. A CPU profile blocks for the given duration.
func Profile(ctx context.Context, kind string, duration time.Duration) ([]byte, error) {
	if err := CheckProfile(kind, duration); err != nil {
		return nil, err
	}
	var b bytes.Buffer
	if kind != "cpu" {
		// Collect garbage first, because a heap profile shows the state as of the last collection.
		if kind == "heap" {
			runtime.GC()
		}
		err := pprof.Lookup(kind).WriteTo(&b, 0)
		return b.Bytes(), err
	}
	if err := pprof.StartCPUProfile(&b); err != nil {
		return nil, fmt.Errorf("another CPU profile of this process is in progress: retry when it has finished (%w)",
			err)
	}
	sleep.For(ctx, duration)
	pprof.StopCPUProfile()
	return b.Bytes(), context.Cause(ctx)
}
