package workshop_test

import (
	"archive/zip"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// TestCourseOfAnySystem checks that a course can be read regardless of the author's operating system and editor. For
// example, a file may start with a byte order mark or be in UTF-16.
func TestCourseOfAnySystem(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "course")
	if _, err := exercises.New(filepath.Join(dir, "01-basics", "01-count-words")); err != nil {
		t.Fatal(err)
	}
	chapter := filepath.Join(dir, "01-basics", "chapter.md")
	for name, text := range map[string]string{
		"a mark": "\ufeff# Basics\n", "UTF-16": "\xff\xfe#\x00 \x00B\x00a\x00s\x00i\x00c\x00s\x00\n\x00",
	} {
		if err := os.WriteFile(chapter, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		c, err := workshop.ReadCourse(dir)
		if err != nil || c.Chapters[0].Title != "Basics" {
			t.Errorf("with %s: %v", name, err)
		}
	}
	packed := filepath.Join(t.TempDir(), "course.zip")
	f, err := os.Create(packed)
	if err != nil {
		t.Fatal(err)
	}
	z := zip.NewWriter(f)
	err = filepath.WalkDir(dir, func(file string, d os.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		text, err := os.ReadFile(file)
		if err != nil {
			return err
		}
		rel, err := filepath.Rel(filepath.Dir(dir), file)
		if err != nil {
			return err
		}
		name := filepath.ToSlash(rel)
		at := strings.LastIndex(name, "/") + 1
		for name, text := range map[string]string{name: string(text), "__MACOSX/" + name[:at] + "._" + name[at:]: "\x00\x05"} {
			w, err := z.Create(name)
			if err != nil {
				return err
			}
			if _, err := w.Write([]byte(text)); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	if err := f.Close(); err != nil {
		t.Fatal(err)
	}
	if c, err := workshop.ReadCourse(packed); err != nil || len(c.Catalog.Exercises) != 1 {
		t.Errorf("packed by the Finder: %v", err)
	}
	if err := os.Remove(chapter); err != nil {
		t.Fatal(err)
	}
	if _, err := workshop.ReadCourse(dir); err == nil || !strings.Contains(err.Error(), "01-basics has no chapter.md") {
		t.Errorf("without chapter.md: %v", err)
	}
}
