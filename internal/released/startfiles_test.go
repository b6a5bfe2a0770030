package released

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// TestStartFilesAreRefreshed checks that unedited exercise files from the first two releases are replaced with the
// current start files. The test uses its own course, in which every start file has changed.
func TestStartFilesAreRefreshed(t *testing.T) {
	first, second := map[string][]byte{}, map[string][]byte{}
	for _, e := range firstCatalog(t).Exercises {
		first[e.ID] = e.Start
	}
	dir := t.TempDir()
	if err := Unpack("testdata/second/starts.tar.gz", dir); err != nil {
		t.Fatal(err)
	}
	files, _ := filepath.Glob(filepath.Join(dir, "*", "*", "main.go"))
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		second[filepath.Base(filepath.Dir(file))] = text
	}
	if len(first) < 30 || len(second) != 67 {
		t.Fatalf("the releases have %d and %d exercises", len(first), len(second))
	}
	for _, starts := range []map[string][]byte{first, second} {
		course, work := t.TempDir(), t.TempDir()
		write := func(text string, path ...string) {
			t.Helper()
			file := filepath.Join(path...)
			if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
				t.Fatal(err)
			}
			if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		write("# Basics\n", course, "01-basics", "chapter.md")
		write(course, work, ".ramaworkshop", "course")
		for id, text := range starts {
			write("# Title\n\nThe task.\n", course, "01-basics", "01-"+id, "exercise.md")
			for _, name := range []string{"start.go", "solution.go", "grader.go"} {
				write("package main\n", course, "01-basics", "01-"+id, name)
			}
			write(string(text), work, "01-basics", id, "main.go")
		}
		f, p := openWorkshop(t, work)
		for id := range starts {
			if got := f.Status(p, f.Catalog.Find(id)); got != workshop.NotStarted {
				t.Errorf("the untouched exercise %s is %s", id, got)
			}
		}
	}
}
