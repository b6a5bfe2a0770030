package workshop_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// TestNewStartFile checks that a new version of a start file replaces the learner's copy only if that copy is unedited.
func TestNewStartFile(t *testing.T) {
	for name, c := range map[string]struct {
		change func(dir string, start []byte) error
		edited bool
	}{
		"untouched": {change: func(string, []byte) error { return nil }},
		"saved with CRLF": {change: func(dir string, start []byte) error {
			return os.WriteFile(filepath.Join(dir, "main.go"), []byte(strings.ReplaceAll(string(start), "\n", "\r\n")), 0o644)
		}},
		"edited": {edited: true, change: func(dir string, start []byte) error {
			return os.WriteFile(filepath.Join(dir, "main.go"), append(start, "// mine\n"...), 0o644)
		}},
		"with a second file": {edited: true, change: func(dir string, _ []byte) error {
			return os.WriteFile(filepath.Join(dir, "more.go"), []byte("package main\n"), 0o644)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			check := func(err error) {
				t.Helper()
				if err != nil {
					t.Fatal(err)
				}
			}
			course := filepath.Join(t.TempDir(), "course")
			exercise := filepath.Join(course, "01-basics", "01-count-words")
			_, err := exercises.New(exercise)
			check(err)
			f, err := workshop.Take(filepath.Join(t.TempDir(), "work"), course)
			check(err)
			e := f.Catalog.Exercises[0]
			check(c.change(filepath.Dir(f.File(e)), []byte(string(e.Start))))
			mine, err := f.Read(e)
			check(err)
			for _, line := range []string{"// second version\n", "// third version\n"} {
				check(os.WriteFile(filepath.Join(exercise, "start.go"), []byte(string(e.Start)+line), 0o644))
				f, err = workshop.Open(f.Dir)
				check(err)
				e = f.Catalog.Exercises[0]
				want := e.Start
				if c.edited {
					want = mine
				}
				if got, _ := f.Read(e); string(got) != string(want) || f.Changed(e) != c.edited {
					t.Errorf("the file is %q, and counts as changed: %v", got, f.Changed(e))
				}
				if notified := strings.Contains(strings.Join(f.Notes, ""), "reset count-words"); notified != c.edited {
					t.Errorf("the notes are %q", f.Notes)
				}
				f, err = workshop.Open(f.Dir)
				if check(err); len(f.Notes) > 0 {
					t.Errorf("the next start repeats %q", f.Notes)
				}
			}
		})
	}
}
