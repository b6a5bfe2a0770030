package lessons

import (
	"cmp"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
)

var (
	digits         = regexp.MustCompile(`\d+`)
	sequenceNumber = regexp.MustCompile(`^\d+([-_. ]|$)`)
)

// ordered returns the sorted entries of a directory, without hidden entries. Numbers in names are compared by
// value, so 2 precedes 10.
func ordered(fsys fs.FS, dir string) ([]fs.DirEntry, error) {
	entries, err := fs.ReadDir(fsys, dir)
	entries = slices.DeleteFunc(entries, func(e fs.DirEntry) bool { return strings.HasPrefix(e.Name(), ".") })
	keys := map[string]string{}
	for _, e := range entries {
		keys[e.Name()] = digits.ReplaceAllStringFunc(e.Name(), func(n string) string {
			return strings.Repeat("0", max(0, 20-len(n))) + n
		})
	}
	slices.SortStableFunc(entries, func(a, b fs.DirEntry) int { return cmp.Compare(keys[a.Name()], keys[b.Name()]) })
	return entries, err
}

// ChapterDirs returns the directories of a course's chapters, in order.
func ChapterDirs(fsys fs.FS) ([]string, error) { return contentDirs(fsys, ".", "chapter.md") }

// ExerciseDirs returns the paths of a chapter's exercise directories, in order.
func ExerciseDirs(fsys fs.FS, chapter string) ([]string, error) {
	return contentDirs(fsys, chapter, "exercise.md")
}

// contentDirs returns the subdirectories of parent that contain the marker file, such as chapter.md.
//
// It also returns numbered directories, such as 01-intro, that lack the file, so that the caller can report the
// mistake. Directories of only images or other assets are skipped.
func contentDirs(fsys fs.FS, parent, marker string) ([]string, error) {
	entries, err := ordered(fsys, parent)
	var dirs []string
	for _, e := range entries {
		if !e.IsDir() {
			continue
		}
		dir := path.Join(parent, e.Name())
		_, statErr := fs.Stat(fsys, path.Join(dir, marker))
		if statErr == nil || sequenceNumber.MatchString(e.Name()) && !hasOnlyAssets(fsys, dir) {
			dirs = append(dirs, dir)
		}
	}
	return dirs, err
}

// hasOnlyAssets reports whether a directory tree contains at least one file, but no Markdown or Go files.
func hasOnlyAssets(fsys fs.FS, dir string) bool {
	assets := false
	err := fs.WalkDir(fsys, dir, func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		ext := strings.ToLower(path.Ext(name))
		if assets = ext != ".md" && ext != ".go"; !assets {
			return fs.SkipAll
		}
		return nil
	})
	return err == nil && assets
}
