package workshop

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/lessons"
)

// A Match is a rule for deciding whether a course is a new version of the installed course. Courses have no unique ID,
// so their contents are compared.
type Match int

const (
	// MatchStarts accepts a new course if it keeps most of the installed exercises and their start files.
	//
	// If a start file is just the generic template, the exercise must also keep its chapter.
	//
	// If both courses come from the same path, MatchOutline applies instead.
	MatchStarts Match = iota
	// MatchOutline accepts a new course if it keeps most of the installed exercises. To count, an exercise must keep
	// its ID, and either its start file or its chapter.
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

// checkSameCourse checks that c is a version of the course that is installed in the folder. If not, it returns an
// OtherCourseError. sourcePath is the path from which c was read.
func (f *Folder) checkSameCourse(c *Course, sourcePath string, match Match) error {
	b, err := f.Kept(courseFolder)
	linked := err == nil
	if !linked {
		b, _ = f.Kept(archiveOrigin) // ignore the error, because earlier releases did not write this file
	}
	installed := strings.TrimSpace(string(b))
	samePath := sameFile(installed, sourcePath)
	// Skip the comparison if any course is acceptable, or if the folder already reads its course from sourcePath.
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
	startDigests, matching := f.readStartDigests(), 0
	for _, e := range c.Catalog.Exercises {
		chapter, ok := before[e.ID]
		sameChapter, sameStart := chapter == e.Chapter, slices.Contains(startDigests[e.ID], digest(e.Start))
		matches := sameStart && (sameChapter || !e.HasTemplateStart())
		if match == MatchOutline || samePath {
			matches = sameStart || sameChapter
		}
		if ok && matches {
			matching++
		}
	}
	if len(before) == 0 || 2*matching > len(before) {
		return nil
	}
	return &OtherCourseError{Dir: f.Dir, Source: sourcePath, Installed: installed}
}

func sameFile(a, b string) bool {
	x, errA := os.Stat(a)
	y, errB := os.Stat(b)
	return errA == nil && errB == nil && os.SameFile(x, y)
}
