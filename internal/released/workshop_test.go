package released

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/program"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

func grader(t *testing.T) *program.Grader {
	t.Helper()
	g := program.NewGrader()
	t.Cleanup(func() {
		if err := g.Close(); err != nil {
			t.Error(err)
		}
	})
	return g
}

func openWorkshop(t *testing.T, dir string) (*workshop.Folder, *workshop.Progress) {
	t.Helper()
	f, err := workshop.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	p, err := f.Progress()
	if err != nil {
		t.Fatal(err)
	}
	if f.Created || len(f.Notes) > 0 {
		t.Errorf("created: %v, notes: %q", f.Created, f.Notes)
	}
	return f, p
}

// TestWorkshop checks that a workshop folder from the first release keeps its progress, history and files, and that the
// learner can continue working in it.
func TestWorkshop(t *testing.T) {
	dir, original := unpackTemp(t, "workshop"), unpackTemp(t, "workshop")
	f, p := openWorkshop(t, dir)
	states := map[string]grade.Status{
		"predict-tasks": workshop.Passed, "first-module": workshop.Passed, "find-the-counts": workshop.Passed,
		"create-user": workshop.Passed, "find-the-partition": workshop.Skipped, "mend-the-counts": workshop.NotYet,
		"subindex": workshop.NotYet,
	}
	check := func(p *workshop.Progress) {
		t.Helper()
		for id, want := range states {
			if got := f.Status(p, f.Catalog.Find(id)); got != want {
				t.Errorf("%s is %s, want %s", id, got, want)
			}
		}
	}
	check(p)
	r := p.Record("predict-tasks")
	if r.PassedAt == nil || r.PassedAt.Year() != 2026 || r.Attempts != 2 || p.Record("mend-the-counts").Hints != 2 {
		t.Errorf("the progress is %+v, %+v", r, p.Record("mend-the-counts"))
	}
	checkUnchanged(t, dir, original, f)

	// Check that the learner can undo an edit of the unfinished exercise, and can then solve the exercise.
	e := f.Catalog.Find("route-selects")
	if err := f.Undo(e); err != nil {
		t.Fatal(err)
	}
	if b, err := f.Read(e); err != nil || !strings.HasSuffix(string(b), "\n// my own start\n") {
		t.Errorf("the undo brought back %q, %v", b, err)
	}
	e = f.Catalog.Find("mend-the-counts")
	if err := os.WriteFile(f.File(e), e.Solution, 0o644); err != nil {
		t.Fatal(err)
	}
	v, err := grader(t).Grade(t.Context(), e, e.Solution, exercises.Options{})
	if err != nil {
		t.Fatal(err)
	}
	if err := f.Graded(e, e.Solution, v.Status); err != nil {
		t.Fatal(err)
	}
	states[e.ID] = workshop.Passed
	f, p = openWorkshop(t, dir)
	check(p)
	if n := p.Record(e.ID).Attempts; n != 2 {
		t.Errorf("%s was tried %d times", e.ID, n)
	}
}

// checkUnchanged checks that the learner's files and saved versions in dir still match the originals. Unedited starter
// files are exempt, because the workshop updates them.
func checkUnchanged(t *testing.T, dir, original string, f *workshop.Folder) {
	t.Helper()
	released := firstCatalog(t)
	compared := 0
	for _, pattern := range []string{"*.txt", "*/*/main.go", ".ramaworkshop/history/*/*", ".ramaworkshop/starts/*"} {
		files, err := filepath.Glob(filepath.Join(original, filepath.FromSlash(pattern)))
		if err != nil {
			t.Fatal(err)
		}
		for _, file := range files {
			rel, err := filepath.Rel(original, file)
			if err != nil {
				t.Fatal(err)
			}
			want, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			got, err := os.ReadFile(filepath.Join(dir, rel))
			if err != nil {
				t.Error(err)
				continue
			}
			compared++
			untouched := slices.ContainsFunc(f.Catalog.Exercises, func(e *exercises.Exercise) bool {
				return f.File(e) == filepath.Join(dir, rel) && string(want) == string(released.Find(e.ID).Start)
			})
			if string(got) != string(want) && !untouched {
				t.Errorf("%s has changed", rel)
			}
		}
	}
	if compared < 40 {
		t.Errorf("only %d files were compared", compared)
	}
}

// firstCatalog loads the exercises of the first release.
func firstCatalog(t *testing.T) *exercises.Catalog {
	t.Helper()
	c, err := exercises.Load(os.DirFS(unpackTemp(t, "exercises")))
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// TestEditedSamples checks that a workshop folder of v0.7.0 keeps its progress, and that its edited samples still belong
// to samples of the course.
func TestEditedSamples(t *testing.T) {
	f, p := openWorkshop(t, unpackArchive(t, "seventh/workshop")+"/workshop")
	if r := p.Record("mend-the-counts"); r.Finding() == nil {
		t.Errorf("the progress is %+v, want a failed check", r)
	}
	var restored []bool
	for _, chapter := range f.Chapters {
		for _, l := range chapter.Lessons {
			edits, err := f.SampleEdits(l.ID)
			if err != nil {
				t.Fatal(err)
			}
			for _, s := range l.Page().Samples {
				if e := edits[s.Name]; e.Original != "" && e.Code == e.Original+"\n// edited" {
					restored = append(restored, e.Restored)
				}
			}
		}
	}
	if !slices.Equal(restored, []bool{false, true}) {
		t.Errorf("the edits are restored: %v, want one active and one restored edit", restored)
	}
}

// TestSampleNames checks that each released sample is still in a lesson that finds the learner's edit of it, whichever
// route is chosen. That lesson may be off the route. Each line of samples.txt has a released lesson, followed by its
// samples.
func TestSampleNames(t *testing.T) {
	text, err := os.ReadFile("testdata/samples.txt")
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(text)) {
		names := strings.Fields(line)
		if lessons.Find(lessons.All(), names[0]) == nil {
			t.Fatalf("the lesson %s is missing", names[0])
		}
		for _, r := range lessons.Routes() {
			shown := map[string]int{}
			for _, l := range r.Order(lessons.All()) {
				if l.EditsID() == names[0] {
					for _, s := range l.On(r).Page().Samples {
						shown[s.Name]++
					}
				}
			}
			for _, name := range names[1:] {
				if shown[name] != 1 {
					t.Errorf("the route %s has the sample %s/%s %d times", r.ID, names[0], name, shown[name])
				}
			}
		}
	}
}
