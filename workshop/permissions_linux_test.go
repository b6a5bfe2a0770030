package workshop_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// asOrdinaryUser runs f without the privileges of root. It affects the whole process, so the test must not be parallel.
func asOrdinaryUser(t *testing.T, f func()) {
	const nobody = 65534
	if os.Getuid() == 0 {
		if err := setUser(nobody); err != nil {
			t.Skip("cannot drop the privileges of root: ", err)
		}
		defer setUser(0)
	}
	f()
}

// setUser keeps root as the saved user, so that the process can switch back.
func setUser(id int) error { return syscall.Setresuid(id, id, 0) }

func TestUnwritableHistory(t *testing.T) {
	advice := "chmod -R"
	if os.Getuid() == 0 { // the directory below will belong to root, as after a run with sudo
		advice = "sudo chown -R"
	}
	var f *workshop.Folder
	asOrdinaryUser(t, func() {
		dir, err := os.MkdirTemp("/tmp", "workshop") // TMPDIR may be private to root
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { os.RemoveAll(dir) })
		f = open(t, dir)
		if err := f.CheckWritable(); err != nil {
			t.Error(err)
		}
	})
	e := first(f)
	history := filepath.Join(f.Dir, ".ramaworkshop", "history", e.ID)
	if err := os.Mkdir(history, 0o555); err != nil {
		t.Fatal(err)
	}
	asOrdinaryUser(t, func() {
		write(t, f, e, string(e.Solution))
		if err := f.Graded(e, e.Solution, workshop.Passed); err != nil {
			t.Fatal(err)
		}
		if p, err := f.Progress(); err != nil || p.Record(e.ID).PassedAt == nil || p.Record(e.ID).Attempts != 1 {
			t.Errorf("the pass was not saved (%v)", err)
		}
		for _, report := range []any{f.Notes, f.CheckWritable(), f.Reset(e)} {
			if s := fmt.Sprint(report); !strings.Contains(s, history+" is not writable") || !strings.Contains(s, advice) {
				t.Errorf("got %s, want the directory and %q", s, advice)
			}
		}
		if text(t, f, e) != string(e.Solution) {
			t.Error("Reset replaced a file that it could not save")
		}
	})
}

func TestNewProjectInUnwritableDirectory(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "closed")
	if err := os.Mkdir(dir, 0o555); err != nil {
		t.Fatal(err)
	}
	asOrdinaryUser(t, func() {
		err := workshop.NewProject(filepath.Join(dir, "seats"), workshop.ProjectOptions{})
		if err == nil || !strings.Contains(err.Error(), "choose a directory that you can write to") {
			t.Errorf("got %v", err)
		}
	})
}
