package workshop

import (
	"io/fs"
	"testing"
	"time"
)

// OnlyTold disables polling, so that only file system notifications detect saves.
func OnlyTold(t *testing.T) {
	before := poll
	poll = 24 * time.Hour
	t.Cleanup(func() { poll = before })
}

// SetShareWriter replaces the function that writes to the shared directory. It must not be called during an export.
func (f *Folder) SetShareWriter(write func(string, []byte, fs.FileMode) error) {
	f.publisher.write = write
}
