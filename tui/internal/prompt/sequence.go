package prompt

import (
	"context"
	"sync"
)

// A Sequence runs commands one after the other, as a client does that waits for each acknowledgement. The zero value is
// empty, and a nil *Sequence imposes no order.
type Sequence struct {
	mu   sync.Mutex
	last chan struct{} // closed when all commands have ended; nil before the first
}

// add returns a function that calls run when the earlier commands have ended or ctx is done.
func (s *Sequence) add(ctx context.Context, run func()) func() {
	if s == nil {
		return run
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	previous, done := s.last, make(chan struct{})
	s.last = done
	return func() {
		defer close(done)
		if previous == nil {
			run()
			return
		}
		select {
		case <-previous:
		case <-ctx.Done():
		}
		run()
		<-previous // a canceled command must not let the next one pass
	}
}
