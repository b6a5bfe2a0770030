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
	// fullFrame is from how many bytes on entries are sent: a frame costs a few microseconds, however small.
	fullFrame = 64 << 10
	// sendEvery is how long an entry waits at most to be sent. What a program did before it was ended is there
	// but for that long.
	sendEvery = 20 * time.Millisecond
)

// sender sends the entries of a journal while they happen: the child keeps none, and what a program did that
// has to be ended is known.
type sender struct {
	l *sandbox.Link

	mu      sync.Mutex
	enc     journal.Encoder
	buf     []byte
	chances []sched.Chance
	err     error
}

// chance takes where something can go wrong.
func (s *sender) chance(c sched.Chance) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.chances = append(s.chances, c)
}

// add takes the next entry.
func (s *sender) add(e *journal.Entry) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.buf = s.enc.Encode(s.buf, e)
	if len(s.buf) >= fullFrame {
		s.flushLocked()
	}
}

// flush sends what waits.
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
	if len(s.chances) > 0 && s.err == nil {
		s.err = sendAs(s.l, frameChances, s.chances)
	}
	s.chances = s.chances[:0]
}

// run sends now and then what waits, and when the context ends.
func (s *sender) run(ctx context.Context) {
	t := time.NewTicker(sendEvery)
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

// received are the entries that came of a job.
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
