//go:build medium

package subject

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/pane"
	"github.com/ramaworkshop/ramaworkshop/workshop"
	"github.com/ramaworkshop/ramaworkshop/workshop/grading"
)

func TestWorkLine(t *testing.T) {
	handlers := map[string]string{
		"create-user": "On(CreateUser{}", "share-list": "On(ShareList{}", "remove-list": "On(RemoveList{}",
		"mend-the-counts": "LocalTransform(",
	}
	for _, e := range exercises.All().Exercises {
		n := workLine(e, nil)
		line := trimmedLines(e.Start)[n-1]
		if n == 1 && len(trimmedLines(e.Start)) > 1 || !strings.HasPrefix(line, handlers[e.ID]) {
			t.Errorf("%s opens at line %d: %s", e.ID, n, line)
		}
		edited := "// one\r\n// two\r\n" + strings.ReplaceAll(string(e.Start), "\n", "\r\n")
		if got := workLine(e, []byte(edited)); got != n+2 {
			t.Errorf("%s: line %d became %d after two lines were inserted", e.ID, n, got)
		}
	}
}

func TestEditOpensAtTheWork(t *testing.T) {
	f, err := workshop.Open(filepath.Join(t.TempDir(), "workshop"))
	if err != nil {
		t.Fatal(err)
	}
	session := grading.NewSession(t.Context(), grading.Config{Folder: f})
	defer session.Close()
	w, err := NewWorkshop(session, nil)
	if err != nil {
		t.Fatal(err)
	}
	x := NewExercise(w, w.Course.Find("exercise:share-list"), &Display{})
	if file, line := x.EditTarget(x.Recorded(), pane.Task); file != f.File(x.Exercise) || line != workLine(x.Exercise, nil) {
		t.Errorf("the editor opens %s:%d", file, line)
	}
}
