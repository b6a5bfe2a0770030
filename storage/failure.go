package storage

import (
	"cmp"
	"fmt"
	"sync/atomic"
	"syscall"

	"github.com/ramaworkshop/ramaworkshop/internal/oserr"
)

// failure is the first error that stopped a DB.
type failure struct {
	first    atomic.Pointer[stop]
	told     chan struct{} // closed when there is one
	restart  string        // Options.Restart
	ofHandle bool
}

func newFailure() *failure { return &failure{told: make(chan struct{})} }

type stop struct{ cause, err error }

func (f *failure) stopped() bool { return f.first.Load() != nil }

// get returns what callers are told, nil while the DB has not stopped.
func (f *failure) get() error {
	if s := f.first.Load(); s != nil {
		return s.err
	}
	return nil
}

// set remembers the first cause and returns what callers are told.
func (f *failure) set(cause error) error {
	fix := "fix the cause"
	if oserr.Is(cause, syscall.ENOSPC) {
		fix = "free some disk space"
	}
	err := fmt.Errorf("%w: %w (%s, then %s)", ErrBroken, cause, fix, cmp.Or(f.restart, "close and reopen the cluster"))
	if f.ofHandle { // the next leader takes over, and nobody has to do anything
		err = fmt.Errorf("%w: %w", ErrBroken, cause)
	}
	if f.first.CompareAndSwap(nil, &stop{cause, err}) {
		close(f.told)
	}
	return f.get()
}

// logger takes what Pebble has to say.
type logger struct{}

// Infof drops Pebble's notes.
func (logger) Infof(string, ...any) {}

// Errorf drops what Pebble retries by itself.
func (logger) Errorf(string, ...any) {}

// Fatalf is told what is wrong in Pebble itself: a failing disk does not come this far. Pebble does not go
// on after it, and may hold its locks, so that others would wait for ever.
func (logger) Fatalf(format string, args ...any) {
	panic("storage: fatal error in Pebble: " + fmt.Sprintf(format, args...))
}
