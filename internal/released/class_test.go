package released

import (
	"path/filepath"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// TestSharedProgress checks that a teacher can read the progress that v0.4.0 shared, and that the learner's folder
// keeps its settings for sharing.
func TestSharedProgress(t *testing.T) {
	dir := unpackArchive(t, "fourth/class")
	f, err := workshop.Open(filepath.Join(dir, "workshop"))
	if err != nil {
		t.Fatal(err)
	}
	if s := f.Sharing(); s.Name != "Learner" || filepath.Base(filepath.Dir(s.File)) != "class" {
		t.Errorf("the folder's sharing is %+v", s)
	}
	class := workshop.ReadClass(f.Catalog, []string{filepath.Join(dir, "class")}, time.Hour)
	if len(class.Learners) != 1 || len(class.Skipped) != 0 {
		t.Fatalf("the class is %+v", class)
	}
	if l := class.Learners[0]; l.Name != "Learner" || l.Skipped != 1 || l.Current == nil ||
		l.Current.Exercise != "first-module" {
		t.Errorf("the learner is %+v at %+v", l, l.Current)
	}
}
