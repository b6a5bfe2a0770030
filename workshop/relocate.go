package workshop

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/durable"
	"github.com/ramaworkshop/ramaworkshop/lessons"
)

// The places type maps each exercise ID to its chapter ID. The map is saved so that the learner's files can follow an
// exercise whose chapter changes.
type places map[string]string

const placesFile = "places.json"

func placesOf(c *exercises.Catalog) places {
	p := places{}
	for _, e := range c.Exercises {
		p[e.ID] = e.Chapter
	}
	return p
}

// recordedPlaces reads each exercise's chapter from placesFile. It returns nil if the file is damaged, or is missing,
// as in a folder from an earlier release.
func (f *Folder) recordedPlaces() places {
	var p places
	if b, err := f.Kept(placesFile); err != nil || json.Unmarshal(b, &p) != nil {
		return nil
	}
	return p
}

// recordPlaces saves which chapter each exercise currently belongs to. It writes placesFile in the folder's state
// directory.
func (f *Folder) recordPlaces() error {
	b, _ := json.Marshal(placesOf(f.Catalog)) // a map of strings cannot fail to encode
	return writeChanged(f.state(placesFile), b)
}

// exerciseDirs maps each exercise ID to the chapter directories that contain the exercise. A course update can leave
// several copies, so the most recently edited one comes first.
func (f *Folder) exerciseDirs() (map[string][]string, error) {
	chapters, err := os.ReadDir(f.Dir)
	found, saved := map[string][]string{}, map[[2]string]time.Time{}
	for _, c := range chapters {
		if lessons.Name(c.Name()) == c.Name() {
			continue
		}
		// Ignore the error, because c may be a regular file or an unreadable directory.
		entries, _ := os.ReadDir(filepath.Join(f.Dir, c.Name()))
		for _, e := range entries {
			if st, err := os.Stat(filepath.Join(f.Dir, c.Name(), e.Name(), "main.go")); err == nil {
				found[e.Name()] = append(found[e.Name()], c.Name())
				saved[[2]string{c.Name(), e.Name()}] = st.ModTime()
			}
		}
	}
	for id, dirs := range found {
		slices.SortStableFunc(dirs, func(a, b string) int { return saved[[2]string{b, id}].Compare(saved[[2]string{a, id}]) })
	}
	return found, err
}

// relocate moves the learner's files after a course update has moved an exercise to another chapter. It never
// overwrites a file. If the exercise has files in both the old and the new chapter, a note tells the learner which copy
// is not graded.
func (f *Folder) relocate() error {
	found, err := f.exerciseDirs()
	if err != nil {
		return err
	}
	recorded, startDigests := f.recordedPlaces(), f.readStartDigests()
	successors := map[string]string{}
	for _, e := range f.Catalog.Exercises {
		newDir := f.chapterDir(e.Chapter)
		oldChapter, known := recorded[e.ID]
		if oldChapter == e.Chapter && exists(f.File(e)) {
			continue
		}
		for _, old := range found[e.ID] {
			// Move files only from oldChapter, if it is known. Files in other chapters are copies that the learner
			// made.
			if old == newDir || known && lessons.Name(old) != oldChapter {
				continue
			}
			from := filepath.Join(f.Dir, old, e.ID)
			if !exists(f.File(e)) {
				if err := moveEntries(from, filepath.Dir(f.File(e))); err != nil {
					return err
				}
				successors[old] = newDir
				f.note(fmt.Sprintf("The course was reorganized, so your files were moved from %s to %s.", old, newDir))
				continue
			}
			oldFiles, err := readProgram(filepath.Join(from, "main.go"))
			if err != nil || startDigests.isUnedited(e, oldFiles) || oldFiles.equal(f.start(e)) {
				continue
			}
			if current, err := f.program(e); err != nil || !current.equal(oldFiles) {
				f.note(fmt.Sprintf("%s has another version of your work on %s. Only %s is graded, so copy what you need "+
					"into that file.", filepath.Join(old, e.ID), e.ID, f.Rel(e)))
			}
		}
	}
	// Move the remaining files of a renamed chapter, such as the learner's notes, to the new chapter directory.
	for _, old := range slices.Sorted(maps.Keys(successors)) {
		if slices.ContainsFunc(f.Chapters, func(c *lessons.Chapter) bool { return c.ID == lessons.Name(old) }) {
			continue
		}
		if err := moveEntries(filepath.Join(f.Dir, old), filepath.Join(f.Dir, successors[old])); err != nil {
			return err
		}
	}
	return nil
}

// moveEntries moves the contents of one directory into another, and skips names that already exist in the target. If
// the target does not exist, the move is atomic.
func moveEntries(from, to string) error {
	if absent(to) {
		if err := os.MkdirAll(filepath.Dir(to), 0o755); err != nil {
			return err
		}
		return durable.Rename(from, to)
	}
	entries, err := os.ReadDir(from)
	if err != nil {
		return err
	}
	left := 0
	for _, e := range entries {
		if target := filepath.Join(to, e.Name()); !absent(target) {
			left++
		} else if err := durable.Rename(filepath.Join(from, e.Name()), target); err != nil {
			return err
		}
	}
	if left > 0 {
		return nil
	}
	return os.Remove(from)
}
