package storage

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/bloom"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// Options of Open; the zero value is an instance in memory.
type Options struct {
	// Dir is where the data lives; "" keeps it in memory, without a log and without syncs.
	Dir string
	// MemTable is the size in bytes of the buffer that is sorted before it is written out; 0
	// means 64 MB. It grows as it is filled.
	MemTable int
	// Fault, when given, is asked before each Apply and may refuse it: a disk that fails.
	Fault func() error
	// Tap, when given, is shown each batch before it is applied, from the goroutine of Apply.
	Tap func(b *Batch)
	// Disk, when given, holds Dir instead of the machine's file system.
	Disk *MemoryDisk

	fs vfs.FS // of tests; nil means the machine's
}

// DB is an ordered store. All its methods may be called from any goroutine.
type DB struct {
	p     *pebble.DB
	write *pebble.WriteOptions
	opts  Options
	fail  *failure
	level levels
	reads atomic.Int64 // of damaged data
	files vfs.FS
	dir   string    // absolute; "" in memory
	log   Committer // set in a handle, see Through

	writing sync.RWMutex // held for reading by each write, and exclusively by Freeze

	copying sync.Mutex // held by what changes copies
	copies  atomic.Pointer[[]*Copy]

	closing  sync.Once
	closeErr error
}

// Errors that callers tell apart.
var (
	ErrBroken = errors.New("storage stopped")
	ErrInUse  = errors.New("the data directory is already in use")
	// ErrUnsure comes with ErrBroken: the batch was being written, and is there after the next Open, or not.
	ErrUnsure = errors.New("the write may or may not have been stored")
)

// Open opens the store in o.Dir, which it creates, or a new one in memory.
func Open(o Options) (*DB, error) {
	db := &DB{opts: o, write: pebble.Sync, fail: newFailure()}
	po := &pebble.Options{
		Logger:                      logger{},
		FormatMajorVersion:          pebble.FormatNewest,
		MemTableSize:                uint64(o.MemTable),
		MemTableStopWritesThreshold: 4,
		CacheSize:                   8 << 20,
	}
	if o.MemTable == 0 {
		po.MemTableSize = 64 << 20
	}
	for i := range po.Levels {
		po.Levels[i].FilterPolicy = bloom.FilterPolicy(10)
	}
	db.level.follow(po)
	po.EventListener.DataCorruption = db.damaged
	isNew := false
	if o.Dir == "" {
		db.write = pebble.NoSync
		po.FS, po.DisableWAL = vfs.NewMem(), true
		for i := range po.Levels {
			po.Levels[i].Compression = func() *sstable.CompressionProfile { return sstable.NoCompression }
		}
	} else {
		po.CacheSize = 64 << 20
		var err error
		if o.Disk != nil {
			o.fs = o.Disk.fs
		}
		if o.fs == nil { // the process may go to another folder later
			o.fs = vfs.Default
			o.Dir, err = filepath.Abs(o.Dir)
		}
		if err == nil {
			err = begins(o.fs, o.Dir)
		}
		if err != nil {
			return nil, fmt.Errorf("open storage in %s: %w", o.Dir, err)
		}
		names, lerr := o.fs.List(o.Dir)
		isNew = lerr != nil || len(names) == 0
		po.FS = &disk{o.fs, o.Dir, db.fail}
	}
	db.files, db.dir = po.FS, o.Dir
	var err error
	db.p, err = pebble.Open(o.Dir, po)
	if s := db.fail.first.Load(); s != nil {
		if err == nil {
			db.p.Close()
		}
		err = s.cause
	}
	if err == nil && isNew {
		// The first log is of Pebble's oldest format, which tells no damage from the end of what was written.
		err = db.p.Flush()
	}
	if err != nil {
		return nil, fmt.Errorf("open storage in %s: %w", o.Dir, explainOpen(err))
	}
	return db, nil
}

// begins refuses a folder that has data, but not the file that says where it begins. Pebble takes it for a new one,
// and removes the data.
func begins(disk vfs.FS, dir string) error {
	names, err := disk.List(dir)
	if err != nil { // there is none, or Pebble will say what is wrong
		return nil
	}
	data := ""
	for _, name := range names {
		switch ext := filepath.Ext(name); {
		case strings.HasPrefix(name, markers+"manifest."):
			return nil
		case ext == ".sst" || ext == ".log":
			data = name
		}
	}
	if data == "" {
		return nil
	}
	return corrupt{fmt.Errorf("the directory contains data (such as %s), but its %smanifest.* file is missing: restore "+
		"all files of the directory, including empty ones, from the same backup; the directory was not modified", data,
		markers)}
}

func explainOpen(err error) error {
	switch {
	case errors.Is(err, fs.ErrPermission):
		return fmt.Errorf("the directory is not writable: %w", err)
	case errors.Is(err, syscall.EAGAIN):
		return fmt.Errorf("%w by another process: stop that process first", ErrInUse)
	case strings.Contains(err.Error(), "lock held by current"):
		return fmt.Errorf("%w by this process: wait for Close to return first", ErrInUse)
	case errors.Is(err, syscall.ENOSPC):
		return fmt.Errorf("%w: free some disk space and try again", err)
	case errors.Is(err, pebble.ErrCorruption), spoilt.MatchString(err.Error()):
		return corrupt{fmt.Errorf("a file in the directory is corrupt or missing (%w): restore all files of the directory "+
			"from the same backup", err)}
	}
	return err
}

// spoilt matches what Pebble says of files that it cannot read when it opens a folder, and does not call corrupt.
var spoilt = regexp.MustCompile(`replaying WAL|invalid (chunk|key=value)|not pristine|OPTIONS`)

// Durable reports whether what Apply has returned from survives the process.
func (db *DB) Durable() bool { return db.opts.Dir != "" }

// Err returns why the DB has stopped, nil while it has not.
func (db *DB) Err() error { return db.fail.get() }

// Cause is what the DB has stopped at, without a word on what to do.
func (db *DB) Cause() error {
	if s := db.fail.first.Load(); s != nil {
		return s.cause
	}
	return nil
}

// Stopped is closed when the DB stops.
func (db *DB) Stopped() <-chan struct{} { return db.fail.told }

// Close flushes and closes; it may be called twice. Nothing is left in logs alone, which people take for what may be
// deleted. The folder of a DB that has stopped is free, too: opened again it has all that Apply has returned from.
func (db *DB) Close() error {
	if db.log != nil { // a handle does not own the store
		return nil
	}
	db.closing.Do(func() {
		before := db.fail.get()
		var err error
		if before == nil && db.Durable() {
			err = db.p.Flush()
		}
		err = cmp.Or(err, db.p.Close())
		if before == nil {
			err = cmp.Or(db.fail.get(), err)
		}
		if err != nil {
			db.closeErr = fmt.Errorf("close storage: %w", err)
		}
	})
	return db.closeErr
}

// Bytes is how much the DB takes of the disk, or of memory.
func (db *DB) Bytes() int64 { return int64(db.p.Metrics().DiskSpaceUsage()) }

// Get appends the value of key to buf; ok is false when there is none.
func (db *DB) Get(buf, key []byte) (val []byte, ok bool, err error) {
	return db.get(db.p, buf, key)
}

// Iter iterates over the keys from lower up to, and without, upper, as they are now.
func (db *DB) Iter(lower, upper []byte) (*Iter, error) { return db.iter(db.p, lower, upper) }

// Apply makes the batch visible as a whole; on disk it returns when it is durable. The batch
// is empty again afterwards.
func (db *DB) Apply(b *Batch) error { return db.apply(b, db.write) }

// ApplyUnsynced is Apply without the wait for the disk. A crash can lose the batch, but only together with all batches
// that were applied after it.
func (db *DB) ApplyUnsynced(b *Batch) error { return db.apply(b, pebble.NoSync) }

func (db *DB) apply(b *Batch, write *pebble.WriteOptions) error {
	if err := db.fail.get(); err != nil {
		return err
	}
	if b.Empty() {
		return nil
	}
	if db.opts.Fault != nil {
		if err := db.opts.Fault(); err != nil {
			return db.fail.set(err)
		}
	}
	if db.opts.Tap != nil {
		db.opts.Tap(b)
	}
	db.level.wait(db)
	db.writing.RLock()
	defer db.writing.RUnlock()
	if db.log != nil {
		if err := db.log.Commit(b.Bytes()); err != nil {
			return fmt.Errorf("%w; %w", db.fail.set(err), ErrUnsure)
		}
	} else if err := db.p.Apply(b.p, write); err != nil {
		return db.fail.set(err)
	}
	if copies := db.copies.Load(); copies != nil {
		for _, c := range *copies {
			c.wrote(b)
		}
	}
	b.p.Reset()
	if err := db.fail.get(); err != nil {
		return fmt.Errorf("%w; %w", err, ErrUnsure)
	}
	return nil
}

// Snapshot returns a view of what is there now, until it is closed.
func (db *DB) Snapshot() *Snapshot { return &Snapshot{db, db.p.NewSnapshot()} }

// Checkpoint writes a copy of everything that is durable into a new folder, from which Open
// opens it.
func (db *DB) Checkpoint(dir string) error {
	if err := db.p.Checkpoint(dir, pebble.WithFlushedWAL()); err != nil {
		return fmt.Errorf("checkpoint to %s: %w", dir, err)
	}
	return nil
}

// Count returns how many keys are in the range.
func (db *DB) Count(lower, upper []byte) (int, error) {
	it, err := db.Iter(lower, upper)
	if err != nil {
		return 0, err
	}
	n := 0
	for ok := it.First(); ok; ok = it.Next() {
		n++
	}
	return n, it.Close()
}

// Snapshot is the store as it was at one moment.
type Snapshot struct {
	db *DB
	p  *pebble.Snapshot
}

// Get is DB.Get on the snapshot.
func (s *Snapshot) Get(buf, key []byte) ([]byte, bool, error) { return s.db.get(s.p, buf, key) }

// Iter is DB.Iter on the snapshot.
func (s *Snapshot) Iter(lower, upper []byte) (*Iter, error) { return s.db.iter(s.p, lower, upper) }

// Close releases the snapshot.
func (s *Snapshot) Close() error { return s.p.Close() }

// Reader is what DB and Snapshot have in common.
type Reader interface {
	Get(buf, key []byte) (val []byte, ok bool, err error)
	Iter(lower, upper []byte) (*Iter, error)
}

// get refuses when the DB has stopped: what is in memory may not be on the disk.
func (db *DB) get(r pebble.Reader, buf, key []byte) ([]byte, bool, error) {
	if err := db.fail.get(); err != nil {
		return buf, false, err
	}
	v, closer, err := r.Get(key)
	if errors.Is(err, pebble.ErrNotFound) {
		return buf, false, nil
	}
	if err != nil {
		return buf, false, damage("read", err)
	}
	buf = append(buf, v...)
	return buf, true, closer.Close()
}
