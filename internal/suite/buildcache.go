package suite

import (
	"runtime/debug"
	"testing"
)

// ShareBuildCache lets go commands run by the test reuse the packages compiled for the test binary. To do so, it sets
// CGO_ENABLED to match that binary. It also sets GOPROXY=off to prevent network access.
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
