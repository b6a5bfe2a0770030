package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/program"
)

// A writer is a program that opens a cluster during package initialization, and a directory then and in Main.
type writer struct {
	t           *testing.T
	data        string
	code        string // its declarations, which need the packages context and rama
	connections atomic.Int64
}

func newWriter(t *testing.T) *writer {
	listener := suite.Listen(t) // no client of another test dials a reserved port
	w := &writer{t: t, data: t.TempDir()}
	go func() {
		for c, err := listener.Accept(); err == nil; c, err = listener.Accept() {
			w.connections.Add(1)
			c.Close()
		}
	}()
	w.code = fmt.Sprintf(`
var loaded = Touch("init")
var Empty = Module("Empty", func(*Setup, *Topologies) {})
func Main(context.Context) error { Touch("main"); return nil }
func Touch(name string) bool {
	if name == "init" { OpenCluster(context.Background(), %q) }
	return NewCluster(OnDisk(%q + "/" + name)).Close() == nil
}`, listener.Addr(), w.data)
	return w
}

const writerHead = `package main
import ("context"; . "github.com/ramaworkshop/ramaworkshop/rama")`

// opened checks which directories have been opened since the previous call.
func (w *writer) opened(run string, err error, want ...string) {
	w.t.Helper()
	var got []string
	entries, _ := os.ReadDir(w.data)
	for _, e := range entries {
		got = append(got, e.Name())
		os.RemoveAll(filepath.Join(w.data, e.Name()))
	}
	if n := w.connections.Swap(0); err != nil || !slices.Equal(got, want) || (n > 0) != slices.Contains(want, "init") {
		w.t.Errorf("%s opened %q and %d connections, want %q; the error is %v", run, got, n, want, err)
	}
}

func TestPermissionForRealData(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	w, file := newWriter(t), filepath.Join(t.TempDir(), "main.go")
	source, data, opened := []byte(writerHead+w.code), w.data, w.opened
	err := os.WriteFile(file, source, 0o600)
	if err != nil {
		t.Fatal(err)
	}
	f, ctx := &flags{}, t.Context()
	_, err = f.stepMain(ctx, file)
	opened("a quiz", err)
	_, err = f.overviews(ctx, file)
	opened("an overview", err)
	_, err = program.Clojure(ctx, []exercises.File{{Name: "main.go", Text: source}})
	opened("a translation", err)

	grader := program.NewGrader()
	defer grader.Close()
	e := &exercises.Exercise{ThirdParty: exercises.All().Exercises[0].ThirdParty, Grader: fmt.Appendf(nil, `package main
import ("github.com/ramaworkshop/ramaworkshop/exercises/grade"; . "github.com/ramaworkshop/ramaworkshop/rama")
func Grade(t *grade.T) { Touch("called"); NewCluster(OnDisk(%q)).Close() }`, filepath.Join(data, "grader"))}
	_, err = grader.Grade(ctx, e, source, exercises.Options{Timeout: suite.Patience})
	opened("a grader", err, "grader")
	e.Commands = "ramaworkshop cluster up"
	_, err = grader.Grade(ctx, e, source, exercises.Options{Timeout: suite.Patience})
	opened("the grader of a cluster exercise", err, "called", "grader")
	course, err := exercises.Draft(os.DirFS("../../exercises/content"))
	if err != nil {
		t.Fatal(err)
	}
	e.Commands, e.ThirdParty = "", course.Exercises[0].ThirdParty
	_, err = grader.Grade(ctx, e, source, exercises.Options{Timeout: suite.Patience})
	opened("the grader of a third-party course", err, "called", "grader", "init")

	for _, form := range []string{"--overview", "--clojure"} {
		opened("explain "+form, exec.CommandContext(ctx, "ramaworkshop", "explain", form, file).Run(), "init")
	}

	ran, err := f.runMain(ctx, file)
	opened("the key x", err, "init", "main")
	_, err = ran.Repeat.Under(ctx, "delay")
	opened("a run with a fault", err)
	ran, err = ran.Again(ctx, []journal.Work{{}})
	opened("a run that skips a record", err)
	_, err = ran.Again(ctx, nil)
	opened("the key x after that", err, "init", "main")
}
