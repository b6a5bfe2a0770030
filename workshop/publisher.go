package workshop

import (
	"bytes"
	"cmp"
	"crypto/rand"
	"encoding/json"
	"errors"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/internal/durable"
	"github.com/ramaworkshop/ramaworkshop/workshop/internal/protocol"
)

// uploadRetryInterval replaces protocol.HeartbeatInterval after a failed upload.
const uploadRetryInterval = 3 * time.Second

// publisher exports a learner's progress to a directory or a URL, using at most one background goroutine. That
// goroutine holds no lock while it writes, so an unresponsive network drive blocks nothing else.
type publisher struct {
	write func(name string, b []byte, perm fs.FileMode) error // a test hook that replaces writeReadable

	// updating keeps an export from undoing a change of the settings, even if the file system has no locks.
	updating sync.Mutex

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
	p.pending, p.heartbeat = true, time.AfterFunc(protocol.HeartbeatInterval, f.Publish)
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
	watchdog := time.AfterFunc(protocol.ShareTimeout, func() { f.setShareProblem(s.Share.timeoutError()) })
	t, err := f.exportTo(shareTarget{})
	watchdog.Stop()
	now, _ := f.settings()
	if t.on() && (t.secret() != now.Share.secret() || !sameClass(t, now.Share)) {
		// The learner stopped sharing, or changed the class or the name, during this export. A server refuses an export
		// that arrives after its removal, but in a directory, the export may have just recreated the file.
		if t.Dir != "" {
			_ = t.remove()
		}
		return true
	}
	if f.setShareProblem(err); err != nil && s.Share.URL != "" {
		f.publisher.retrySoon()
		return false
	}
	if err == nil && t.Class != now.Share.Class {
		_ = f.updateSettings(func(s *settings) { // after an error, the next export records the class
			if s.Share.URL == t.URL {
				s.Share.Class = t.Class
			}
		})
	}
	after, _ := f.Kept("progress.json")
	return !bytes.Equal(before, after)
}

// exportTo exports the progress to a class that the learner is joining or, if join is the zero value, to the current
// one. It returns the target that it used, which is the zero value if it sent nothing.
func (f *Folder) exportTo(join shareTarget) (t shareTarget, err error) {
	var newer protocol.Superseded
	for range 3 {
		var body []byte
		if t, body, err = f.nextExport(join, newer.Sequence); err != nil || !t.on() {
			return shareTarget{}, err
		}
		// First remove the learner's earlier entries, which frees their places in a full class. After a failure, they
		// remain leftovers.
		_ = f.removeLeftovers(func(old shareTarget) shareTarget {
			if old.secret() == t.secret() || !sameClass(old, t) {
				return shareTarget{}
			}
			return old.at(t)
		})
		var r receipt
		if r, err = f.send(t, body, join.on()); err != nil && join.on() && !r.mayArrive {
			f.forgetLeftover(t)
		}
		// With the ID of a full class, the next attempt may recognize an earlier entry.
		identified := r.full && join.on() && r.class != join.Class
		if r.class != "" {
			t.Class, join.Class = r.class, r.class
		}
		if !errors.As(err, &newer) && !identified {
			break
		}
	}
	return t, err
}

// nextExport encodes the progress with a new sequence number, which is higher than after. Both happen under the
// folder's lock, so a higher number never has older progress, whichever process sends it.
func (f *Folder) nextExport(join shareTarget, after int64) (t shareTarget, body []byte, err error) {
	saveErr := f.updateSettings(func(s *settings) {
		var p *Progress
		if p, err = f.readProgress(); err != nil || !join.on() && !s.Share.on() {
			return
		}
		for _, r := range p.Exercises {
			for i := range r.Checks {
				r.Checks[i].Finding = "" // do not share the message, which can quote the learner's code
			}
		}
		f.identify(s)
		s.FolderID, s.Share.Sequence = cmp.Or(s.FolderID, rand.Text()), max(s.Share.Sequence, after)+1
		shared := *s
		if join.on() { // until the join has succeeded, its export is a leftover
			shared.Share = s.Share.at(join)
			s.Leftovers = append(s.Leftovers, shared.Share)
		}
		t = shared.Share
		body, err = f.encodeExport(p, shared)
	})
	if saveErr != nil { // do not wrap it, or ShareProblem would attribute it to the shared directory
		err = errors.New(saveErr.Error())
	}
	return t, body, err
}

// send atomically writes an export to the directory or URL. It never creates the directory, because a missing directory
// may just mean an unmounted drive. It stops waiting for a directory only if the learner is waiting.
func (f *Folder) send(t shareTarget, body []byte, waiting bool) (receipt, error) {
	if t.URL != "" {
		var compact bytes.Buffer
		_ = json.Compact(&compact, body) // body is valid JSON
		return t.request(http.MethodPut, compact.Bytes())
	}
	write := f.publisher.write
	if write == nil {
		write = writeReadable
	}
	if !waiting {
		return receipt{}, write(t.file(), body, 0o644)
	}
	err := withShareTimeout(func() error { return write(t.file(), body, 0o644) })
	return receipt{mayArrive: errors.Is(err, errUnresponsive)}, err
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
