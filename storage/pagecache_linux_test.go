package storage

import (
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"testing"

	"golang.org/x/sys/unix"
)

// diskReads returns the number of bytes that f reads from a block device.
func diskReads(t *testing.T, f func()) int64 {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	var before, after unix.Rusage
	ok(t, unix.Getrusage(unix.RUSAGE_THREAD, &before))
	f()
	ok(t, unix.Getrusage(unix.RUSAGE_THREAD, &after))
	return 512 * int64(after.Inblock-before.Inblock)
}

func TestScrubReadsTheDisk(t *testing.T) {
	control, err := os.Create(filepath.Join(t.TempDir(), "control"))
	ok(t, err)
	defer control.Close()
	_, err = control.WriteString("data")
	ok(t, errors.Join(err, control.Sync(), unix.Fadvise(int(control.Fd()), 0, 0, unix.FADV_DONTNEED)))
	if diskReads(t, func() { _, _ = control.ReadAt(make([]byte, 1), 0) }) == 0 {
		t.Skip("the temporary directory is not on a block device: set TMPDIR to a directory on a disk")
	}

	db := openForTest(t, Options{Dir: t.TempDir()})
	fill(t, db, 0, 5, 20_000)
	for _, kind := range []string{"log", "table"} {
		size, err := db.ScrubCached(t.Context(), nil)
		ok(t, err)
		read := diskReads(t, func() { _, err = db.Scrub(t.Context(), nil) })
		if err != nil || size < 100_000 || read < size/2 {
			t.Errorf("with the data in a %s, %d of %d bytes came from the disk: %v", kind, read, size, err)
		}
		ok(t, pebbleDB(db).Flush())
	}
}
