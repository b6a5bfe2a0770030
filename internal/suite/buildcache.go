package suite

import (
	"runtime/debug"
	"testing"
)

// ShareBuildCache speeds up a test that runs the go command. It copies the test binary's cgo setting to the
// environment, so that the already compiled packages can be reused. It also sets GOPROXY=off to prevent network access.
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
