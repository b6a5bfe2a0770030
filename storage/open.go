package storage

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"regexp"
	"strings"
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
