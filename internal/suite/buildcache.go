package suite

import (
	"runtime/debug"
	"testing"
)

// ShareBuildCache speeds up a test that runs the go command, by letting it reuse the packages compiled for the test
// binary. That requires the same CGO_ENABLED value, which ShareBuildCache puts in the environment. It also sets
// GOPROXY=off to prevent network access.
func ShareBuildCache(t *testing.T) {
	t.Setenv("GOPROXY", "off")
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, s := range info.Settings {
			if s.Key == "CGO_ENABLED" {
				t.Setenv(s.Key, s.Value)
			}
		}
	}
}
