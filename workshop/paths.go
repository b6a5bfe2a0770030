package workshop

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/exercises"
)

// Around returns the workshop folder that contains path, or "" if there is none. If path is itself a workshop folder,
// Around returns that folder.
func Around(path string) string {
	abs, err := filepath.Abs(positionToPath(path))
	if err != nil {
		return ""
	}
	for _, at := range []string{abs, resolveSymlinks(abs)} {
		for {
			if st, err := os.Stat(filepath.Join(at, ".ramaworkshop")); err == nil && st.IsDir() {
				return at
			}
			up := filepath.Dir(at)
			if up == at {
				break
			}
			at = up
		}
	}
	return ""
}

// resolveSymlinks returns path with its symbolic links resolved, or unchanged if that fails.
func resolveSymlinks(path string) string {
	if real, err := filepath.EvalSymlinks(path); err == nil {
		return real
	}
	return path
}

// positionToPath converts a source position copied from a verdict, such as "fib/main.go:3:1", to a file path. It
// accepts both slashes and backslashes as separators.
func positionToPath(path string) string {
	file, _, _ := dataflow.Pos(path).Split()
	return filepath.FromSlash(strings.ReplaceAll(file, `\`, "/"))
}

// Shown returns the path of an exercise's file for display. If the working directory is inside the workshop folder, the
// path is relative to the working directory. Otherwise it is relative to the workshop folder.
func (f *Folder) Shown(e *exercises.Exercise) string {
	wd, err := filepath.Abs(".")
	if err != nil {
		return f.Rel(e)
	}
	wd, dir := resolveSymlinks(wd), resolveSymlinks(f.Dir)
	if in, err := filepath.Rel(dir, wd); err != nil || !filepath.IsLocal(in) {
		return f.Rel(e)
	}
	path, err := filepath.Rel(wd, filepath.Join(dir, f.Rel(e)))
	if err != nil {
		return f.Rel(e)
	}
	return path
}

// At returns the exercises at a path, which may be relative to the working directory or to the
// workshop folder. An exercise's file or directory selects that exercise, and a chapter's directory
// selects all of its exercises.
func (f *Folder) At(path string) []*exercises.Exercise {
	path = positionToPath(path)
	rel := ""
	if abs, err := filepath.Abs(path); err == nil && exists(abs) {
		rel, err = filepath.Rel(resolveSymlinks(f.Dir), resolveSymlinks(abs))
		if err != nil {
			return nil
		}
	} else {
		rel = filepath.Clean(path)
	}
	parts := strings.Split(rel, string(filepath.Separator))
	var out []*exercises.Exercise
	for _, e := range f.Catalog.Exercises {
		dir := []string{f.chapterDir(e.Chapter), e.ID}
		if n := min(len(parts), len(dir)); rel == "." || slices.Equal(parts[:n], dir[:n]) || parts[0] == e.ID {
			out = append(out, e)
		}
	}
	return out
}
