package storage

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/cespare/xxhash/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// The file SYNCED records how much of each write-ahead log and manifest has been synced, so that Open can detect lost
// writes. Pebble would lose such writes silently: it treats damage in its newest log or its manifest as the end of the
// file, and does not notice a missing log.
//
// The SYNCED file is updated after a log is synced, and before the write is acknowledged. It therefore never overstates
// a log's length. After a process crash, the lengths are exact. After a power loss, they can be up to syncedDelay old,
// because SYNCED itself is synced in the background.
//
// The file is one sector: a checksum (4 bytes), the format (1), the torn flag (1), the number of extents (1), the boot
// ID (8), and the extents. An extent describes one log or manifest by its kind (1), file number (8) and synced length
// (8). The torn flag means that damage at the end of a log may have lost an acknowledged write.
const (
	syncedFormat = 1
	syncedSize   = 512
	syncedDelay  = 250 * time.Millisecond
	// The SYNCED file lists at most this many logs and manifests. That is enough for all unflushed logs, and for both
	// the old and the new manifest while one replaces the other.
	trackedLogs, trackedManifests = 24, 2
)

// SyncedFile names the file that records how many bytes of each log have been synced. Open uses this file to reject a
// store that has lost writes. Deleting the file bypasses the check.
const SyncedFile = "SYNCED"

// An extent records how many bytes of one write-ahead log or manifest file have been synced to disk.
type extent struct {
	manifest bool
	number   uint64
	length   int64
}

const manifestPrefix = "MANIFEST-"

// extentOf parses the name of a log or manifest file, such as "000012.log" or "MANIFEST-000003". It leaves e.length at
// 0. ok is false for any other name.
func extentOf(name string) (e extent, ok bool) {
	digits, isLog := strings.CutSuffix(name, ".log")
	if !isLog {
		digits, e.manifest = strings.CutPrefix(name, manifestPrefix)
	}
	var err error
	e.number, err = strconv.ParseUint(digits, 10, 64)
	return e, err == nil && (isLog || e.manifest)
}

func (e extent) name() string {
	if e.manifest {
		return fmt.Sprintf("%s%06d", manifestPrefix, e.number)
	}
	return fmt.Sprintf("%06d.log", e.number)
}

// The synced type manages an open store's SYNCED file, which records how much of each log has been synced.
type synced struct {
	d *disk
	// boot identifies the machine's current boot (see bootID). It is 0 for a simulated disk, or if the ID is unknown.
	boot uint64

	mu      sync.Mutex
	file    vfs.File // nil when closed
	extents []extent // oldest first
	torn    bool
	buf     [syncedSize]byte
	timer   *time.Timer // set while a sync is scheduled

	syncing sync.Mutex // held during a sync; mu stays unlocked so that writers can continue
}

// bootID returns an ID that changes each time the machine boots, or 0 if the system provides none.
var bootID = sync.OnceValue(func() uint64 {
	id, err := readBootID()
	if err != nil {
		return 0
	}
	return xxhash.Sum64(id)
})

// open checks that the logs have lost no synced data, and then updates the SYNCED file. It must run after the directory
// is locked, and before Pebble changes any file.
func (s *synced) open() error {
	upToDate, err := s.load()
	if err != nil {
		return err
	}
	if checksLogs {
		var tail tailKind
		if s.extents, tail, err = checkLogs(s.d.FS, s.d.dir, s.extents); err != nil {
			return s.explain(err)
		}
		// Set s.torn if damage at the end of a log may have lost an acknowledged write. A brokenTail is normal after a
		// crash, but only an up-to-date SYNCED file proves that no such write was lost.
		s.torn = s.torn || tail == holedTail || tail == brokenTail && !upToDate
	}
	if s.file, err = s.d.FS.OpenReadWrite(s.path(), vfs.WriteCategoryUnspecified); err != nil {
		return err
	}
	if err = s.write(); err == nil {
		// Sync only the file. Pebble will sync the directory before writing to any log.
		err = s.file.SyncData()
	}
	return err
}

func (s *synced) path() string { return s.d.FS.PathJoin(s.d.dir, SyncedFile) }

// explain adds recovery advice to a *lostDataError. It returns other errors unchanged.
func (s *synced) explain(err error) error {
	var l *lostDataError
	if !errors.As(err, &l) {
		return err
	}
	when := ""
	if info, err := s.d.FS.Stat(s.path()); err == nil {
		when = " (the last was made at " + info.ModTime().Format(time.DateTime) + ")"
	}
	if l.manifest {
		return corruptError{fmt.Errorf("%w: restore all files of the directory from the same backup; the directory "+
			"was not modified", l)}
	}
	return corruptError{fmt.Errorf("%w, and all later writes%s: restore all files of the directory from the same "+
		"backup, or copy the directory and then delete the file %s to continue without those writes, which also "+
		"discards everything after the damage; the data was not modified", l, when, SyncedFile)}
}

// load reads the SYNCED file. A reboot can leave the file out of date, so upToDate is true only if the file was written
// since the last boot.
//
// The file may be missing (earlier releases did not write it) or empty (its creation was interrupted). Neither is an
// error.
func (s *synced) load() (upToDate bool, err error) {
	f, err := s.d.FS.Open(s.path())
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	} else if err != nil {
		return false, err
	}
	defer f.Close()
	b, err := io.ReadAll(io.LimitReader(f, syncedSize))
	if err != nil || len(b) == 0 {
		return false, err
	}
	if len(b) < syncedSize || binary.LittleEndian.Uint32(b) != crc32.Checksum(b[4:], castagnoli) || b[4] != syncedFormat {
		s.torn = true // the SYNCED file is invalid, so assume that the logs may have lost writes
		return false, nil
	}
	s.torn, upToDate = b[5] != 0, s.boot != 0 && s.boot == binary.LittleEndian.Uint64(b[7:])
	for count, b := b[6], b[15:]; count > 0 && len(b) >= 17; count, b = count-1, b[17:] {
		s.extents = append(s.extents, extent{
			b[0] != 0, binary.LittleEndian.Uint64(b[1:]), int64(binary.LittleEndian.Uint64(b[9:])),
		})
	}
	return upToDate, nil
}

// write overwrites the SYNCED file with the current state. The caller must hold s.mu.
func (s *synced) write() error {
	flag := func(set bool) byte {
		if set {
			return 1
		}
		return 0
	}
	b := append(s.buf[:4], syncedFormat, flag(s.torn), byte(len(s.extents)))
	b = binary.LittleEndian.AppendUint64(b, s.boot)
	for _, e := range s.extents {
		b = binary.LittleEndian.AppendUint64(append(b, flag(e.manifest)), e.number)
		b = binary.LittleEndian.AppendUint64(b, uint64(e.length))
	}
	clear(s.buf[len(b):])
	binary.LittleEndian.PutUint32(b, crc32.Checksum(s.buf[4:], castagnoli))
	_, err := s.file.WriteAt(s.buf[:], 0)
	return err
}

// update calls change to modify s, and writes the result to the store's SYNCED file. It also schedules a sync of that
// file.
func (s *synced) update(change func()) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.file == nil {
		return nil
	}
	if change(); s.timer == nil && !s.d.simulated {
		s.timer = time.AfterFunc(syncedDelay, s.sync)
	}
	return s.write()
}

// record stores the synced length of a log or manifest in the SYNCED file.
func (s *synced) record(e extent) error {
	return s.update(func() {
		oldest, count := -1, 0
		for i, x := range slices.Backward(s.extents) {
			if x.manifest == e.manifest && x.number == e.number {
				s.extents[i] = e
				return
			} else if x.manifest == e.manifest {
				oldest, count = i, count+1
			}
		}
		if count >= trackedLogs || e.manifest && count >= trackedManifests {
			s.extents = slices.Delete(s.extents, oldest, oldest+1)
		}
		s.extents = append(s.extents, e)
	})
}

func (s *synced) sync() {
	s.syncing.Lock()
	defer s.syncing.Unlock()
	s.mu.Lock()
	f := s.file
	s.timer = nil
	s.mu.Unlock()
	if f != nil {
		_ = s.d.modify(s.path(), f.SyncData) // if the sync fails, s.d.modify itself stops the DB
	}
}

// Close syncs and closes the file.
func (s *synced) Close() error {
	s.syncing.Lock()
	defer s.syncing.Unlock()
	s.mu.Lock()
	defer s.mu.Unlock()
	f := s.file
	if s.file = nil; f == nil {
		return nil
	}
	if s.timer != nil {
		s.timer.Stop()
		_ = s.d.modify(s.path(), f.SyncData) // if the sync fails, s.d.modify itself stops the DB
	}
	return f.Close()
}

// Torn reports whether Open has found a damaged write at the end of a log. Usually that write was never acknowledged,
// but the store cannot prove this, so it may have lost data.
//
// Torn stays true, even across restarts, until [DB.ClearTorn] is called.
func (db *DB) Torn() bool {
	if db.synced == nil {
		return false
	}
	db.synced.mu.Lock()
	defer db.synced.mu.Unlock()
	return db.synced.torn
}

// ClearTorn removes the marker that says the store may have lost writes. Call it once the store is known to be
// complete.
func (db *DB) ClearTorn() error {
	if db.synced == nil {
		return nil
	}
	if err := db.synced.update(func() { db.synced.torn = false }); err != nil {
		return db.fail.set(err)
	}
	return nil
}
