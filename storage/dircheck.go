package storage

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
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

// maxLogLead limits how far the number of a store's log can exceed those of its other files. All files share one
// sequence of numbers, and a table or a manifest is written with each new log, so the real lead is small.
const maxLogLead = 10_000

// checkForeignLogs returns an error if a directory has another program's file, such as 20270110.log, that Pebble would
// take for a write-ahead log and delete.
func checkForeignLogs(names []string) error {
	var logs []string
	var newest uint64
	for _, name := range names {
		switch {
		case !dataFileName.MatchString(name):
		case strings.HasSuffix(name, ".log"):
			logs = append(logs, name)
		default:
			digits, _, _ := strings.Cut(strings.TrimPrefix(name, manifestPrefix), ".")
			number, _ := strconv.ParseUint(digits, 10, 64) // only an overflow can fail
			newest = max(newest, number)
		}
	}
	for _, name := range logs {
		if e, _ := extentOf(name); e.name() != name || e.number > newest+maxLogLead {
			return fmt.Errorf("%s is not one of the store's files, but its name is like that of a write-ahead log, so "+
				"the store would delete it: move it out of the directory; the directory was not modified", name)
		}
	}
	return nil
}
