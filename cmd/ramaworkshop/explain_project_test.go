package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/program"
)

const exportSample = "testdata/clojure/check/export.go"

func exportProject(t *testing.T, source, dir string) (string, error) {
	out, err := exec.CommandContext(t.Context(), "ramaworkshop", "explain", source, "--clojure-project", dir).CombinedOutput()
	return string(out), err
}

// TestClojureExport checks the "// want" comments of a sample against its project, ignoring line breaks.
func TestClojureExport(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	out, err := exportProject(t, exportSample, dir)
	if err != nil || !regexp.MustCompile(`Left to write:\n  src/workshop.clj:\d+: the Go function shout.*\n.*upTo.*\n\n`).MatchString(out) {
		t.Fatalf("%v\n%s", err, out)
	}
	source, _ := os.ReadFile(exportSample)
	module, _ := os.ReadFile(filepath.Join(dir, "src/workshop.clj"))
	test, _ := os.ReadFile(filepath.Join(dir, "test/workshop_test.clj"))
	got := strings.Join(strings.Fields(string(module)+string(test)), " ")
	for _, want := range regexp.MustCompile(`// want (.*\S)`).FindAllSubmatch(source, -1) {
		if !strings.Contains(got, string(want[1])) {
			t.Errorf("missing: %s", want[1])
		}
	}
	if exists("never-written") {
		t.Error("the export opened the program's data directory")
	}
}

// Closures of one function literal become one stub, although they can capture different values.
func TestClojureExportOfClosures(t *testing.T) {
	t.Parallel()
	const source = `package main

import (
	"context"

	. "github.com/ramaworkshop/ramaworkshop/rama"
)

var R = Module("R", func(setup *Setup, t *Topologies) {
	setup.DeclareDepot("*d", Random)
	s := t.Stream("core")
	s.DeclarePState("$$n", Long, Global)
	s.Source("*d", "*v", GlobalPartition(), LocalTransform("$$n", TermVal("*v")))
})

func plus(step int) Nav { return View(func(n int) int { return n + step }) }

func Main(ctx context.Context) error {
	c := NewCluster()
	c.Launch(ctx, R, Launch{Tasks: 2})
	c.Depot("R", "*d").Append(ctx, 10)
	p := c.PState("R", "$$n")
	%s
	return nil
}`
	for _, reads := range []string{
		"for _, step := range []int{1, 2} { p.Select(ctx, View(func(n int) int { return n + step })) }",
		"for step := 1; step <= 2; step++ { p.Select(ctx, View(func(n int) int { return n + step })) }",
		"for i := range 2 { p.Select(ctx, plus(i+1)) }",
	} {
		files := []exercises.File{{Name: "main.go", Text: fmt.Appendf(nil, source, reads)}}
		out, err := program.ExportClojure(t.Context(), files)
		if err != nil || out.Project == nil {
			t.Fatalf("%s: %+v, %v", reads, out, err)
		}
		p := out.Project
		if !strings.Contains(fmt.Sprint(p.ToCheck), "captures step") || !strings.Contains(fmt.Sprint(p.LeftOut), "repeats it") {
			t.Errorf("%s: to check: %q; left out: %q", reads, p.ToCheck, p.LeftOut)
		}
		if test := p.Files["test/workshop_test.clj"]; !strings.Contains(test, "(matches? 12 (app/go-fn 10))") {
			t.Errorf("%s: the stub is not tested with the last closure:\n%s", reads, test)
		}
	}
}

func TestClojureExportOverwritesNothing(t *testing.T) {
	dir := t.TempDir()
	if err := createFiles(dir, map[string]string{"src/b": "own"}); err != nil {
		t.Fatal(err)
	}
	err := createFiles(dir, map[string]string{"a": "new", "src/b": "new"})
	if kept, _ := os.ReadFile(filepath.Join(dir, "src/b")); err == nil || string(kept) != "own" || exists(filepath.Join(dir, "a")) {
		t.Errorf("got %v and %q", err, kept)
	}
}

func TestClojureExportOfTodoApp(t *testing.T) {
	t.Parallel()
	if out, err := exportProject(t, "../../examples/todo", t.TempDir()); err != nil || !strings.Contains(out, "Nothing is left to write") {
		t.Errorf("%v\n%s", err, out)
	}
}

// TestClojureProjects exports every solution that has a module, and loads the projects in Clojure.
func TestClojureProjects(t *testing.T) {
	suite.OnlyLong(t)
	t.Parallel()
	dir := t.TempDir()
	script, _ := filepath.Abs("testdata/clojure/check/load.clj")
	args := []string{script}
	for _, e := range exercises.All().Exercises {
		if !regexp.MustCompile(`\bModule\(`).Match(e.Solution) {
			continue
		}
		out, err := program.ExportClojure(t.Context(), []exercises.File{{Name: "main.go", Text: e.Solution}})
		if err != nil || out.Project == nil {
			t.Errorf("%s: %v %#v", e.ID, err, out)
			continue
		}
		t.Logf("%s: %q %q", e.ID, out.Project.ToWrite, slices.Compact(out.Project.LeftOut))
		if err := createFiles(filepath.Join(dir, e.ID), out.Project.Files); err != nil {
			t.Fatal(err)
		}
		args = append(args, e.ID)
	}
	for _, source := range []string{"../../examples/todo", "testdata/clojure/text.go", exportSample} {
		args = append(args, filepath.Base(source))
		if out, err := exportProject(t, source, filepath.Join(dir, filepath.Base(source))); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
	}
	_, rama := referenceNames()
	if err := createFiles(dir, map[string]string{"rama-names": rama}); err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), "clojure", args...)
	cmd.Dir = dir
	const want = "#{:error}\n#{:fail}\n#{:pass}\n(true false false false)\n"
	if got, err := cmd.CombinedOutput(); err != nil || string(got) != want || len(args) < 40 {
		t.Errorf("%d projects: %v\n%s", len(args)-1, err, got)
	}
}
