package workshop

import (
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/fsnotify/fsnotify"

	"github.com/ramaworkshop/ramaworkshop/exercises"
)

// TestLookDuringSave stops a save between the truncation of a file and the write.
func TestLookDuringSave(t *testing.T) {
	f, err := Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	synctest.Test(t, func(t *testing.T) {
		w := f.newWatcher(nil)
		w.out = make(chan Saved, 1)
		for _, step := range []struct {
			about, file, text string
			after             time.Duration
			reported          bool
		}{
			{"truncated", "main.go", "", 0, false},
			{"still truncated", "main.go", "", maxSaveTime / 2, false},
			{"written", "main.go", "a", 0, true},
			{"truncated much later", "main.go", "", time.Hour, false},
			{"written unchanged", "main.go", "a", 0, false},
			{"created", "helper.go", "", time.Hour, false},
			{"written", "helper.go", "b", 0, true},
			{"truncated", "helper.go", "", 0, false},
			{"left empty", "helper.go", "", maxSaveTime, true},
			{"written beside an empty file", "main.go", "c", 0, true},
			{"truncated beside an empty file", "main.go", "", 0, false},
			{"left empty", "main.go", "", maxSaveTime, true},
		} {
			time.Sleep(step.after)
			path := filepath.Join(filepath.Dir(f.File(f.Catalog.Exercises[0])), step.file)
			if err := os.WriteFile(path, []byte(step.text), 0o644); err != nil {
				t.Fatal(err)
			}
			w.look(t.Context())
			if reported := len(w.out) == 1; reported != step.reported {
				t.Fatalf("%s %s: reported is %v", step.file, step.about, reported)
			}
			if step.reported {
				<-w.out
			}
		}
	})
}

// On Windows, unread events and errors would block the next look, so they are received even while the loop is busy.
func TestEventsAreAlwaysReceived(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fs := &fsnotify.Watcher{Events: make(chan fsnotify.Event), Errors: make(chan error)}
		defer close(fs.Events)
		(&Folder{Catalog: &exercises.Catalog{}}).newWatcher(fs)
		for range 100 {
			fs.Events <- fsnotify.Event{} // synctest fails if this blocks
			fs.Errors <- fsnotify.ErrEventOverflow
		}
	})
}
