package tui

import (
	"context"
	"fmt"
	"io"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/tuitest/fakeclass"
	"github.com/ramaworkshop/ramaworkshop/workshop"
	"github.com/ramaworkshop/ramaworkshop/workshop/class"
)

func classOptions(dir string) ClassOptions {
	r := &class.Reader{Catalog: exercises.All(), Paths: []string{dir}, StuckAfter: 10 * time.Minute}
	return ClassOptions{Catalog: r.Catalog, Read: r.Read, Env: []string{"TERM=xterm"}, Width: 80, Height: 24}
}

func watchClass(t testing.TB, dir string) *driver {
	o := classOptions(dir)
	d := newDriver(t, o.Width, o.Height)
	d.run(func(ctx context.Context, in io.Reader, out io.Writer) error {
		o.In, o.Out = in, out
		return WatchClass(ctx, o)
	})
	return d
}

func TestClassViewFollowsTheDirectory(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	fakeclass.WriteLearner(t, dir, 1, 0)
	d := watchClass(t, dir).sees("Pupil 1", "Nobody is stuck")
	fakeclass.WriteLearner(t, dir, 11, 0)
	d.sees("2 learners · 1 stuck", "Pupil 11  first-module  11 min  3 attempts  The check",
		`2  first-module  The check "the counts" fails: wrong task.`)
	if err := d.press("n").sees("show names").misses("Pupil").press("q").wait(); err != nil {
		t.Error(err)
	}
}

// A learner who only reads lessons must learn that the periodic export fails.
func TestBackgroundExportFailureIsShown(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	d, dir := start(t, 120, 36, nil).sees("Overview"), t.TempDir()
	if err := d.folder.Share(dir); err != nil {
		t.Fatal(err)
	}
	d.folder.FlushSharing(suite.Patience)
	d.sees("sharing (X stops)")
	if err := os.RemoveAll(dir); err != nil {
		t.Fatal(err)
	}
	d.folder.Publish()
	d.folder.FlushSharing(suite.Patience)
	d.sees("sharing failed", "Cannot share")
}

func TestSharingIsShownAndCanBeStopped(t *testing.T) {
	h, dir := newHarness(t, 80, 24), t.TempDir()
	f := h.workshop.Folder
	settle := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		f.Publish()
		f.FlushSharing(suite.Patience)
	}
	settle(f.Share(dir))
	h.press("r").has("ramaworkshop · half-day ", "sharing · ").open(countsID).has("sharing · ")
	settle(os.Rename(dir, dir+"-unmounted"))
	if h.save(countsID, "package main").has("sharing failed", "Cannot share"); h.over != nil {
		t.Error("the warning took the focus")
	}
	h.notice = ""
	if h.save(countsID, "package other").has("sharing failed"); strings.Contains(h.text(), "Cannot share") {
		t.Error("the warning was repeated")
	}
	settle(os.Rename(dir+"-unmounted", dir))
	h.press("esc", "X").has("Your progress is not shared")
	f.FlushSharing(suite.Patience) // an export that was in progress removes its own file
	if left, _ := os.ReadDir(dir); len(left) > 0 || strings.Contains(h.text(), "sharing") {
		t.Errorf("after stopping, the directory has %v, and the screen is\n%s", left, h.text())
	}
}

func TestLessonFollowsTheRoute(t *testing.T) {
	h := newHarness(t, 100, 200)
	for _, want := range []bool{true, false, true} { // for the full, half-day and two-day routes, in that order
		h.run(h.workshop.openItem(h.workshop.Course.Find("lesson:tasks")))
		if h.continueToEnd(); strings.Contains(h.text(), "From tasks to machines") != want {
			t.Errorf("on the route %v:\n%s", h.workshop.Course.Route, h.text())
		}
		h.press("esc", "r")
	}
}

// BenchmarkClass200 measures the class view with 200 learners who are in the second half of the course.
func BenchmarkClass200(b *testing.B) {
	dir, all := b.TempDir(), len(exercises.All().Exercises)
	for n := range 200 {
		fakeclass.WriteLearner(b, dir, n, all-1-n%(all/2))
	}
	// Measure the worst-case delay: a learner's progress file is written just after the directory was polled.
	b.Run("write-to-screen", func(b *testing.B) {
		fakeclass.WriteLearner(b, dir, 0, 0)
		d := watchClass(b, dir).sees("200 learners")
		for finished := 1; b.Loop(); finished = 1 - finished {
			fakeclass.WriteLearner(b, dir, 0, all-1+finished)
			d.sees(fmt.Sprintf("%d finished", finished))
		}
	})
}

// BenchmarkClassOf200 measures the time from a change of one learner, or of all at once, until the screen shows it.
func BenchmarkClassOf200(b *testing.B) {
	must := func(err error) {
		if err != nil {
			b.Error(err)
		}
	}
	for _, c := range []struct {
		transport string
		changed   int
	}{{"directory", 1}, {"http", 1}, {"directory", 200}, {"http", 200}} {
		b.Run(fmt.Sprintf("%s/changed=%d", c.transport, c.changed), func(b *testing.B) {
			dir, catalog := b.TempDir(), exercises.All()
			target := dir
			if c.transport == "http" {
				handler, err := class.NewServer(catalog, dir)
				must(err)
				server := httptest.NewServer(handler)
				defer server.Close()
				target = server.URL + "/" + handler.Code
			}
			folders := make([]*workshop.Folder, 200)
			for n := range folders {
				folders[n] = &workshop.Folder{Dir: b.TempDir(), Catalog: catalog}
				must(folders[n].Keep("progress.json", []byte(`{"version": 1}`)))
				must(folders[n].Share(target))
				defer folders[n].FlushSharing(suite.Patience)
			}
			d, slowest := watchClass(b, dir).sees("200 learners"), time.Duration(0)
			for finished := 1; b.Loop(); finished = 1 - finished {
				b.StopTimer()
				for _, f := range folders[:c.changed] {
					fakeclass.WriteLearner(b, f.Dir, 0, len(catalog.Exercises)-1+finished)
					must(os.Rename(filepath.Join(f.Dir, "0"), filepath.Join(f.Dir, ".ramaworkshop", "progress.json")))
				}
				b.StartTimer()
				start := time.Now()
				for _, f := range folders[:c.changed] {
					f.Publish()
				}
				d.sees(fmt.Sprintf(" %d finished", c.changed*finished))
				slowest = max(slowest, time.Since(start))
			}
			b.ReportMetric(slowest.Seconds(), "max-s")
		})
	}
}
