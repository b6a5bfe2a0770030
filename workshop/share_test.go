package workshop_test

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/workshop"
	"github.com/ramaworkshop/ramaworkshop/workshop/class"
)

// sharer is a learner who shares their progress in a directory.
type sharer struct {
	*workshop.Folder
	t      testing.TB
	shared string
}

// bareFolder returns a folder without exercise files, which is much faster to create.
func bareFolder(t testing.TB) *workshop.Folder {
	f := &workshop.Folder{Dir: t.TempDir(), Catalog: exercises.All(), Chapters: lessons.All()}
	must(t, os.Mkdir(filepath.Join(f.Dir, ".ramaworkshop"), 0o755))
	return f
}

func newSharer(t testing.TB) sharer {
	s := sharer{bareFolder(t), t, t.TempDir()}
	must(t, s.Share(s.shared))
	s.flush()
	t.Cleanup(s.flush)
	return s
}

func (s sharer) flush() { s.FlushSharing(suite.Patience) }

// fail records an attempt at the exercise "fib" that passes some checks and then fails one. The failed check has the
// given finding code, and uses source as its message.
func (s sharer) fail(source, code string, passed int) {
	r := grade.Result{Status: grade.NotYet}
	for i := range passed {
		r.Checks = append(r.Checks, grade.Check{Name: fmt.Sprint(i), Status: grade.Passed})
	}
	r.Checks = append(r.Checks, grade.Check{Name: "last", Status: grade.NotYet, Code: code, Finding: source})
	must(s.t, s.SaveResult(s.Catalog.Find("fib"), []byte(source), r))
}

// wantLearners returns the learners as the teacher sees them, and checks that there are n.
func (s sharer) wantLearners(n int) []*class.Learner {
	s.t.Helper()
	c := class.Read(s.Catalog, []string{s.shared}, 10*time.Minute)
	if len(c.Learners) != n || len(c.Skipped) > 0 {
		s.t.Fatalf("got %d learners and skipped %v, want %d learners", len(c.Learners), c.Skipped, n)
	}
	return c.Learners
}

// hang blocks writes to the shared directory until release is called. The returned channel is closed when the first
// write blocks.
func (s sharer) hang() (blocked chan struct{}, release func()) {
	blocked, released := make(chan struct{}), make(chan struct{})
	signal := sync.OnceFunc(func() { close(blocked) })
	s.SetShareWriter(func(name string, b []byte, perm fs.FileMode) error {
		signal()
		<-released
		return os.WriteFile(name, b, perm)
	})
	return blocked, func() { close(released) }
}

func TestShareOmitsSource(t *testing.T) {
	s := newSharer(t)
	s.fail("secret", "wrong", 0)
	s.flush()
	b, err := os.ReadFile(s.Sharing().File)
	must(t, err)
	if s.wantLearners(1)[0].Current.Finding.Label() != "wrong" || strings.Contains(string(b), "secret") {
		t.Errorf("shared %s", b)
	}
}

func TestShareGivesEachFolderOneFile(t *testing.T) {
	s := newSharer(t)
	must(t, s.SetName("../Your Name"))
	must(t, s.Share(s.shared))
	s.flush()
	s.wantLearners(1)
	copied, namesake := bareFolder(t), bareFolder(t)
	must(t, os.CopyFS(copied.Dir, os.DirFS(s.Dir)))
	copied.Publish()
	must(t, namesake.SetName("../Your Name"))
	must(t, namesake.Share(s.shared))
	copied.FlushSharing(suite.Patience)
	namesake.FlushSharing(suite.Patience)
	s.wantLearners(3)
}

func TestShareReportsEachOutageOnce(t *testing.T) {
	s := newSharer(t)
	for errno, want := range map[syscall.Errno]string{
		syscall.ENOENT: "does not exist", syscall.ENOSPC: "is full", syscall.EROFS: "not writable",
	} {
		s.SetShareWriter(func(name string, _ []byte, _ fs.FileMode) error { return &fs.PathError{Path: name, Err: errno} })
		warnings := ""
		for range 2 {
			s.fail("a", want, 0)
			s.flush()
			warnings += s.ShareWarning()
		}
		if strings.Count(warnings, want) != 1 {
			t.Errorf("%v: warned %q", errno, warnings)
		}
		s.SetShareWriter(nil)
		s.Publish()
		if s.flush(); s.wantLearners(1)[0].Current.Finding.Label() != want || s.Sharing().Problem != "" {
			t.Errorf("%v: sharing did not recover: %v", errno, s.Sharing())
		}
	}
}

func TestHangingDirectoryDelaysNoVerdict(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSharer(t)
		blocked, release := s.hang()
		start := time.Now()
		s.fail("a", "first", 0)
		<-blocked
		// Check that recording a verdict does not block on the hung directory. The fake clock advances only while
		// goroutines are blocked, so any elapsed time means that the call blocked.
		if s.fail("b", "second", 0); time.Since(start) > 0 {
			t.Error("a verdict waited for the directory")
		}
		if time.Sleep(time.Minute / 2); !strings.Contains(s.ShareWarning(), "not responding") {
			t.Error("the hang was not reported")
		}
		s.FlushSharing(time.Second)
		release()
		if s.flush(); s.wantLearners(1)[0].Current.Finding.Label() != "second" {
			t.Error("the latest verdict was not shared")
		}
	})
}

func TestSlowExportYieldsToAnotherProcess(t *testing.T) {
	s := newSharer(t)
	other := sharer{&workshop.Folder{Dir: s.Dir, Catalog: s.Catalog}, t, s.shared}
	duringExport := func(do func()) {
		blocked, release := s.hang()
		s.Publish()
		<-blocked
		do()
		other.flush()
		release()
		s.flush()
	}
	duringExport(func() { other.fail("a", "newer", 0) })
	if s.wantLearners(1)[0].Current.Finding.Label() != "newer" {
		t.Error("an older export replaced a newer one")
	}
	duringExport(func() {
		remove, err := other.StopSharing()
		must(t, err)
		must(t, remove())
	})
	s.wantLearners(0)
}

func TestStuckCountsTimeAndDifferentAttempts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSharer(t)
		s.SetShareWriter(os.WriteFile) // write without fsync
		after := func(minutes time.Duration, what string, stuck bool, different int) {
			// The learner is idle during this sleep, so only the periodic progress exports run.
			time.Sleep(minutes * time.Minute)
			synctest.Wait()
			if l := s.wantLearners(1)[0]; l.Stuck != stuck || l.Current.DifferentAttempts != different {
				t.Errorf("%s: stuck is %t at %+v", what, l.Stuck, l.Current)
			}
		}
		saves := func(format, code string) {
			for i := range workshop.StuckAttempts {
				s.fail(fmt.Sprintf(format, i), code, 0)
			}
		}
		saves("f(%d", "compile")
		after(9, "syntax errors", false, 0)
		saves("f(\n\t0,\n) // %d", "wrong")
		after(1, "edits to a comment", false, 1)
		saves("f(%d)", "wrong")
		after(3, "quick attempts", false, 6)
		after(1, "many attempts in half the time", true, 6)
		s.fail("g()", "wrong", 1)
		after(9, "one more check passes", false, 1)
		after(1, "the full time", true, 1)
	})
}

func TestClassReaderFollowsChanges(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		file, stamp := filepath.Join(t.TempDir(), "a.json"), time.Now()
		r := class.Reader{Catalog: exercises.All(), Paths: []string{filepath.Dir(file)}}
		read := func(text string, wait time.Duration) *class.Summary {
			must(t, os.WriteFile(file, []byte(text), 0o644))
			must(t, os.Chtimes(file, stamp, stamp))
			time.Sleep(wait)
			return r.Read()
		}
		read(exportOf("Al", "A", 0, ""), 0)
		if c := read(exportOf("Ada", "A", 0, ""), 0); c.Learners[0].Name != "Ada" {
			t.Error("missed a change")
		}
		if c := read(exportOf("Bob", "A", 0, ""), 2*time.Second); c.Learners[0].Name != "Bob" {
			t.Error("missed a change with the same size and time")
		}
		if c := read(`{"vers`, 0); len(c.Learners) != 0 || len(c.Skipped) != 1 {
			t.Errorf("a half-written file gives %+v", c)
		}
	})
}

func TestNextLessonFollowsTheRoute(t *testing.T) {
	f := bareFolder(t)
	next := func(want string) {
		t.Helper()
		p, err := f.Progress()
		if must(t, err); f.NextLesson(p, nil).ID != want {
			t.Errorf("the next lesson is %s, want %s", f.NextLesson(p, nil).ID, want)
		}
	}
	for _, r := range f.Routes() {
		must(t, f.SetRoute(r.ID))
		if r.ID == lessons.DesignRoute {
			next("range-queries")
		} else {
			next("first-module")
		}
	}
	must(t, f.SetRoute("half-day"))
	must(t, f.Skip(f.Catalog.Find("first-module")))
	next("one-platform")
	must(t, f.SetPlace("lesson:tasks"))
	next("tasks")
	_, err := f.SkipTo(f.Chapters[4])
	must(t, err)
	next("emitting")
	must(t, f.Skip(f.Catalog.Find("arithmetic")))
	next("taking-apart")
	must(t, f.SaveResult(f.Catalog.Find("create-user"), []byte("package main"), grade.Result{Status: grade.NotYet}))
	next("the-data")
}

// BenchmarkSaveResult measures SaveResult with and without progress sharing. No other step of grading is affected by
// sharing.
func BenchmarkSaveResult(b *testing.B) {
	for _, mode := range []string{"off", "on", "hanging"} {
		b.Run("sharing="+mode, func(b *testing.B) {
			s := sharer{Folder: bareFolder(b), t: b}
			if mode != "off" {
				s = newSharer(b)
			}
			if mode == "hanging" {
				_, release := s.hang()
				defer release()
			}
			for b.Loop() {
				s.fail("a", "wrong", 0)
				if b.StopTimer(); mode == "on" {
					s.flush() // let the export finish, as it would between a learner's saves
				}
				b.StartTimer()
			}
		})
	}
}

func TestClassTellsCopiesFromImports(t *testing.T) {
	s := newSharer(t)
	must(t, s.SetName("Alex"))
	must(t, s.Graded(s.Catalog.Find("arithmetic"), []byte("a"), grade.Passed))
	s.flush()
	exported, err := s.Export()
	must(t, err)
	copied, moved := sharer{bareFolder(t), t, s.shared}, sharer{bareFolder(t), t, s.shared}
	must(t, moved.Import(exported))
	must(t, moved.SetName("Alex"))
	must(t, moved.Share(s.shared))
	moved.flush()
	s.wantLearners(1)
	must(t, os.CopyFS(copied.Dir, os.DirFS(s.Dir)))
	must(t, copied.Share(s.shared))
	copied.flush()
	s.wantLearners(2)

	const pass = `"arithmetic": {"passed_at": "2026-01-05T09:00:00Z"}, `
	if c := readClass(t, map[string]string{
		"a": exportOf("Alex", "A", 1, pass+`"fib": {"hints": 1}`), "b": exportOf("Alex", "A", 2, pass+`"prices": {"hints": 1}`),
	}); len(c.Learners) != 2 {
		t.Error("manual exports with different work were merged")
	}
}

func TestStuckAfterTheClockWasAhead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSharer(t)
		must(t, s.Keep("progress.json", fmt.Appendf(nil, `{"version": 1, "exercises": {"arithmetic": {"passed_at": %q},
			"prices": {"active_at": %[1]q}, "fib": {"failing_since": %[1]q, "plateau": {"since": %[1]q}}}}`,
			time.Now().Add(2*time.Hour).Format(time.RFC3339))))
		s.fail("a", "wrong", 0)
		time.Sleep(10 * time.Minute)
		synctest.Wait()
		if l := s.wantLearners(1)[0]; !l.Stuck || l.Current.Exercise != "fib" || l.Passed != 1 {
			t.Errorf("got %+v at %+v", l, l.Current)
		}
	})
}

func TestCopiedFolderSaysWhoseNameItShares(t *testing.T) {
	workshop.SetMachine(t, "host", "first")
	s := newSharer(t)
	must(t, s.SetName("Ada"))
	s.flush()
	warns := func(dir string) bool {
		f, err := workshop.Open(dir)
		must(t, err)
		f.Publish()
		f.FlushSharing(suite.Patience)
		return strings.Contains(strings.Join(f.Notes, "\n"), "shares its progress as Ada at "+s.shared)
	}
	if warns(s.Dir) {
		t.Error("the original has the warning")
	}
	copied := t.TempDir()
	must(t, os.CopyFS(copied, os.DirFS(s.Dir)))
	if !warns(copied) || warns(copied) {
		t.Error("a copy must have the warning until its first export")
	}
	if workshop.SetMachine(t, "renamed", "first"); warns(s.Dir) {
		t.Error("a new host name causes the warning")
	}
	if workshop.SetMachine(t, "host", "second"); !warns(s.Dir) {
		t.Error("a copy on another machine lacks the warning")
	}
}
