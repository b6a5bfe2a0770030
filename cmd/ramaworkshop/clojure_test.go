package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/program"
)

func clojureSamples(t *testing.T) []string {
	t.Helper()
	files, err := filepath.Glob("testdata/clojure/*.go")
	if err != nil || len(files) == 0 {
		t.Fatalf("no samples: %v", err)
	}
	return files
}

// TestClojure checks that each Go file in testdata/clojure translates to the .clj file with the same name.
func TestClojure(t *testing.T) {
	t.Parallel()
	for _, file := range clojureSamples(t) {
		var stderr strings.Builder // it names the other samples, which the command omits
		cmd := exec.CommandContext(t.Context(), "ramaworkshop", "explain", file, "--clojure")
		cmd.Stderr = &stderr
		got, err := cmd.Output()
		if err != nil {
			t.Errorf("%s: %v\n%s%s", file, err, got, &stderr)
			continue
		}
		suite.Golden(t, strings.TrimSuffix(file, ".go")+".clj", string(got))
	}
}

// TestClojurePortable checks the "// want" comments of a sample against its translation, ignoring line breaks.
func TestClojurePortable(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile(portableSample)
	if err != nil {
		t.Fatal(err)
	}
	out, err := program.Clojure(t.Context(), []exercises.File{{Name: "main.go", Text: text}})
	if err != nil || len(out.Mistakes) > 0 {
		t.Fatal(err, out.Mistakes)
	}
	got := strings.Join(strings.Fields(strings.ReplaceAll(out.String(), ";;", "")), " ")
	for _, want := range regexp.MustCompile(`// want (.*\S)`).FindAllSubmatch(text, -1) {
		if !strings.Contains(got, string(want[1])) {
			t.Errorf("missing: %s", want[1])
		}
	}
	if n := strings.Count(got, "is not shown"); n != 1 {
		t.Errorf("%d modules are reported as omitted, want 1", n)
	}
	if t.Failed() {
		t.Log(out)
	}
}

const portableSample = "testdata/clojure/check/portable.go"

// TestClojureReader translates every solution, and checks the result in Clojure with check.clj. The reader must find
// the expected number of top-level forms, every symbol must resolve, and a solution must use each key in one form.
func TestClojureReader(t *testing.T) {
	suite.OnlyLong(t)
	t.Parallel()
	dir := t.TempDir()
	write := func(name, text string) {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	script, err := filepath.Abs("testdata/clojure/check/check.clj")
	if err != nil {
		t.Fatal(err)
	}
	// This file shows that each check can fail.
	write("bad.clj", `(ns bad) (deframafn f [*m] (TopologyUtils/currentTimeMillis) (clojure.set/union) (ops/explode *x)
		(g (get *m :red) (keypath "red") Order $$p)) (declare g)`)
	args := []string{script, "bad.clj"}
	want := "bad.clj 3 [TopologyUtils/currentTimeMillis clojure.set/union ops/explode *x g Order $$p] [red]\n"
	translate := func(name string, text []byte) {
		out, err := program.Clojure(t.Context(), []exercises.File{{Name: "main.go", Text: text}})
		if err != nil || len(out.Mistakes) > 0 {
			t.Fatalf("%s: %v %v", name, err, out)
		}
		if len(out.Lines) == 0 {
			if regexp.MustCompile(`= (Module|RamaFn|RamaOp|Path)\(`).Match(text) {
				t.Errorf("%s: %s", name, out.Note)
			}
			return
		}
		write(name+".clj", out.String())
		args = append(args, name+".clj")
		want += fmt.Sprintf("%s.clj %d [] []\n", name, strings.Count(out.String(), "\n("))
	}
	for _, e := range exercises.All().Exercises {
		translate(e.ID, e.Solution)
	}
	for _, file := range append(clojureSamples(t), portableSample) {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		translate(strings.TrimSuffix(filepath.Base(file), ".go"), text)
	}
	if len(args) < 50 {
		t.Fatalf("only %d programs were translated", len(args)-1)
	}
	want += fmt.Sprintln([]rune("quote \" backslash \\ newline \n return \r escape \x1b[2J bidi \u202e byte \xff 😀 \U000e0001"))
	want += "[]\n"

	core, rama := referenceNames()
	prelude, err := os.ReadFile("../../program/internal/clojure/prelude.clj")
	if err != nil {
		t.Fatal(err)
	}
	write("prelude.clj", string(prelude))
	write("core-names", core)
	write("rama-names", rama)
	cmd := exec.CommandContext(t.Context(), "clojure", args...)
	cmd.Dir = dir
	if got, err := cmd.CombinedOutput(); err != nil || string(got) != want {
		t.Errorf("clojure (Debian's package) printed (%v):\n%s\nwant:\n%s", err, got, want)
	}
}

// referenceNames returns the functions and constants in the DSL reference, one on each line. Those of package ops must
// exist in Clojure, unless they are in Rama's namespace "ops". The others are the table of Rama's names.
func referenceNames() (core, rama string) {
	for _, e := range lessons.Reference() {
		for _, m := range regexp.MustCompile(`(?:^|\()([^\s()\[\]{}#":]+)`).FindAllStringSubmatch(e.ClojureCode(), -1) {
			if strings.HasPrefix(e.Name, "ops.") && !strings.HasPrefix(m[1], "ops/") {
				core += m[1] + "\n"
			} else if len(m[1]) > 1 && e.Name != "ClassOf" {
				rama += m[1] + "\n"
			}
		}
	}
	for _, target := range []string{"depot", "pstate", "topology"} {
		rama += "set-launch-" + target + "-dynamic-option!\n"
	}
	return core, rama + "ops/module-instance-info\n"
}
