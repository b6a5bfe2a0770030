package released

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// TestChoices checks that a workshop folder of v0.12.0 keeps its route, its progress and its answers to questions.
// testdata/twelfth/write/workshop.sh describes the folder. TestReleasedFinale in cmd/ramaworkshop starts its cluster.
func TestChoices(t *testing.T) {
	f, p := openWorkshop(t, unpackArchive(t, "twelfth/workshop")+"/workshop")
	if r := f.Route(); r == nil || r.ID != "core" {
		t.Errorf("the route is %v, want core", r)
	}
	for id, want := range map[string]grade.Status{
		"first-module": workshop.Skipped, "launch-the-app": workshop.Passed, "sign-up": workshop.Passed,
		"first-update": workshop.Passed,
	} {
		if got := f.Status(p, f.Catalog.Find(id)); got != want {
			t.Errorf("%s is %s, want %s", id, got, want)
		}
	}

	// The finale stays done without the cluster that has recorded it.
	if err := os.RemoveAll(filepath.Join(f.Dir, ".cluster")); err != nil {
		t.Fatal(err)
	}
	// A change to another lesson rewrites the file.
	if err := f.UpdateLessonRecord("depots-review", func(r *workshop.LessonRecord) { r.Read = true }); err != nil {
		t.Fatal(err)
	}
	records, err := f.LessonRecords()
	if err != nil {
		t.Fatal(err)
	}
	choices := records["streams-review"].Choices
	if len(choices) != 2 {
		t.Errorf("the choices are %+v, want two", choices)
	}
	if right := choices["same-id"]; right.Index != 1 {
		t.Errorf("the right choice is %+v, want b", right)
	}
	if wrong := choices["gift"]; wrong.Index != 0 {
		t.Errorf("the wrong choice is %+v, want a", wrong)
	}
	review := lessons.Find(f.Chapters, "streams-review")
	if r := records.Review(review, f.Route()); r.Answered != 2 || r.Right != 1 || r.Missed != 1 {
		t.Errorf("the result is %+v, want one right and one missed question", *r)
	}
	if got := records.Finale(); got != workshop.Done {
		t.Errorf("the finale is %s, want done", got)
	}

	// An edited question is asked again, but another way of computing digests would discard every choice.
	recognized := 0
	for _, q := range lessons.Find(f.Chapters, "streams-review").On(f.Route()).Page().Questions {
		if choices[q.ID].Digest == q.Digest {
			recognized++
		}
	}
	if recognized == 0 {
		t.Errorf("no question of the lesson has the digest of a choice: %+v", choices)
	}
}
