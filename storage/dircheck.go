package storage

import (
	"bytes"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// Pebble deletes every file that has a name like its own and that it does not need. The checks in this file run before
// it opens a directory.

// dataFileName matches the names that Pebble takes for its files with keys or values.
var dataFileName = regexp.MustCompile(`^(\d+(-\d+)?\.log|\d+\.(sst|blob)|` + manifestPrefix + `\d+)$`)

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

// checkForeignLogs returns an error if dir has a text file, such as 20270110.log, that Pebble would take for a
// write-ahead log and delete.
func checkForeignLogs(disk vfs.FS, dir string, names []string) error {
	for _, name := range names {
		if strings.HasSuffix(name, ".log") && dataFileName.MatchString(name) && isText(disk, dir, name) {
			return fmt.Errorf("%s is a text file with the name of a write-ahead log, so the store would delete it: "+
				"move it out of the directory; the directory was not modified", name)
		}
	}
	return nil
}

// isText reports whether a file begins with lines of text. A write-ahead log does not, because the header of its first
// record has a zero byte. isText returns false for an unreadable file, which Pebble then reports.
func isText(disk vfs.FS, dir, name string) bool {
	f, err := disk.Open(disk.PathJoin(dir, name))
	if err != nil {
		return false
	}
	defer f.Close()
	head, err := io.ReadAll(io.LimitReader(f, blockSize))
	// One of Pebble's logs, whose numbers are padded with zeros, may have been cut off before the zero byte.
	mayBeTruncated := len(head) < oldLogHeader && strings.HasPrefix(name, "0")
	return err == nil && !mayBeTruncated && bytes.Contains(head, []byte("\n")) && !bytes.Contains(head, []byte{0})
}
