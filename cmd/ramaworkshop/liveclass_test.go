//go:build unix

package main

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/hinshun/vt10x"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/tui"
	"github.com/ramaworkshop/ramaworkshop/workshop"
	"github.com/ramaworkshop/ramaworkshop/workshop/class"
	"github.com/ramaworkshop/ramaworkshop/workshop/grading"
)

// projector is an emulated terminal that shows the class view, which displays the learners' progress.
type projector struct {
	*testing.T
	term vt10x.Terminal
}

func (p projector) Write(b []byte) (int, error) {
	_, err := p.term.Write(bytes.ReplaceAll(b, []byte("\n"), []byte("\r\n")))
	return len(b), err
}

// newProjector opens the class view on a directory. The view counts a learner as stuck as soon as an exercise fails.
func newProjector(t *testing.T, dir string) projector {
	p := projector{t, vt10x.New(vt10x.WithSize(120, 36))}
	r := &class.Reader{Catalog: exercises.All(), Paths: []string{dir}}
	in, keys := io.Pipe()
	done := make(chan error)
	go func() {
		done <- tui.WatchClass(t.Context(), tui.ClassOptions{
			Catalog: r.Catalog, Read: r.Read, In: in, Out: p, Env: []string{"TERM=xterm"}, Width: 120, Height: 36,
		})
	}()
	t.Cleanup(func() { keys.Close(); <-done })
	return p
}

func (p projector) awaitScreen(format string, args ...any) {
	p.Helper()
	want := regexp.MustCompile(fmt.Sprintf(format, args...))
	if !eventually(func() bool { return want.MatchString(p.term.String()) }) {
		p.Fatalf("the screen does not match %s:\n%s", want, p.term.String())
	}
}

// TestHalfDayClass simulates thirty learners who take the half-day route, starting from empty folders. The first
// learner finishes the route on a real cluster. The others stop at different exercises, some with a wrong answer.
// Identical files are graded only once.
func TestHalfDayClass(t *testing.T) {
	suite.OnlyLong(t)
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	shared := t.TempDir()
	screen := newProjector(t, shared)
	d, _ := newDeployer(t, "deploy")
	var folders []*workshop.Folder
	for n := range 30 {
		dir := d.dir
		if n > 0 {
			dir = t.TempDir()
		}
		for _, command := range [][]string{
			{"route", "half-day"}, {"progress", "share", shared, "--name", fmt.Sprintf("L%02d", n)},
		} {
			root := newRoot()
			root.SetOut(io.Discard)
			root.SetErr(io.Discard)
			root.SetArgs(append(command, "--dir", dir))
			must(root.ExecuteContext(t.Context()))
		}
		f, err := workshop.Open(dir)
		must(err)
		t.Cleanup(func() { f.FlushSharing(waitLimit) })
		folders = append(folders, f)
	}
	screen.awaitScreen(`first-module +30 `)

	verdicts := map[string]*exercises.Verdict{}
	submit := func(f *workshop.Folder, e *exercises.Exercise, text []byte, want grade.Status) {
		t.Helper()
		must(os.WriteFile(f.File(e), text, 0o644))
		if v := verdicts[e.ID+string(text)]; v != nil {
			must(f.SaveResult(e, text, v.Result))
			return
		}
		r := grading.Grade(t.Context(), f, d.grader, e, exercises.Options{Timeout: waitLimit})
		must(errors.Join(r.Unread, r.Err, r.Unsaved))
		v := r.Verdict
		if v.Status != want {
			t.Fatalf("%s: got %+v, want %s", e.ID, v.Result, want)
		}
		verdicts[e.ID+string(text)] = v
	}
	next := func(f *workshop.Folder) *exercises.Exercise {
		p, err := f.Progress()
		must(err)
		return f.Next(p)
	}
	var rows []string
	for n, f := range folders[1:] {
		for range []int{0, 1, 3, 3, 4, 5, 7, 9, 10}[n%9] {
			submit(f, next(f), next(f).Solution, grade.Passed)
		}
		e := next(f)
		rows = append(rows, fmt.Sprintf(` %s +\d+ .*L%02d`, e.ID, n+1))
		if n%9 == 2 {
			wrong := e.Wrong()[0]
			submit(f, e, wrong.Text, grade.NotYet)
			text := regexp.QuoteMeta(fmt.Sprintf("%.30s", cmp.Or(e.DescribeFinding(wrong.Finding), "The check")))
			rows = append(rows, fmt.Sprintf(`L%02d +%s +\d+ min .* %s`, n+1, e.ID, text),
				fmt.Sprintf(` 3 +%s +%s`, e.ID, text))
		}
	}
	for e := next(folders[0]); e != nil; e = next(folders[0]) {
		if strings.Contains(e.Commands, "cluster up") {
			d.startCluster(3)
		} else if e.Commands != "" {
			d.runCommands(e, e.Solution, e.Commands)
		}
		submit(folders[0], e, e.Solution, grade.Passed)
	}
	d.expect("14 of 14 exercises passed", "progress")
	for _, row := range slices.Concat(rows, []string{`\(finished\) +1 .*L00`, `30 learners · 3 stuck · 1 finished`}) {
		screen.awaitScreen("%s", row)
	}
	t.Log("\n" + screen.term.String())
}
