package program

import (
	"context"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/interp/sandbox"
)

const (
	// Even a small message to the parent process takes a few microseconds, so journal entries are buffered. The buffer
	// is sent when it reaches flushSize bytes.
	flushSize = 64 << 10
	// flushInterval is the longest time that an entry stays buffered. It limits how much of the journal
	// is lost when the program is killed.
	flushInterval = 20 * time.Millisecond
)

// sender streams a program's journal entries from the child process to the parent process. The journal therefore takes
// no memory in the child, and survives if the child is killed.
type sender struct {
	l *sandbox.Link

	mu         sync.Mutex
	enc        journal.Encoder
	buf        []byte
	faultSites []sched.Chance
	err        error
}

// chance records a point at which a fault can be injected.
func (s *sender) chance(c sched.Chance) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.faultSites = append(s.faultSites, c)
}

// add buffers an entry, and flushes the buffer if it is full.
func (s *sender) add(e *journal.Entry) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.buf = s.enc.Encode(s.buf, e)
	if len(s.buf) >= flushSize {
		s.flushLocked()
	}
}

// flush sends the buffered entries.
func (s *sender) flush() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.flushLocked()
	return s.err
}

func (s *sender) flushLocked() {
	if len(s.buf) > 0 && s.err == nil {
		s.err = s.l.Send(frameEntries, s.buf)
	}
	s.buf = s.buf[:0]
	if len(s.faultSites) > 0 && s.err == nil {
		s.err = sendAs(s.l, frameChances, s.faultSites)
	}
	s.faultSites = s.faultSites[:0]
}

// run flushes periodically, and once more when ctx is done.
func (s *sender) run(ctx context.Context) {
	t := time.NewTicker(flushInterval)
	defer t.Stop()
	for {
		select {
		case <-ctx.Done():
			s.flush()
			return
		case <-t.C:
			s.flush()
		}
	}
}

func (s *sender) note() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.enc.Note()
}

// sendEntries sends a whole journal.
func sendEntries(l *sandbox.Link, es []*journal.Entry) error {
	s := sender{l: l}
	for _, e := range es {
		s.add(e)
	}
	return s.flush()
}

// received collects the journal entries that a child process has sent.
type received struct {
	dec     journal.Decoder
	entries []*journal.Entry
}

func (r *received) take(b []byte) error {
	for len(b) > 0 {
		e, rest, err := r.dec.Decode(b)
		if err != nil {
			return err
		}
		r.entries, b = append(r.entries, e), rest
	}
	return nil
}
