package suite

import (
	"runtime/debug"
	"testing"
)

// ShareBuildCache lets go commands run by the test reuse the packages compiled for the test binary. To do so, it sets
// CGO_ENABLED to match that binary. It also sets GOPROXY=off to prevent network access.
func ShareBuildCache(t *testing.T) {
	t.Setenv("GOPROXY", "off")
	t.Setenv("CGO_ENABLED", buildSetting("CGO_ENABLED"))
}

// buildSetting returns a flag or variable with which the test binary was built, or "".
func buildSetting(key string) string {
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, s := range info.Settings {
			if s.Key == key {
				return s.Value
			}
		}
	}
	return ""
}
