package released

import (
	"io/fs"
	"os"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// TestAssembledApps checks that a workshop folder of v0.9.0 keeps the learner's to-do app in all later exercises.
// testdata/ninth/write/write.sh describes the folder.
func TestAssembledApps(t *testing.T) {
	const (
		createUser = `Call(isFree, "*since")`
		secondFile = "func isFree("
		createList = `HashPartition("*founder")`
		draft      = "// my draft"
	)
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	dir := unpackArchive(t, "ninth/workshop") + "/workshop"
	f, p := openWorkshop(t, dir)
	check(f.CarryApp(t.Context(), grader(t)))
	for id, want := range map[string]grade.Status{
		"create-user": workshop.Passed, "edit-profile-field": workshop.Skipped, "create-list": workshop.Passed,
		"share-list": workshop.NotStarted, "remove-list": workshop.NotStarted, "analytics": workshop.NotStarted,
	} {
		if got := f.Status(p, f.Catalog.Find(id)); got != want {
			t.Errorf("%s is %s, want %s", id, got, want)
		}
	}

	// A release can assemble unedited files again, but must not touch the learner's own or their saved versions.
	original := os.DirFS(unpackArchive(t, "ninth/workshop") + "/workshop")
	for _, own := range []string{
		"06-todo-app/create-user", "06-todo-app/create-list", "06-todo-app/edit-todo", ".ramaworkshop/history",
	} {
		check(fs.WalkDir(original, own, func(name string, entry fs.DirEntry, err error) error {
			if err != nil || entry.IsDir() || !strings.HasSuffix(name, ".go") {
				return err
			}
			want, err := fs.ReadFile(original, name)
			check(err)
			got, err := fs.ReadFile(os.DirFS(dir), name)
			if string(got) != string(want) {
				t.Errorf("%s has changed", name)
			}
			return err
		}))
	}

	files := func(id string) ([]byte, []exercises.File) {
		main, err := f.Read(f.Catalog.Find(id))
		check(err)
		beside, err := f.Beside(f.Catalog.Find(id))
		check(err)
		return main, beside
	}
	has := func(id string, parts ...string) {
		t.Helper()
		text, beside := files(id)
		for _, file := range beside {
			text = append(text, file.Text...)
		}
		for _, part := range parts {
			if !strings.Contains(string(text), part) {
				t.Errorf("the files of %s lack %s", id, part)
			}
		}
	}
	for _, id := range []string{"share-list", "add-todo", "remove-list", "first-update", "places", "analytics"} {
		has(id, createUser, secondFile, createList)
	}
	check(f.Reset(f.Catalog.Find("edit-todo")))
	has("edit-todo", createUser, secondFile, createList)
	check(f.Undo(f.Catalog.Find("edit-todo")))
	has("edit-todo", createUser, secondFile, draft)

	// The assembled app passes the skipped exercise.
	main, beside := files("remove-list")
	v, err := grader(t).Grade(t.Context(), f.Catalog.Find("edit-profile-field"), main, exercises.Options{Beside: beside})
	check(err)
	if v.Status != workshop.Passed {
		t.Errorf("the assembled app is graded %s, want a pass", v.Status)
	}

	// The next pass reaches the assembled files, but not the edited one.
	next := f.Catalog.Find("share-list")
	main, beside = files("add-todo")
	main = []byte(strings.ReplaceAll(string(main), `HashPartition("*toUsername")`, `HashPartition("*to" + "Username")`))
	check(os.WriteFile(f.File(next), main, 0o644))
	check(f.Graded(next, main, workshop.Passed, beside...))
	check(f.CarryApp(t.Context(), grader(t)))
	has("remove-list", createUser, secondFile, createList, `"*to" + "Username"`)
	has("edit-todo", draft)
}
