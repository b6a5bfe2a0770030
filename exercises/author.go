package exercises

import (
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/lessons"
)

//go:embed skeleton
var skeleton embed.FS

var numberedName = regexp.MustCompile(`^\d+-[a-z0-9]+(-[a-z0-9]+)*$`)

// New creates a working template exercise in dir, and returns the files that it wrote. dir has the form
// COURSE/01-chapter/01-exercise. New also creates the exercise's chapter and lesson, if they are missing.
func New(dir string) ([]string, error) {
	dir = filepath.Clean(dir)
	for _, name := range []string{filepath.Base(dir), filepath.Base(filepath.Dir(dir))} {
		if !numberedName.MatchString(name) {
			return nil, fmt.Errorf("invalid name %q: use COURSE/01-CHAPTER/01-EXERCISE, where the chapter and the exercise "+
				"each have a sequence number and a lowercase name, as in my-course/01-basics/01-count-words", name)
		}
	}
	if _, err := os.Lstat(dir); err == nil {
		return nil, fmt.Errorf("%s already exists", dir)
	} else if !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	if err := checkIDUnused(dir); err != nil {
		return nil, err
	}
	var written []string
	chapter := filepath.Dir(dir)
	for _, f := range []struct{ from, to, named string }{
		{"chapter.md", filepath.Join(chapter, "chapter.md"), chapter},
		{"lesson.md", dir + ".md", dir},
		{"exercise.md", filepath.Join(dir, "exercise.md"), dir},
		{"start.go.txt", filepath.Join(dir, "start.go"), dir},
		{"solution.go.txt", filepath.Join(dir, "solution.go"), dir},
		{"grader.go.txt", filepath.Join(dir, "grader.go"), dir},
		{"no-hop.diff", filepath.Join(dir, "wrong", "no-hop.diff"), dir},
	} {
		if _, err := os.Lstat(f.to); err == nil {
			continue
		} else if !errors.Is(err, fs.ErrNotExist) {
			return written, err
		}
		text, err := skeleton.ReadFile("skeleton/" + f.from)
		if err != nil {
			return written, err
		}
		id := lessons.Name(filepath.Base(f.named))
		title := strings.ReplaceAll(strings.ToUpper(id[:1])+id[1:], "-", " ")
		text = []byte(strings.NewReplacer("TITLE", title, "ID", id).Replace(string(text)))
		if err := os.MkdirAll(filepath.Dir(f.to), 0o755); err != nil {
			return written, err
		}
		if err := os.WriteFile(f.to, text, 0o644); err != nil {
			return written, err
		}
		written = append(written, f.to)
	}
	return written, nil
}

// HasTemplateStart reports whether the exercise's start file is still the unedited template that [New] created.
func (e *Exercise) HasTemplateStart() bool {
	text, err := skeleton.ReadFile("skeleton/start.go.txt")
	return err == nil && string(trimTag(text)) == string(e.Start)
}

// checkIDUnused returns an error if a new exercise in dir would have the same ID as an existing lesson or exercise. For
// example, the directory 05-invoices has the ID "invoices".
func checkIDUnused(dir string) error {
	course, id := filepath.Dir(filepath.Dir(dir)), lessons.Name(filepath.Base(dir))
	// Do not count the exercise's own lesson as a conflict. The author may have written the lesson first.
	own := path.Join(filepath.Base(filepath.Dir(dir)), filepath.Base(dir)+".md")
	files := os.DirFS(course)
	chapters, err := lessons.ChapterDirs(files)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	var existing []string
	for _, chapter := range chapters {
		dirs, err := lessons.ExerciseDirs(files, chapter)
		if err != nil {
			return err
		}
		// Ignore the error. Glob fails only if the chapter name is a malformed pattern, and New rejects such names.
		texts, _ := fs.Glob(files, chapter+"/*.md")
		existing = append(append(existing, dirs...), texts...)
	}
	for _, file := range existing {
		name, isText := strings.CutSuffix(path.Base(file), ".md")
		if file == own || !isText && path.Ext(name) != "" || lessons.Name(name) != id {
			continue
		}
		return fmt.Errorf("%s already uses the name %s: choose another name. Names must be unique within a course, even if "+
			"their number prefixes differ", filepath.Join(course, filepath.FromSlash(file)), id)
	}
	return nil
}
