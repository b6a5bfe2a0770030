package workshop

import (
	"archive/zip"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/textfile"
	"github.com/ramaworkshop/ramaworkshop/lessons"
)

// Names of the files that record a workshop's custom course. The built-in course needs none of them.
//
// courseFolder holds the path of a course directory. courseArchive is a copy of a zipped course.
const (
	courseFolder  = "course"
	courseArchive = "course.zip"
	// archiveOrigin names the file that holds the original path of the archive.
	archiveOrigin = "course-origin"
)

// Course is a set of lessons and exercises.
type Course struct {
	// Name is the title of the README.md beside the chapters, or "". A Folder falls back on the name of the source.
	Name     string
	Catalog  *exercises.Catalog
	Chapters []*lessons.Chapter
	// Route is the selection of lessons and exercises that the learner's folder uses, such as "half-day". It is nil if
	// none was chosen.
	Route *lessons.Route
	Files fs.FS // the course's source files; nil for the built-in course
	// Flaws are the errors in the lessons. Errors in the exercises are recorded separately.
	Flaws []error
}

// ReadCourse reads a course from a directory or a zip archive. It fails if a chapter is invalid.
func ReadCourse(source string) (*Course, error) {
	c, err := readSource(source)
	if err == nil {
		err = c.firstFlaw(source)
	}
	if err != nil {
		return nil, err
	}
	return c, nil
}

// ReadDraft is like ReadCourse, but tolerates errors and returns the valid parts of the course. It is meant for course
// authors.
func ReadDraft(source string) (*Course, error) {
	c, err := readSource(source)
	if err != nil {
		return nil, err
	}
	top, err := fs.ReadDir(c.Files, ".")
	if err == nil && !slices.ContainsFunc(top, func(d fs.DirEntry) bool { return isChapter(c.Files, d.Name()) }) {
		// A source without chapters is not even a draft, so return its first flaw as an error.
		err = c.firstFlaw(source)
	}
	if err != nil {
		return nil, err
	}
	return c, nil
}

// firstFlaw returns the first mistake in the course's files that would affect learners. It ignores mistakes in the
// author's test answers (wrong/ and right/).
func (c *Course) firstFlaw(source string) error {
	flaws := slices.Clone(c.Flaws)
	for _, e := range c.Catalog.Exercises {
		flaws = append(flaws, e.Flaws()...)
	}
	if len(flaws) > 0 {
		return fmt.Errorf("course %s: %w", source, flaws[0])
	}
	return nil
}

func readSource(source string) (*Course, error) {
	st, err := os.Stat(source)
	if err != nil {
		return nil, err
	}
	if st.IsDir() {
		return readCourse(source, os.DirFS(source))
	}
	b, err := os.ReadFile(source)
	if err != nil {
		return nil, err
	}
	z, err := zip.NewReader(bytes.NewReader(b), int64(len(b)))
	if err != nil && !errors.Is(err, zip.ErrInsecurePath) { // insecure paths are harmless: nothing is extracted
		return nil, fmt.Errorf("%s is not a course directory or a zip archive of a course (%w)", source, err)
	}
	// Normalize the path separators, because Windows PowerShell 5 writes backslashes.
	for _, f := range z.File {
		f.Name = strings.ReplaceAll(f.Name, `\`, "/")
	}
	// Remove any archive entry for the root directory itself ("./" or "/"), which archive/zip's file system cannot
	// handle.
	z.File = slices.DeleteFunc(z.File, func(f *zip.File) bool { return path.Clean("/"+f.Name) == "/" })
	files, err := fs.Sub(z, archiveRoot(courseFS{z}))
	if err != nil {
		return nil, fmt.Errorf("course %s: %w", source, err)
	}
	return readCourse(source, files)
}

// archiveRoot returns the directory that contains an archive's chapters, such as "repo-main/course". It returns "." if
// there is no such directory, or more than one.
func archiveRoot(files fs.FS) string {
	for depth := 1; depth <= 4; depth++ {
		found, _ := fs.Glob(files, strings.Repeat("*/", depth)+"chapter.md")
		for i, name := range found {
			found[i] = path.Dir(path.Dir(name))
		}
		if roots := slices.Compact(found); len(roots) == 1 {
			return roots[0]
		} else if len(roots) > 1 {
			break
		}
	}
	return "."
}

func readCourse(source string, files fs.FS) (*Course, error) {
	top, err := fs.ReadDir(courseFS{files}, ".")
	// The whole course may be wrapped in one top-level directory. Use that directory as the root, unless it is a
	// chapter.
	if err == nil && len(top) == 1 && top[0].IsDir() && !isChapter(files, top[0].Name()) {
		files, err = fs.Sub(files, top[0].Name())
	}
	files = courseFS{files}
	c := &Course{Files: files}
	if readme, readErr := fs.ReadFile(files, "README.md"); readErr == nil {
		d, _ := lessons.ParseDocument(string(readme)) // a README needs no title
		beforeBadges, _, _ := strings.Cut(d.Text, "[![")
		d, _ = lessons.ParseDocument(beforeBadges)
		c.Name = d.Title
	}
	if err == nil {
		c.Chapters, c.Flaws, err = lessons.Draft(files)
	}
	if err == nil {
		c.Catalog, err = exercises.Draft(files)
	}
	switch {
	case err != nil:
		return nil, fmt.Errorf("course %s: %w", source, err)
	case len(c.Chapters) == 0:
		return nil, fmt.Errorf("course %s has no chapters: a chapter is a directory such as 01-basics that contains a "+
			"chapter.md", source)
	}
	return c, nil
}

// isChapter reports whether dir looks like a chapter of a course, even if its chapter.md is missing.
func isChapter(files fs.FS, dir string) bool {
	for _, has := range []string{"chapter.md", "[0-9]*.md", "*/exercise.md"} {
		if found, _ := fs.Glob(files, dir+"/"+has); len(found) > 0 {
			return true
		}
	}
	return false
}

// courseFS is a view of a course's files that omits hidden and system files, and converts text to UTF-8.
type courseFS struct{ fs.FS }

// ReadDir implements fs.ReadDirFS.
func (a courseFS) ReadDir(name string) ([]fs.DirEntry, error) {
	es, err := fs.ReadDir(a.FS, name)
	return slices.DeleteFunc(es, func(e fs.DirEntry) bool {
		// The macOS Finder adds __MACOSX to archives.
		return strings.HasPrefix(e.Name(), ".") || e.Name() == "__MACOSX"
	}), err
}

// ReadFile implements fs.ReadFileFS.
func (a courseFS) ReadFile(name string) ([]byte, error) {
	b, err := fs.ReadFile(a.FS, name)
	switch path.Ext(name) {
	case ".md", ".go", ".diff", ".sh", ".txt":
		b = textfile.Text(b)
	}
	return b, err
}

// Take reads a course from the given source path, and sets up dir as the course's workshop folder. If dir already
// contains a version of the same course, Take updates the folder. Each course needs its own folder.
func Take(dir, source string) (*Folder, error) { return TakeMatching(dir, source, MatchOutline) }

// TakeMatching is like Take, but uses match to decide whether dir already contains the same course.
func TakeMatching(dir, source string, match Match) (*Folder, error) {
	c, err := ReadCourse(source)
	if err != nil {
		return nil, err
	}
	if source, err = filepath.Abs(source); err != nil {
		return nil, err
	}
	if dir, err = filepath.Abs(dir); err != nil {
		return nil, err
	}
	f := &Folder{Dir: dir}
	isNew := !exists(f.state(""))
	if isNew {
		if err := f.mayCreate(); err != nil {
			return nil, err
		}
	} else if !exists(f.state(courseFolder)) && !exists(f.state(courseArchive)) {
		return nil, fmt.Errorf("%s already contains the built-in course: choose another folder for this course", dir)
	}
	var notes []string
	if !isNew && (!exists(f.state(startDigestsFile)) || !exists(f.state(placesFile))) {
		// Open the folder to create the missing state files, which checkSameCourse needs below. Ignore an error,
		// because the previously installed course may no longer be readable.
		if old, err := Open(dir); err == nil {
			notes = old.Notes
		}
	}
	if !isNew {
		if err := f.checkSameCourse(c, source, match); err != nil {
			return nil, err
		}
	}
	keep, drop, b := courseFolder, courseArchive, []byte(source)
	if st, err := os.Stat(source); err == nil && !st.IsDir() {
		keep, drop = courseArchive, courseFolder
		if b, err = os.ReadFile(source); err != nil {
			return nil, err
		}
		if err := f.Keep(archiveOrigin, []byte(source)); err != nil {
			return nil, explain(dir, err)
		}
	}
	if err := f.Keep(keep, b); err != nil {
		return nil, explain(dir, err)
	}
	if err := os.Remove(f.state(drop)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, explain(dir, err)
	}
	f, err = Open(dir)
	if err == nil {
		f.Created, f.Notes = isNew, append(notes, f.Notes...)
	}
	return f, err
}

// course sets f.Catalog and f.Chapters from the folder's custom course, or from the built-in course if there is no
// custom one.
func (f *Folder) course() error {
	source := f.state(courseArchive)
	if b, err := f.Kept(courseFolder); err == nil {
		source = strings.TrimSpace(string(b))
	} else if !exists(source) {
		f.Catalog, f.Chapters = exercises.All(), lessons.All()
		return nil
	}
	c, err := ReadCourse(source)
	if errors.Is(err, fs.ErrNotExist) && !exists(source) {
		return fmt.Errorf(`the folder %s uses a course that is no longer at %s: run "ramaworkshop course SOURCE %s", where `+
			"SOURCE is the course's new location", f.Dir, source, f.Dir)
	}
	if err != nil {
		return err
	}
	if origin, err := f.Kept(archiveOrigin); err == nil && source == f.state(courseArchive) {
		source = string(origin)
	}
	f.Catalog, f.Chapters = c.Catalog, c.Chapters
	f.CourseName = cmp.Or(c.Name, strings.TrimSuffix(filepath.Base(source), ".zip"))
	return nil
}
