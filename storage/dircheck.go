package storage

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// Pebble deletes or overwrites every file that has a name like its own and that it does not need. The checks in this
// file run before it opens a directory.

// lockFile names the empty file that Pebble locks.
const lockFile = "LOCK"

var (
	// claimedName matches the numbered names that Pebble takes for its own.
	claimedName = regexp.MustCompile(
		`^(\d+(-\d+)?\.log|\d+\.(sst|blob)|(MANIFEST|OPTIONS)-\d+|(CURRENT|temporary)\.\d+\.dbtmp)$`)
	// generatedName matches those of them that a store can create.
	generatedName = regexp.MustCompile(strings.ReplaceAll(
		`^(#\.(log|sst)|(MANIFEST|OPTIONS)-#|temporary\.#\.dbtmp)$`, "#", `(\d{6}|[1-9]\d{6,})`))
	// dataFileName matches the names of a store's files with keys or values.
	dataFileName = regexp.MustCompile(`^(\d+\.(log|sst)|` + manifestPrefix + `\d+)$`)
)

// checkDirectory returns an error if opening a store in dir could destroy a file. names lists the directory.
func checkDirectory(files vfs.FS, dir string, names []string) error {
	// Do not open the lock file, because closing it would release this process's lock.
	if info, err := files.Stat(files.PathJoin(dir, lockFile)); err == nil && info.Size() > 0 {
		return foreignFileError(lockFile)
	}
	for _, name := range names {
		if claimedName.MatchString(name) && !generatedName.MatchString(name) {
			return foreignFileError(name)
		}
	}
	if err := cmp.Or(checkForeignData(files, dir, names), checkManifestMarker(names)); err != nil {
		return err
	}
	exists := slices.ContainsFunc(names, isManifestMarker)
	if !exists && slices.Contains(names, "CURRENT") { // Pebble would report a store in an obsolete format
		return foreignFileError("CURRENT")
	}
	// An existing store can have a damaged SYNCED file. If the store is from v0.3.0 or earlier, it has none of its own.
	path := files.PathJoin(dir, SyncedFile)
	if info, err := files.Stat(path); err == nil && info.Size() != 0 && info.Size() != syncedSize {
		if head := beginning(files, path); !exists || len(head) > syncedHeader && !bytes.Contains(head, []byte{0}) {
			return foreignFileError(SyncedFile)
		}
	}
	return nil
}

func foreignFileError(name string) error {
	return fmt.Errorf("%s is not one of the store's files, but its name is like theirs, so the store could misread, "+
		"delete or overwrite it: move the file, or use another directory; the directory was not modified", name)
}

func isManifestMarker(name string) bool { return strings.HasPrefix(name, markerPrefix+"manifest.") }

// checkManifestMarker returns an error if a directory's files include data but no manifest marker. Pebble would mistake
// such a directory for a new store and delete the data.
func checkManifestMarker(names []string) error {
	data := slices.IndexFunc(names, func(name string) bool {
		// The creation of a store can be interrupted between its first manifest and the marker.
		return dataFileName.MatchString(name) && !strings.HasPrefix(name, manifestPrefix)
	})
	if data < 0 || slices.ContainsFunc(names, isManifestMarker) {
		return nil
	}
	return corruptError{fmt.Errorf("the directory contains data (such as %s), but its %smanifest.* file is missing: "+
		"restore all files of the directory, including empty ones, from the same backup; the directory "+
		"was not modified", names[data], markerPrefix)}
}

// maxLead limits how far the number of an empty or incomplete file can exceed those of the store's other files. All
// files share one sequence of numbers, so the real lead is small.
const maxLead = 10_000

// checkForeignData returns an error if dir has another program's file, such as 20270110.log, that Pebble would take for
// a write-ahead log or a table, and delete. It never reports a valid table, or a log that the SYNCED file lists or that
// begins with its own record.
func checkForeignData(files vfs.FS, dir string, names []string) error {
	tracked := synced{d: &disk{FS: files, dir: dir}}
	_, _ = tracked.load() // opening the store reports an error
	names = slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !dataFileName.MatchString(name) })
	slices.SortFunc(names, func(a, b string) int { return cmp.Compare(fileNumber(b), fileNumber(a)) })
	var newest uint64 // among the files that are certainly the store's
	for _, name := range names {
		number, path, isOwn := fileNumber(name), files.PathJoin(dir, name), true
		switch {
		case strings.HasSuffix(name, ".sst"):
			isOwn = number > newest && isTable(files, path) // older tables need not be read
		case strings.HasSuffix(name, ".log") &&
			!slices.ContainsFunc(tracked.extents, func(e extent) bool { return e.name() == name }):
			head := beginning(files, path)
			if isOwn = beginsLog(head, uint32(number)); !isOwn && isText(head) {
				return foreignFileError(name)
			}
		}
		if isOwn {
			newest = max(newest, number)
		}
	}
	if len(names) > 0 && fileNumber(names[0])-newest > maxLead {
		return foreignFileError(names[0])
	}
	return nil
}

// fileNumber returns the number in a name that dataFileName matches.
func fileNumber(name string) uint64 {
	digits, _, _ := strings.Cut(strings.TrimPrefix(name, manifestPrefix), ".")
	number, _ := strconv.ParseUint(digits, 10, 64) // the maximum if it is out of range
	return number
}

func isTable(files vfs.FS, path string) bool {
	table, err := openTable(context.Background(), files, path)
	return err == nil && table.Close() == nil
}

// beginning returns the first block of a file. It returns nil for an unreadable file, which Pebble then reports.
func beginning(files vfs.FS, path string) []byte {
	f, err := files.Open(path)
	if err != nil {
		return nil
	}
	defer f.Close()
	head, _ := io.ReadAll(io.LimitReader(f, blockSize))
	return head
}

// beginsLog reports whether b begins with a header or the trailer of the log that has the given number.
func beginsLog(b []byte, logNum uint32) bool {
	return len(b) >= oldLogHeader && binary.LittleEndian.Uint32(b[7:]) == logNum || endsLog(b, logNum)
}

// isText reports whether b holds lines of text. A log does not, because its first record has a zero byte.
func isText(b []byte) bool {
	return len(b) > logHeader && bytes.Contains(b, []byte("\n")) && !bytes.Contains(b, []byte{0})
}
