package workshop_test

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

func succeeds(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func putFile(t *testing.T, dir, name, text string) {
	t.Helper()
	succeeds(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o755))
	succeeds(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644))
}

// courseWith creates a course with one exercise for each path, and returns the course's directory. A path has the form
// CHAPTER/EXERCISE.
func courseWith(t *testing.T, paths ...string) string {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "course")
	for _, p := range paths {
		_, err := exercises.New(filepath.Join(dir, p))
		succeeds(t, err)
	}
	return dir
}

// zipCourse writes the course in dir to a ZIP archive. For example, with the prefix "course/" and the separator `\`,
// the file a/b.md is stored as `course\a\b.md`.
func zipCourse(t *testing.T, archive, dir, prefix, separator string) {
	t.Helper()
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	_, err := z.Create("Thumbs.db")
	succeeds(t, err)
	if prefix != "" {
		_, err = z.Create(strings.ReplaceAll(prefix, "/", separator))
		succeeds(t, err)
	}
	succeeds(t, fs.WalkDir(os.DirFS(dir), ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || name == "." {
			return err
		}
		var text []byte
		if d.IsDir() {
			name += "/"
		} else if text, err = os.ReadFile(filepath.Join(dir, name)); err != nil {
			return err
		}
		w, err := z.Create(strings.ReplaceAll(prefix+name, "/", separator))
		if err == nil {
			_, err = w.Write(text)
		}
		return err
	}))
	succeeds(t, z.Close())
	succeeds(t, os.WriteFile(archive, b.Bytes(), 0o644))
}

// TestCourseLayout checks that chapters and exercises are sorted numerically and that unrelated files are ignored. It
// covers a directory and every kind of archive.
func TestCourseLayout(t *testing.T) {
	dir := courseWith(t, "10-last/1-d", "9-first/10-c", "9-first/2-b", "9-first/01-a")
	for _, name := range []string{
		"README.md", "images/logo.svg", "docs/01-setup.md", "docs/e.md", "2024-photos/a.jpg",
		"9-first/README.md", "9-first/img/a.png", "9-first/2-b.assets/a.png", "9-first/examples/main.go",
	} {
		putFile(t, dir, name, "x")
	}
	_, err := exercises.New(filepath.Join(dir, "10-last", "2-e"))
	succeeds(t, err)
	sources := map[string]string{"directory": dir}
	for _, prefix := range []string{"", "./", "/", "./course/", "course [v2]/", "repo-main/course/"} {
		for _, separator := range []string{"/", `\`} {
			sources[prefix+separator] = filepath.Join(t.TempDir(), "course.zip")
			zipCourse(t, sources[prefix+separator], dir, prefix, separator)
		}
	}
	for name, source := range sources {
		c, err := workshop.ReadCourse(source)
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		var lessons []string
		for _, chapter := range c.Chapters {
			for _, l := range chapter.Lessons {
				lessons = append(lessons, l.ID)
			}
		}
		got := fmt.Sprint(len(c.Chapters), lessons, c.Catalog.IDs(), len(c.Catalog.Exercises[0].Wrong()))
		if want := "2 [a b c d e] [a b c d e] 1"; got != want {
			t.Errorf("%s: got %s, want %s", name, got, want)
		}
	}
}

func TestBrokenAnswersDoNotBlockLearners(t *testing.T) {
	dir := courseWith(t, "01-x/01-a")
	putFile(t, dir, "01-x/01-a/wrong/stale.diff", "# finding: x\n@@\n-gone()\n")
	putFile(t, dir, "01-x/01-a/right", "not a directory")
	f, err := workshop.Take(t.TempDir(), dir)
	succeeds(t, err)
	if errs := first(f).Unread(); len(errs) == 0 || !strings.Contains(errs[0].Error(), "hunk 1 does not apply") {
		t.Errorf("the errors for the author are %v", errs)
	}
}

// TestAnswersInBothForms checks the sample answers in an exercise's right/ and wrong/ directories. An author may write
// each answer as a whole file or as a diff, with any line endings.
func TestAnswersInBothForms(t *testing.T) {
	dir := courseWith(t, "01-x/01-a")
	const diff = "@@\r\n-// solution\r\n+// answer\r\n"
	for name, text := range map[string]string{
		"solution.go":       "package main\n// solution\n",
		"right/patch.diff":  diff,
		"right/stale.diff":  "@@\n-gone()\n",
		"right/whole.go":    "package main\r\n// answer\r\n",
		"wrong/no-hop.diff": "# finding: x\r\n" + diff,
		"wrong/whole.go":    "// finding: x\npackage main\n// answer\n",
	} {
		putFile(t, dir, "01-x/01-a/"+name, text)
	}
	f, err := workshop.Take(t.TempDir(), dir)
	succeeds(t, err)
	e := first(f)
	var got []string
	for _, a := range e.Right() {
		got = append(got, string(a.Text))
	}
	for _, w := range e.Wrong() {
		got = append(got, strings.TrimPrefix(string(w.Text), "// finding: x\n"))
	}
	if strings.Join(got, "") != strings.Repeat("package main\n// answer\n", 4) {
		t.Errorf("the answers are %q", got)
	}
	if errs := e.Unread(); len(errs) != 1 || !strings.Contains(errs[0].Error(), "01-a/right/stale.diff: hunk 1") {
		t.Errorf("the errors for the author are %v", errs)
	}
}

func TestWorkFollowsExercise(t *testing.T) {
	for name, c := range map[string]struct {
		moves []string // pairs of old and new paths within the course
		notes string   // the chapter directory in which the learner's notes must end up
	}{
		"chapter renamed":  {[]string{"01-one", "01-intro"}, "01-intro"},
		"and renumbered":   {[]string{"01-one", "03-intro"}, "02-intro"},
		"exercise moved":   {[]string{"01-one/01-a", "02-two/05-a"}, "01-one"},
		"chapters swapped": {[]string{"01-one", "01-two", "02-two", "02-one"}, "02-one"},
	} {
		// Test with and without places.json, the record of each exercise's chapter. Earlier releases did not write that
		// file.
		for _, recorded := range []bool{true, false} {
			t.Run(fmt.Sprint(name, " ", recorded), func(t *testing.T) {
				course := courseWith(t, "01-one/01-a", "01-one/02-b", "02-two/01-c")
				f, err := workshop.Take(t.TempDir(), course)
				succeeds(t, err)
				for _, e := range f.Catalog.Exercises {
					write(t, f, e, "my "+e.ID)
				}
				putFile(t, f.Dir, "01-one/a/more.go", "package main")
				putFile(t, f.Dir, "01-one/notes.txt", "notes")
				if !recorded {
					succeeds(t, os.Remove(filepath.Join(f.Dir, ".ramaworkshop", "places.json")))
				}
				for i := 0; i < len(c.moves); i += 2 {
					succeeds(t, os.Rename(filepath.Join(course, c.moves[i]), filepath.Join(course, c.moves[i+1])))
				}
				f = open(t, f.Dir)
				for _, e := range f.Catalog.Exercises {
					if got := text(t, f, e); got != "my "+e.ID {
						t.Errorf("%s contains %q", f.Rel(e), got)
					}
				}
				if beside, err := f.Beside(f.Catalog.Find("a")); len(beside) != 1 || len(f.Notes) == 0 {
					t.Errorf("other files %v, %v; notes %q", beside, err, f.Notes)
				}
				_, err = os.Stat(filepath.Join(f.Dir, c.notes, "notes.txt"))
				succeeds(t, err)
				if f = open(t, f.Dir); len(f.Notes) > 0 {
					t.Errorf("the next start repeats %q", f.Notes)
				}
			})
		}
	}
}

// TestWorkInTwoPlaces covers an exercise that has a copy in each of two chapter directories. Only one copy is graded.
// The learner must be notified of the other copy, which must never be moved or changed.
func TestWorkInTwoPlaces(t *testing.T) {
	f, err := workshop.Take(t.TempDir(), courseWith(t, "01-new/01-a"))
	succeeds(t, err)
	write(t, f, first(f), "newer")
	putFile(t, f.Dir, "01-old/a/main.go", "older")
	succeeds(t, os.Remove(filepath.Join(f.Dir, ".ramaworkshop", "places.json")))
	f = open(t, f.Dir)
	if text(t, f, first(f)) != "newer" || !strings.Contains(fmt.Sprint(f.Notes), filepath.Join("01-old", "a")) {
		t.Errorf("file %q, notes %q", text(t, f, first(f)), f.Notes)
	}
	succeeds(t, os.RemoveAll(filepath.Join(f.Dir, "01-new")))
	f = open(t, f.Dir)
	if b, err := os.ReadFile(filepath.Join(f.Dir, "01-old/a/main.go")); string(b) != "older" || f.Changed(first(f)) {
		t.Errorf("the copy contains %q, %v; the exercise contains %q", b, err, text(t, f, first(f)))
	}
}

func TestOtherCourseIsRefused(t *testing.T) {
	for name, c := range map[string]struct {
		paths               []string
		newStarts, samePath bool
		// ownStarts gives the exercises a custom start.go instead of the template's. Both courses get the same file.
		ownStarts bool
		match     workshop.Match
		refused   bool
	}{
		"one shared exercise":     {paths: []string{"01-x/01-a", "01-x/02-c"}, match: workshop.MatchOutline, refused: true},
		"downloaded over the old": {paths: []string{"01-y/01-a", "01-y/02-b"}, newStarts: true, samePath: true, refused: true},
		"only the same IDs":       {paths: []string{"01-x/01-a", "01-x/02-b"}, newStarts: true, refused: true},
		"new start files":         {paths: []string{"01-x/01-a", "01-x/02-b"}, newStarts: true, samePath: true},
		"folder named":            {paths: []string{"01-x/01-a", "01-x/02-b"}, newStarts: true, match: workshop.MatchOutline},
		"renamed and extended":    {paths: []string{"01-y/01-a", "01-y/02-b", "02-z/01-c"}, ownStarts: true},
		"only the template":       {paths: []string{"01-y/01-a", "01-y/02-b"}, refused: true},
		"template and chapter":    {paths: []string{"01-x/01-a", "01-x/02-b"}},
		"forced":                  {paths: []string{"01-y/01-a"}, newStarts: true, match: workshop.MatchAny},
	} {
		t.Run(name, func(t *testing.T) {
			archive := filepath.Join(t.TempDir(), "course.zip")
			create := func(paths ...string) string {
				dir := courseWith(t, paths...)
				for _, p := range paths {
					if c.ownStarts {
						putFile(t, dir, p+"/start.go", "package main // edited\n")
					}
				}
				return dir
			}
			zipCourse(t, archive, create("01-x/01-a", "01-x/02-b"), "", "/")
			f, err := workshop.Take(t.TempDir(), archive)
			succeeds(t, err)
			write(t, f, first(f), "mine")
			next := create(c.paths...)
			for _, p := range c.paths {
				if c.newStarts {
					putFile(t, next, p+"/start.go", "package main\n")
				}
			}
			if !c.samePath {
				archive = filepath.Join(t.TempDir(), "course.zip")
			}
			zipCourse(t, archive, next, "", "/")
			_, err = workshop.TakeMatching(f.Dir, archive, c.match)
			if errors.As(err, new(*workshop.OtherCourseError)) != c.refused || err != nil && !c.refused {
				t.Fatalf("the error is %v", err)
			}
			f = open(t, f.Dir)
			if text(t, f, first(f)) != "mine" || c.refused && fmt.Sprintf("%s %s", first(f).Chapter, f.Catalog.IDs()) != "x [a b]" {
				t.Errorf("the folder has %v, and the file contains %q", f.Catalog.IDs(), text(t, f, first(f)))
			}
		})
	}
}
