package workshop

import (
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/workshop/internal/protocol"
)

// StopSharing stops sharing the learner's progress. The caller must then call remove, from any goroutine, to delete the
// teacher's copy, and any that could not be deleted earlier. This is a separate step because it can block for several
// seconds.
func (f *Folder) StopSharing() (remove func() error, err error) {
	err = f.changeSettings(func(s *settings) {
		if s.Share.on() {
			f.identify(s)
			s.Leftovers = append(s.Leftovers, s.Share)
			s.Share = s.Share.at(shareTarget{})
		}
	})
	return func() error { return f.removeLeftovers(func(t shareTarget) shareTarget { return t }) }, err
}

// Unremoved returns the URLs and directories that may still hold an export that the folder no longer updates.
func (f *Folder) Unremoved() (places []string) {
	s, _ := f.settings() // ignore the error, which Open has already reported
	for _, t := range s.Leftovers {
		places = append(places, t.place())
	}
	slices.Sort(places)
	return slices.Compact(places)
}

// removeLeftovers removes the exports in settings.Leftovers, and forgets those that are gone. For each one, locate
// returns where it is now, or the zero value to skip it.
func (f *Folder) removeLeftovers(locate func(shareTarget) shareTarget) error {
	s, _ := f.settings() // ignore the error, which Open has already reported
	var problems []string
	failed := map[string]bool{} // by place, so that each can time out only once
	for _, leftover := range s.Leftovers {
		t := locate(leftover)
		if !t.on() || failed[t.place()] {
			continue
		}
		if err := f.removeExport(t); err != nil {
			failed[t.place()] = true
			problems = append(problems, fmt.Sprintf("the teacher's copy at %s is no longer updated, but could not be "+
				"removed: %s", t.place(), ShareProblem(err)))
			continue
		}
		f.forgetLeftover(leftover)
	}
	if problems == nil {
		return nil
	}
	return fmt.Errorf("%s; your teacher can delete it", strings.Join(problems, "; "))
}

// forgetLeftover ignores errors, because removing an export twice is harmless.
func (f *Folder) forgetLeftover(t shareTarget) {
	_ = f.updateSettings(func(s *settings) {
		s.Leftovers = slices.DeleteFunc(s.Leftovers, func(other shareTarget) bool { return other == t })
	})
}

// removeExport removes the export of t. A newer export with the same secret is kept if the folder has joined that class
// again, or if it has given up the secret, which another copy of the folder must then be using.
func (f *Folder) removeExport(t shareTarget) error {
	err := t.remove()
	newer, ok := errors.AsType[protocol.Superseded](err)
	if !ok {
		return err
	}
	keep := true
	err = f.updateSettings(func(s *settings) {
		keep = t.secret() != s.Share.secret() || sameClass(t, s.Share)
		if !keep {
			s.Share.Sequence = max(s.Share.Sequence, newer.Sequence)
			t.Sequence = s.Share.Sequence
		}
	})
	if err != nil || keep {
		return err
	}
	return t.remove()
}

// remove deletes the export, unless its sequence number is higher than t.Sequence.
func (t shareTarget) remove() error {
	if t.URL != "" {
		_, err := t.request(http.MethodDelete, nil)
		return err
	}
	return withShareTimeout(func() error {
		if stored := StoredSequence(t.file()); stored > t.Sequence {
			return protocol.Superseded{Sequence: stored}
		}
		err := os.Remove(t.file())
		if errors.Is(err, fs.ErrNotExist) {
			// The file may only seem to be gone because its drive is not mounted. Check that the shared directory still
			// exists.
			_, err = os.Stat(t.Dir)
		}
		return err
	})
}
