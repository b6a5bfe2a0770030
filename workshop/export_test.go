package workshop

import (
	"io/fs"
	"net/http"
	"testing"
	"time"
)

// OnlyTold disables polling during a test, so that the watcher detects a save only when the file system notifies it.
func OnlyTold(t *testing.T) {
	before := poll
	poll = 24 * time.Hour
	t.Cleanup(func() { poll = before })
}

// SetShareWriter replaces the function that writes to the shared directory. It must not be called during an export.
func (f *Folder) SetShareWriter(write func(string, []byte, fs.FileMode) error) {
	f.publisher.write = write
}

// SetClassTransport replaces the transport of uploads during a test.
func SetClassTransport(t *testing.T, transport http.RoundTripper) {
	classClient.Transport = transport
	t.Cleanup(func() { classClient.Transport = nil })
}

// SetMachine simulates a host name and a machine ID during a test. It must not be called during an export.
func SetMachine(t *testing.T, host, system string) {
	before := thisMachine
	thisMachine = func() machine { return machine{Host: system + host, System: system} }
	t.Cleanup(func() { thisMachine = before })
}
