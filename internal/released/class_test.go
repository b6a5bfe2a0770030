package released

import (
	"encoding/json"
	"errors"
	"net/http/httptest"
	"os"
	"path"
	"path/filepath"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/workshop"
	"github.com/ramaworkshop/ramaworkshop/workshop/class"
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
	checkClass(t, f.Catalog, dir, "Learner")
}

// TestUploadedProgress checks that a class server of v0.5.0 keeps its join code and uploads, and that the learner's
// folder still owns its upload.
func TestUploadedProgress(t *testing.T) {
	dir := unpackArchive(t, "fifth/class")
	teacher, err := workshop.Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	checkClass(t, teacher.Catalog, dir, "Learner")
	handler, err := class.NewServer(teacher.Catalog, filepath.Join(dir, "class"))
	if err != nil {
		t.Fatal(err)
	}
	server := httptest.NewServer(handler)
	defer server.Close()

	// Point the folder at this server. Without a machine ID, the folder counts as being on the machine that joined.
	file := filepath.Join(dir, "workshop/.ramaworkshop/settings.json")
	var settings map[string]any
	b, err := os.ReadFile(file)
	if err := errors.Join(err, json.Unmarshal(b, &settings)); err != nil {
		t.Fatal(err)
	}
	share := settings["share"].(map[string]any)
	share["url"], share["machine"] = server.URL+"/"+path.Base(share["url"].(string)), ""
	b, err = json.Marshal(settings)
	if err := errors.Join(err, os.WriteFile(file, b, 0o600)); err != nil {
		t.Fatal(err)
	}

	f, err := workshop.Open(filepath.Join(dir, "workshop"))
	if err == nil {
		err = f.SetName("Renamed")
	}
	if err != nil || !f.FlushSharing(suite.Patience) {
		t.Fatalf("the upload failed: %v", err)
	}
	checkClass(t, f.Catalog, dir, "Renamed")
}

// checkClass checks that the class in dir has one learner, with the archived progress.
func checkClass(t *testing.T, catalog *exercises.Catalog, dir, name string) {
	t.Helper()
	summary := class.Read(catalog, []string{filepath.Join(dir, "class")}, time.Hour)
	if len(summary.Learners) != 1 || len(summary.Skipped) != 0 {
		t.Fatalf("the class is %+v", summary)
	}
	if l := summary.Learners[0]; l.Name != name || l.Skipped != 1 || l.Current == nil ||
		l.Current.Exercise != "first-module" {
		t.Errorf("the learner is %+v at %+v", l, l.Current)
	}
}
