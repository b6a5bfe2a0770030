package workshop

import (
	"crypto/sha256"
	_ "embed"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/exercises"
)

// startDigests maps an exercise ID to the digests of the start files that the learner has received, newest last. A file
// that matches one of these digests is unedited.
type startDigests map[string][]string

const startDigestsFile = "handed-out.json"

//go:embed released.txt
var releasedStarts string

func digest(text []byte) string {
	sum := sha256.Sum256(text)
	return hex.EncodeToString(sum[:8])
}

// readStartDigests loads the folder's startDigests, or returns an empty map on failure. An empty map is safe: at worst,
// an unedited file looks edited and misses an update.
func (f *Folder) readStartDigests() startDigests {
	h := startDigests{}
	if b, err := f.Kept(startDigestsFile); err != nil || json.Unmarshal(b, &h) != nil || h == nil {
		return startDigests{}
	}
	return h
}

func (h startDigests) isCurrent(e *exercises.Exercise) bool {
	all := h[e.ID]
	return len(all) > 0 && all[len(all)-1] == digest(e.Start)
}

func (h startDigests) isUnedited(e *exercises.Exercise, p program) bool {
	d := digest(p.main)
	return len(p.beside) == 0 && (slices.Contains(h[e.ID], d) || strings.Contains(releasedStarts, "\n"+e.ID+" "+d))
}

// refresh installs the latest starter code for each exercise that the learner has not edited.
func (f *Folder) refresh() error {
	known := f.readStartDigests()
	if !slices.ContainsFunc(f.Catalog.Exercises, func(e *exercises.Exercise) bool { return !known.isCurrent(e) }) {
		return nil
	}
	err := f.locked(f.refreshLocked)
	if notWritable(err) { // ignore the error, so that a read-only folder can still be viewed
		return nil
	}
	return err
}

func (f *Folder) refreshLocked() error {
	progress, err := f.progress()
	if err != nil {
		return err
	}
	known := f.readStartDigests()
	var edited []string
	for _, e := range f.Catalog.Exercises {
		if known.isCurrent(e) {
			continue
		}
		switch own, err := f.program(e); {
		// Leave the program alone if it is up to date or unreadable. Grading reports a read error later.
		case err != nil || own.equal(f.start(e)):
		case known.isUnedited(e, own):
			if err := f.put(e, f.start(e)); err != nil {
				return err
			}
		case len(known[e.ID]) > 0 && progress.Record(e.ID).PassedAt == nil && f.start(e).equal(program{main: e.Start}):
			edited = append(edited, e.ID)
		}
		now := digest(e.Start)
		known[e.ID] = append(slices.DeleteFunc(known[e.ID], func(d string) bool { return d == now }), now)
	}
	if len(edited) > 0 {
		f.note(fmt.Sprintf("The course has a new start file for %s. Your edited file was not changed. To replace it with "+
			`the new start file, run "ramaworkshop reset %s". You can reverse the reset with the "undo" `+
			"command.", strings.Join(edited, ", "), edited[0]))
	}
	if err := os.RemoveAll(f.state(gapsFile)); err != nil { // CarryApp merges the new start files
		return err
	}
	b, _ := json.Marshal(known) // plain fields cannot fail to encode
	return f.Keep(startDigestsFile, b)
}
