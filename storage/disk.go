package storage

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// disk wraps the file system to hide write errors from Pebble. On such an error, Pebble would panic while holding
// locks, retry forever, or exit the process.
//
// Instead, the first failed write stops the DB. The wrapper discards all later changes, but tells Pebble that they
// succeeded. The directory then looks as if the process had crashed at that moment, and Pebble can be closed normally.
// Success from Pebble therefore does not prove that a write is durable: also check that the DB has not stopped.
//
// Read errors are passed through and do not stop the DB.
type disk struct {
	vfs.FS
	// dir is the DB's directory. Write errors are hidden from Pebble only for files in dir.
	dir  string
	fail *failure

	simulated bool // set for a simulated disk, whose syncs take no time
	synced    synced
	readDelay time.Duration
}

func (d *disk) isOutside(name string) bool {
	return name != d.dir && d.PathDir(name) != d.dir
}

// modify runs f, which changes the named file. Pebble cannot handle write errors, so if f fails, modify stops the DB
// and returns nil. Once the DB has stopped, modify skips f.
//
// Files outside the DB's directory are exempt: f always runs, and its error is returned.
func (d *disk) modify(name string, f func() error) error {
	if d.isOutside(name) {
		return f()
	}
	if !d.fail.stopped() {
		if err := f(); err != nil {
			d.fail.set(err)
		}
	}
	return nil
}

// open calls f to open a file for writing. If the file is in the DB's directory, a failure to open or write it stops
// the DB. No error is returned in that case, because Pebble cannot handle one safely.
func (d *disk) open(name string, isWAL bool, f func() (vfs.File, error)) (vfs.File, error) {
	if d.isOutside(name) {
		return f()
	}
	out := &file{d: d, name: name, isWAL: isWAL, isTable: filepath.Ext(name) == ".sst"}
	out.extent, out.tracked = extentOf(filepath.Base(name))
	return out, d.modify(name, func() (err error) {
		in, err := f()
		if err == nil {
			out.File = in
		}
		return err
	})
}

const logCategory = "pebble-wal" // the write category of Pebble's write-ahead logs

// markerPrefix is the name prefix of Pebble's marker files, which identify the current manifest and
// format.
const markerPrefix = "marker."

func (d *disk) Create(name string, c vfs.DiskWriteCategory) (vfs.File, error) {
	if strings.HasPrefix(filepath.Base(name), markerPrefix) {
		if err := d.modify(name, d.syncDir); err != nil {
			return nil, err
		}
	}
	return d.open(name, c == logCategory, func() (vfs.File, error) { return d.FS.Create(name, c) })
}

func (d *disk) ReuseForWrite(old, name string, c vfs.DiskWriteCategory) (vfs.File, error) {
	return d.open(name, c == logCategory, func() (vfs.File, error) { return d.FS.ReuseForWrite(old, name, c) })
}

func (d *disk) OpenReadWrite(name string, c vfs.DiskWriteCategory, opts ...vfs.OpenOption) (vfs.File, error) {
	return d.open(name, false, func() (vfs.File, error) { return d.FS.OpenReadWrite(name, c, opts...) })
}

// syncDir makes the directory's entries durable. Call it before creating one of Pebble's marker files, which point to
// other files such as the manifest. Otherwise, a power loss could keep the marker but lose its target, and the store
// would not open.
func (d *disk) syncDir() error {
	f, err := d.FS.OpenDir(d.dir)
	if err != nil {
		return err
	}
	return errors.Join(f.Sync(), f.Close())
}

// OpenDir opens a directory for syncing.
func (d *disk) OpenDir(name string) (vfs.File, error) {
	f, err := d.FS.OpenDir(name)
	if err != nil || d.isOutside(name) {
		return f, err
	}
	return &file{File: f, d: d, name: name}, nil
}

func (d *disk) Open(name string, opts ...vfs.OpenOption) (vfs.File, error) {
	f, err := d.FS.Open(name, opts...)
	if err != nil {
		return nil, err
	}
	return &readFile{f, name, d.readDelay}, nil
}

// Link creates a hard link, or copies the file if the file system has no hard links.
func (d *disk) Link(old, name string) error {
	if d.isOutside(name) {
		return d.FS.Link(old, name)
	}
	if d.fail.stopped() || d.FS.Link(old, name) == nil {
		return nil
	}
	return d.modify(name, func() error { return vfs.Copy(d, old, name) })
}

func (d *disk) Rename(old, name string) error {
	return d.modify(name, func() error { return d.FS.Rename(old, name) })
}

func (d *disk) MkdirAll(name string, perm os.FileMode) error {
	return d.modify(name, func() error { return d.FS.MkdirAll(name, perm) })
}

// Remove deletes a file. A failure does not stop the DB, because a leftover file is harmless and is removed at the next
// start.
func (d *disk) Remove(name string) error {
	if d.fail.stopped() && !d.isOutside(name) {
		return nil
	}
	return d.FS.Remove(name)
}

func (d *disk) RemoveAll(name string) error {
	if d.fail.stopped() && !d.isOutside(name) {
		return nil
	}
	return d.FS.RemoveAll(name)
}

// List lists a directory. If the DB's directory cannot be read, List stops the DB and returns an empty list, because an
// error would make pebble.Open leak goroutines.
//
// The empty list is harmless, since a stopped DB cannot overwrite any files.
func (d *disk) List(name string) ([]string, error) {
	ls, err := d.FS.List(name)
	if err != nil && !d.isOutside(name) {
		d.fail.set(err)
		return nil, nil
	}
	return ls, err
}

// Lock locks the directory. Pebble calls it before reading any file, so this is also the place to check that the
// write-ahead logs have lost no data.
//
// Most methods of disk hide write errors from Pebble. Lock returns its errors, because Pebble must not continue without
// the lock.
func (d *disk) Lock(name string) (io.Closer, error) {
	if err := d.fail.get(); err != nil {
		return nil, err
	}
	lock, err := d.FS.Lock(name)
	if err != nil {
		return nil, err
	}
	held := heldLock{lock, &d.synced}
	if err := d.synced.open(); err != nil {
		_ = held.Close() // report the earlier error instead
		return nil, err
	}
	return held, nil
}

// heldLock is the lock on a store's directory. Its Close method closes the SYNCED file before releasing the lock.
type heldLock struct{ lock, synced io.Closer }

func (h heldLock) Close() error { return errors.Join(h.synced.Close(), h.lock.Close()) }

func (d *disk) Unwrap() vfs.FS { return d.FS }

// file is a writable file, or a directory opened for syncing.
type file struct {
	vfs.File // nil if the file was created after the DB stopped
	d        *disk
	name     string
	isWAL    bool
	isTable  bool
	// tracked reports whether the store records how much of this file has been synced. If so, extent holds that record.
	// Only write-ahead logs and manifests are tracked.
	tracked bool
	extent  extent

	// size is the number of bytes written so far. syncedSize is the value that size had at the last SyncData.
	size, syncedSize int64
	// For a write-ahead log, reserved is the preallocated space, and diskLength is the file's length on disk. Pebble
	// reuses old log files, so diskLength can exceed the bytes written so far.
	reserved, diskLength int64
}

// modify applies a change to the file, unless the DB has stopped. A failed change stops the DB. The result is always
// nil, because Pebble cannot handle write errors.
func (f *file) modify(do func() error) error {
	if !f.d.fail.stopped() {
		if err := do(); err != nil {
			f.d.fail.set(f.withFileName(err))
		}
	}
	return nil
}

// withFileName adds the file name to an error that lacks it, such as the bare errno of a failed sync.
func (f *file) withFileName(err error) error {
	var named *fs.PathError
	if errors.As(err, &named) {
		return err
	}
	return fmt.Errorf("write %s: %w", f.name, err)
}

func (f *file) Write(p []byte) (int, error) {
	if !f.d.fail.stopped() {
		if f.size += int64(len(p)); f.isWAL {
			f.reserve()
		}
		if _, err := f.File.Write(p); err != nil {
			f.d.fail.set(f.withFileName(err))
		} else if f.isTable {
			f.paceTable()
		}
	}
	return len(p), nil
}

func (f *file) WriteAt(p []byte, off int64) (int, error) {
	return len(p), f.modify(func() error { _, err := f.File.WriteAt(p, off); return err })
}

func (f *file) Sync() error { return f.modify(func() error { return f.recordSync(f.File.Sync()) }) }

// recordSync records the length of f after a sync. Pass the sync's result as err. A non-nil err is returned without
// recording anything.
func (f *file) recordSync(err error) error {
	// Skip a log of at most oldLogHeader bytes. Such a log holds only an end marker, so it has no data to lose.
	if err != nil || !f.tracked || f.extent.length == f.size || f.size <= oldLogHeader {
		return err
	}
	f.extent.length = f.size
	return f.d.synced.record(f.extent)
}

// SyncData makes the file's data durable. If the file is a write-ahead log that has been deleted, SyncData stops the
// DB, because the synced data would be lost.
func (f *file) SyncData() error {
	return f.modify(func() error {
		if f.isWAL {
			f.padWithZeros()
		}
		f.syncedSize = f.size
		if err := f.recordSync(f.File.SyncData()); err != nil || !f.isWAL || !f.removed() {
			return err
		}
		return errors.New("the file was removed while it was in use")
	})
}

func (f *file) removed() bool {
	if info, err := f.File.Stat(); err != nil || !unlinked(info) {
		return false
	}
	// A link count of 0 suggests that the file was deleted, but some file systems do not report link counts. Confirm
	// that the path no longer exists.
	_, err := f.d.FS.Stat(f.name)
	return errors.Is(err, fs.ErrNotExist)
}

func (f *file) SyncTo(length int64) (full bool, err error) {
	return full, f.modify(func() (err error) { full, err = f.File.SyncTo(length); return err })
}

// Preallocate ignores Pebble's request to reserve 70 MB for each write-ahead log. Instead, space is reserved as the log
// grows.
func (f *file) Preallocate(int64, int64) error { return nil }

func (f *file) Prefetch(int64, int64) error { return nil }

func (f *file) Fd() uintptr {
	if f.File == nil {
		return vfs.InvalidFd
	}
	return f.File.Fd()
}

// Stat returns the file's metadata. Pebble calls it to reuse a log, and cannot handle an error there. So unlike other
// reads, a failed Stat stops the DB, and reports an empty file.
func (f *file) Stat() (vfs.FileInfo, error) {
	if f.File != nil {
		info, err := f.File.Stat()
		if err == nil {
			f.diskLength = info.Size()
			return info, nil
		}
		f.d.fail.set(f.withFileName(err))
	}
	return emptyFile(f.name), nil
}

func (f *file) Read([]byte) (int, error) { return 0, fs.ErrInvalid }

func (f *file) ReadAt([]byte, int64) (int, error) { return 0, fs.ErrInvalid }

// Close closes the file even if the DB has stopped.
func (f *file) Close() error {
	if f.File == nil {
		return nil
	}
	if err := f.File.Close(); err != nil && !f.d.fail.stopped() {
		f.d.fail.set(f.withFileName(err))
	}
	return nil
}

// readFile is a file opened for reading.
type readFile struct {
	vfs.File
	name  string
	delay time.Duration // before the first retry; 0 means 10 ms
}

// readRetries is how often a failed read is retried. The delays double from 10 ms, and add up to about 2.5 seconds.
const readRetries = 8

// ReadAt retries an error of the operating system, such as EIO, because it may be transient. An error that persists is
// reported as corruption, so that Pebble backs off. A short read is corruption too, because Pebble never reads past the
// end of an intact table file.
func (f *readFile) ReadAt(p []byte, off int64) (int, error) {
	n, err := f.File.ReadAt(p, off)
	for i := 0; err != nil && i < readRetries && errors.As(err, new(syscall.Errno)); i++ {
		time.Sleep(cmp.Or(f.delay, 10*time.Millisecond) << i)
		n, err = f.File.ReadAt(p, off)
	}
	if err == nil {
		err = checkLargeBlock(f.name, p, off)
	}
	if err != nil {
		err = &readError{f.name, err}
	}
	return n, err
}

type readError struct {
	name string
	err  error
}

func (u *readError) Error() string {
	if errors.Is(u.err, io.EOF) {
		return fmt.Sprintf("%s is truncated", u.name)
	}
	return fmt.Sprintf("read %s: %v", u.name, u.err)
}

func (u *readError) Unwrap() error { return u.err }

// Is matches pebble.ErrCorruption, so that Pebble treats a read error as corruption.
func (u *readError) Is(target error) bool { return target == pebble.ErrCorruption }

// emptyFile is a placeholder FileInfo with size 0. Stat returns it when the real information is unavailable.
type emptyFile string

func (f emptyFile) Name() string         { return filepath.Base(string(f)) }
func (emptyFile) Size() int64            { return 0 }
func (emptyFile) Mode() fs.FileMode      { return 0 }
func (emptyFile) ModTime() time.Time     { return time.Time{} }
func (emptyFile) IsDir() bool            { return false }
func (emptyFile) Sys() any               { return nil }
func (emptyFile) DeviceID() vfs.DeviceID { return vfs.DeviceID{} }
