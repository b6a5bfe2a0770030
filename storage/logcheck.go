package storage

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// lostDataError is the error for a log or manifest that has lost synced data.
type lostDataError struct {
	extent
	intact  int64
	missing bool
}

func (l *lostDataError) Error() string {
	what := "acknowledged writes"
	if l.manifest {
		what = "the list of the store's files"
	}
	if l.missing {
		return fmt.Sprintf("%s is missing, which loses %d bytes of %s", l.name(), l.length, what)
	}
	return fmt.Sprintf("%s is damaged or truncated at byte %d, which loses %d bytes of %s", l.name(), l.intact,
		l.length-l.intact, what)
}

// Corruption returns a short description of the damage behind err, without recovery advice. The error must come from
// Open and match ErrCorrupt.
func Corruption(err error) string {
	if l := (*lostDataError)(nil); errors.As(err, &l) {
		return l.Error()
	}
	return "a file is corrupt or missing"
}

// checkLogs verifies that the manifest and write-ahead logs in use still have their synced data, as recorded in
// extents. Missing data causes a *lostDataError.
//
// The result needed lists the files that were checked. The result tail is the worst damage at the end of any log.
func checkLogs(files vfs.FS, dir string, extents []extent) (needed []extent, tail tailKind, err error) {
	names, err := files.List(dir)
	if err != nil {
		return nil, tail, err
	}
	var manifest extent
	var logs []extent
	for _, e := range extents {
		if !e.manifest {
			logs = append(logs, e)
		}
	}
	for _, name := range names {
		if rest, ok := strings.CutPrefix(name, markerPrefix+"manifest."); ok {
			_, target, _ := strings.Cut(rest, ".")
			if e, _ := extentOf(target); e.number > manifest.number {
				manifest = e
			}
		} else if e, ok := extentOf(name); ok && !e.manifest &&
			!slices.ContainsFunc(logs, func(l extent) bool { return l.number == e.number }) {
			logs = append(logs, e)
		}
	}
	slices.SortFunc(logs, func(a, b extent) int { return cmp.Compare(a.number, b.number) })
	for _, e := range extents {
		if e.manifest && e.number == manifest.number {
			manifest = e
		}
	}

	check := func(e extent, log uint32, record func([]byte)) error {
		f, err := files.Open(files.PathJoin(dir, e.name()))
		if errors.Is(err, fs.ErrNotExist) && e.length > 0 {
			return &lostDataError{extent: e, missing: true}
		} else if errors.Is(err, fs.ErrNotExist) {
			return nil
		} else if err != nil {
			return err
		}
		defer f.Close()
		intact, more, err := scanChunks(f, log, record)
		if tail = max(tail, more); err == nil && intact < e.length {
			return &lostDataError{extent: e, intact: intact}
		} else if e.length > 0 {
			needed = append(needed, e)
		}
		return err
	}
	first := uint64(0)
	if manifest.manifest {
		err = check(manifest, 0, func(record []byte) { first = max(first, firstNeededLog(record)) })
	}
	for _, e := range logs {
		if err == nil && e.number >= first {
			err = check(e, uint32(e.number), nil)
		}
	}
	return needed, tail, err
}
