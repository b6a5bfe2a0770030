package suite

import (
	"runtime/debug"
	"testing"
)

// ShareBuildCache speeds up a test that runs the go command. It sets CGO_ENABLED to the value that the test binary was
// built with, so that the go command can reuse the cached packages from that build. It also sets GOPROXY=off to prevent
// network access.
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
