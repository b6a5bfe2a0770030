package workshop

import (
	"errors"
	"fmt"
	"syscall"
	"time"

	"github.com/rogpeppe/go-internal/lockedfile"

	"github.com/ramaworkshop/ramaworkshop/internal/oserr"
)

// lockTimeout limits the wait for the folder's lock. The lock is normally held for milliseconds, so a timeout suggests
// that its holder has been suspended.
const lockTimeout = 20 * time.Second

// The locked method calls fn while holding the folder's lock. The lock excludes other processes and goroutines. The
// operating system releases the lock if the process dies.
func (f *Folder) locked(fn func() error) error {
	unlock, err := f.lock()
	if err != nil {
		return explain(f.Dir, err)
	}
	defer unlock()
	return fn()
}

func (f *Folder) lock() (unlock func(), err error) {
	type lock struct {
		unlock func()
		err    error
	}
	got := make(chan lock)
	timedOut := make(chan struct{})
	go func() {
		unlock, err := lockedfile.MutexAt(f.state("lock")).Lock()
		select {
		case got <- lock{unlock, err}:
		case <-timedOut:
			if err == nil {
				unlock()
			}
		}
	}()
	wait := time.NewTimer(lockTimeout)
	defer wait.Stop()
	select {
	case l := <-got:
		if errors.Is(l.err, errors.ErrUnsupported) || oserr.Is(l.err, syscall.ENOLCK) {
			f.note("The file system " +
				"of " + f.Dir + " does not support file locks. Run only one ramaworkshop process at a time in " +
				"this folder.")
			return func() {}, nil
		}
		return l.unlock, l.err
	case <-wait.C:
		close(timedOut)
		return nil, fmt.Errorf("timed out waiting for another ramaworkshop process that is changing %s: stop that process. "+
			`If you suspended it with ctrl+z, you can resume it with "fg" instead`, f.Dir)
	}
}
