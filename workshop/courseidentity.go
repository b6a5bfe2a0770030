package workshop

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/lessons"
)

// Match selects how similar a course must be to a folder's current course to count as a new version of it. The contents
// are compared because courses have no identifier, and unrelated courses can share a name and exercise IDs.
type Match int

const (
	// MatchStarts requires that most of the folder's exercises are in the course with the same start file. If a start
	// file is the unedited template, the exercise's chapter must match too. An archive from the same path as the
	// installed course only needs to satisfy MatchOutline.
	MatchStarts Match = iota
	// MatchOutline requires that most of the folder's exercises are in the course with the same start file or in the
	// same chapter.
	MatchOutline
	// MatchAny accepts every course.
	MatchAny
)

// OtherCourseError reports an attempt to install a course in a folder that belongs to a different course.
type OtherCourseError struct {
	Dir, Source string
	Installed   string // where the folder's course came from; empty if unknown
}

func (e *OtherCourseError) Error() string {
	from := ""
	if e.Installed != "" && e.Installed != e.Source {
		from = " from " + e.Installed
	}
	return fmt.Sprintf("%s already contains a course%s, and the exercises of %s are different", e.Dir, from, e.Source)
}

// checkSameCourse returns an OtherCourseError unless c, read from source, is a version of the folder's course.
func (f *Folder) checkSameCourse(c *Course, source string, match Match) error {
	b, err := f.Kept(courseFolder)
	linked := err == nil
	if !linked {
		b, _ = f.Kept(archiveOrigin) // ignore the error, because earlier releases did not write this file
	}
	installed := strings.TrimSpace(string(b))
	samePath := sameFile(installed, source)
	// Skip the check if the folder already links to this directory, because every command reads the course from it
	// anyway.
	if match == MatchAny || linked && samePath {
		return nil
	}
	before := f.recordedPlaces()
	if before == nil {
		found, err := f.exerciseDirs()
		if err != nil {
			return err
		}
		before = places{}
		for id, dirs := range found {
			before[id] = lessons.Name(dirs[0])
		}
	}
	handed, same := f.readStartDigests(), 0
	for _, e := range c.Catalog.Exercises {
		chapter, ok := before[e.ID]
		sameChapter, sameStart := chapter == e.Chapter, slices.Contains(handed[e.ID], digest(e.Start))
		matches := sameStart && (sameChapter || !e.HasTemplateStart())
		if match == MatchOutline || samePath {
			matches = sameStart || sameChapter
		}
		if ok && matches {
			same++
		}
	}
	if len(before) == 0 || 2*same > len(before) {
		return nil
	}
	return &OtherCourseError{Dir: f.Dir, Source: source, Installed: installed}
}

func sameFile(a, b string) bool {
	x, errA := os.Stat(a)
	y, errB := os.Stat(b)
	return errA == nil && errB == nil && os.SameFile(x, y)
}
