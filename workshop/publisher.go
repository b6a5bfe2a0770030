package workshop

import (
	"bytes"
	"crypto/rand"
	"encoding/json"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/internal/durable"
)

// heartbeatInterval is how often unchanged progress is exported again. Repeating the export retries failed writes, and
// shows the teacher how long the learner has been stuck.
const heartbeatInterval = time.Minute

// uploadRetryInterval replaces heartbeatInterval after a failed upload.
const uploadRetryInterval = 3 * time.Second

// publisher exports a learner's progress to a directory or a URL, using at most one background goroutine. That
// goroutine holds no lock while it writes, so an unresponsive network drive blocks nothing else.
type publisher struct {
	write func(name string, b []byte, perm fs.FileMode) error // a test hook that replaces writeReadable

	mu      sync.Mutex
	pending bool // set if another export is due
	// done is closed when the goroutine that writes the exports exits. It is nil if that goroutine is not running.
	done chan struct{}
	// heartbeat triggers the next periodic export. It is nil before the first export.
	heartbeat *time.Timer
}

// Publish exports the learner's progress in the background, if sharing is on. The export repeats every minute until
// FlushSharing is called. Publish is called after every change to the progress or the settings.
func (f *Folder) Publish() {
	if s, _ := f.settings(); !s.Share.on() {
		return
	}
	p := &f.publisher
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.heartbeat != nil {
		p.heartbeat.Stop()
	}
	p.pending, p.heartbeat = true, time.AfterFunc(heartbeatInterval, f.Publish)
	if p.done == nil {
		p.done = make(chan struct{})
		go func() {
			for p.takePending() {
				for f.publishOnce() {
				}
			}
		}()
	}
}

// takePending reports whether another export is due, and clears p.pending. If none is due, it closes p.done, and the
// calling goroutine must exit.
func (p *publisher) takePending() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	due := p.pending
	if p.pending = false; !due {
		close(p.done)
		p.done = nil
	}
	return due
}

// retrySoon brings the next periodic export forward, unless FlushSharing has canceled it.
func (p *publisher) retrySoon() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.heartbeat.Stop() {
		p.heartbeat.Reset(uploadRetryInterval)
	}
}

// publishOnce exports the progress to the directory or URL. It returns true if the progress or the sharing settings
// changed during the write. The caller must then publish again, because this write may have overwritten a newer export
// from another process.
func (f *Folder) publishOnce() (stale bool) {
	s, _ := f.settings() // ignore the error, which Open has already reported
	if !s.Share.on() {
		return false
	}
	before, _ := f.Kept("progress.json") // ignore the error, because a new folder has no progress file
	watchdog := time.AfterFunc(shareTimeout, func() { f.setShareProblem(s.Share.timeoutError()) })
	err := f.writeShared(s)
	watchdog.Stop()
	if now, _ := f.settings(); f.here(now.Share) != f.here(s.Share) {
		// Sharing was stopped or moved to another directory during this export. Remove the file that the export may
		// have just recreated.
		_ = f.removeShared(s.Share)
		return true
	}
	if f.setShareProblem(err); err != nil && s.Share.URL != "" {
		f.publisher.retrySoon()
		return false
	}
	if err == nil {
		f.followMove(s.Share)
	}
	after, _ := f.Kept("progress.json")
	return !bytes.Equal(before, after)
}

// writeShared atomically writes the learner's progress to the directory or URL. It never creates the directory, because
// a missing directory may just mean an unmounted drive.
func (f *Folder) writeShared(s settings) error {
	p, err := f.readProgress()
	if err != nil {
		return err
	}
	for _, r := range p.Exercises {
		for i := range r.Checks {
			r.Checks[i].Finding = "" // do not share the message, which can quote the learner's code
		}
	}
	b, err := f.encodeExport(p, s)
	if err != nil {
		return err
	}
	if s.Share.URL != "" {
		var compact bytes.Buffer
		_ = json.Compact(&compact, b) // b is valid JSON
		return f.here(s.Share).request(http.MethodPut, compact.Bytes())
	}
	write := f.publisher.write
	if write == nil {
		write = writeReadable
	}
	return write(f.here(s.Share).file(), b, 0o644)
}

// writeReadable is like durable.WriteFile, but ignores the umask, which could hide the file from the teacher.
func writeReadable(name string, b []byte, perm fs.FileMode) error {
	temporary := filepath.Join(filepath.Dir(name), ".tmp-"+rand.Text()[:10])
	file, err := os.OpenFile(temporary, os.O_WRONLY|os.O_CREATE|os.O_EXCL, perm)
	if err != nil {
		return err
	}
	_ = file.Chmod(perm) // some network file systems have no permissions
	file.Close()
	return durable.WriteVia(temporary, name, b, perm)
}

// FlushSharing stops the periodic export of the learner's progress. If an export is running in the background,
// FlushSharing waits for it to finish, but no longer than limit. It reports whether the export has finished.
func (f *Folder) FlushSharing(limit time.Duration) bool {
	p := &f.publisher
	p.mu.Lock()
	done := p.done
	if p.heartbeat != nil {
		p.heartbeat.Stop()
	}
	p.mu.Unlock()
	if done == nil {
		return true
	}
	select {
	case <-done:
		return true
	case <-time.After(limit):
		if f.Sharing().File != "" { // an upload has its own timeout
			f.setShareProblem(errUnresponsive)
		}
		return false
	}
}
