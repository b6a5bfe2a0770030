package suite

import (
	"runtime/debug"
	"testing"
)

// ShareBuildCache makes the compiled modules of a test use the cgo setting of the test binary, so that the packages
// that they share need not be compiled again. It also keeps the go command off the network.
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
