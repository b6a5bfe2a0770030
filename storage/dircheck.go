package storage

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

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
	exists := slices.ContainsFunc(names, isManifestMarker)
	for _, name := range names {
		// Pebble takes CURRENT for the sign of a store in an obsolete format.
		if claimedName.MatchString(name) && !generatedName.MatchString(name) || name == "CURRENT" && !exists {
			return foreignFileError(name)
		}
	}
	if err := cmp.Or(checkForeignData(files, dir, names), checkManifestMarker(names)); err != nil {
		return err
	}
	// An existing store can have a damaged SYNCED file. If the store is from v0.3.0 or earlier, it has none of its own.
	const checksumAndFormat = 5
	head := beginning(files, files.PathJoin(dir, SyncedFile))
	if isText(head, checksumAndFormat) || !exists && len(head) != 0 && len(head) != syncedSize {
		return foreignFileError(SyncedFile)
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

// checkForeignData returns an error if dir has another program's file, such as 20270110.log, whose name the store could
// have generated. Such a file is recognized by its large number or, if it is named like a log, by its text.
func checkForeignData(files vfs.FS, dir string, names []string) error {
	tracked := synced{d: &disk{FS: files, dir: dir}}
	_, _ = tracked.load() // opening the store reports an error
	markers := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !isManifestMarker(name) })
	names = slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !generatedName.MatchString(name) })
	slices.SortFunc(names, func(a, b string) int { return cmp.Compare(fileNumber(b), fileNumber(a)) })
	var newest uint64 // among the files that are certainly the store's
	for _, name := range names {
		number, path := fileNumber(name), files.PathJoin(dir, name)
		isOwn := slices.ContainsFunc(tracked.extents, func(e extent) bool { return e.name() == name })
		switch {
		case isOwn:
		case strings.HasSuffix(name, ".log"):
			head := beginning(files, path)
			isOwn = beginsLog(head, uint32(number))
			if !isOwn && isText(head, oldLogHeader) {
				return foreignFileError(name)
			}
		case number <= newest: // the file need not be read
		case strings.HasSuffix(name, ".sst"):
			isOwn = isTable(files, path)
		case strings.HasPrefix(name, manifestPrefix):
			isOwn = slices.ContainsFunc(markers, func(marker string) bool { return strings.HasSuffix(marker, name) }) ||
				parseChunk(beginning(files, path), 0).size > 0
		}
		if isOwn {
			newest = max(newest, number)
		}
	}
	if len(names) == 0 || fileNumber(names[0])-newest <= maxLead {
		return nil
	}
	f, err := files.Open(files.PathJoin(dir, names[0]))
	if err != nil { // an unreadable file may be the store's
		return explainOpen(err)
	}
	return errors.Join(foreignFileError(names[0]), f.Close())
}

// fileNumber returns the number in a name that generatedName matches.
func fileNumber(name string) uint64 {
	digits := strings.TrimFunc(name, func(r rune) bool { return !unicode.IsDigit(r) })
	number, _ := strconv.ParseUint(digits, 10, 64) // the maximum if it is out of range
	return number
}

// isTable reports whether a file ends like one of Pebble's tables. Pebble's reader can panic for another program's.
func isTable(files vfs.FS, path string) bool {
	const magic = "\xf0\x9f\xaa\xb3\xf0\x9f\xaa\xb3"
	f, err := files.Open(path)
	if err != nil {
		return false
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil || info.Size() < int64(len(magic)) {
		return false
	}
	end := make([]byte, len(magic))
	_, err = f.ReadAt(end, info.Size()-int64(len(magic)))
	return err == nil && string(end) == magic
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

// isText reports whether b holds only text, which may be colored. No log or SYNCED file does, because each has a
// control character in its header. A file that is shorter than that header does not count as text either.
func isText(b []byte, header int) bool {
	isBinary := func(c byte) bool { return c < ' ' && c != '\x1b' && !unicode.IsSpace(rune(c)) || c == 0xff }
	return len(b) >= header && !slices.ContainsFunc(b, isBinary)
}
