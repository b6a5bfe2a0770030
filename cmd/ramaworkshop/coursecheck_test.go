package main

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/cmd/ramaworkshop/internal/coursecheck"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/program"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// TestDamagedExercises damages one exercise of a course. The course check must report the defect once, with its
// position, and must still check the other exercises.
func TestDamagedExercises(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	g := program.NewGrader()
	defer g.Close()
	cut := func(at string) func(text string) string {
		return func(text string) string { before, _, _ := strings.Cut(text, at); return before + at }
	}
	empty := func(string) string { return "" }
	seen := map[bool]bool{}
	for _, c := range []struct {
		file   string
		damage func(text string) string // if nil, the file is removed
		want   string
		// wantGraded lists the files that must be graded despite the damage. The names are separated by spaces and have
		// no extension, as in "start solution".
		wantGraded string
	}{
		{"solution.go", cut("HashPartition("), "solution.go:13:19: the ( after Module is never closed; ", ""},
		{"solution.go", empty, "solution.go:1:1: the file must begin with a package clause", ""},
		{"solution.go", cut("package main\n"), "solution.go:3:1: the solution declares nothing", ""},
		{"solution.go", nil, "solution.go is missing", ""},
		{"grader.go", cut("for range appends {"), "grader.go:13:24: this { is never closed", ""},
		{"grader.go", empty, "grader.go:1:1: the file must begin with a package clause", ""},
		{"grader.go", nil, "grader.go is missing", ""},
		{"start.go", cut("HashPartition("), "start.go:13:19: the ( after Module is never closed", "solution wrong/no-hop right/other"},
		{"start.go", empty, "start.go:1:1: the file must begin with a package clause", "solution wrong/no-hop right/other"},
		{"right/other.go", cut("HashPartition("), "at 01-basics/02-second/right/other.go:13:19", "start solution wrong/no-hop"},
		{"exercise.md", empty, `exercise.md: the first line must be the title, as in "# Title"`, "start solution wrong/no-hop right/other"},
		{"exercise.md", nil, "exercise.md is missing", "start solution wrong/no-hop right/other"},
		{"exercise.md", cut("## Hint"), "exercise second has no hints", "start solution wrong/no-hop right/other"},
		{"exercise.md", func(text string) string { return text + "\n```go\nfunc\n" }, "exercise.md:16: unclosed code block",
			"start solution wrong/no-hop right/other"},
		{"wrong/no-hop.diff", empty, `no-hop.diff: the first line must specify the expected finding`, "start solution right/other"},
		{"wrong/no-hop.diff", cut("@@\n"), `no-hop.diff: hunk 1 is empty`, "start solution right/other"},
		{"wrong/no-hop.diff", cut("HashPar"), `no-hop.diff: hunk 1 does not apply`, "start solution right/other"},
		{"wrong/no-hop.diff", func(text string) string { return text + "+\t\tHashPartition(\n" },
			"no-hop.diff (in the patched file, main.go:17:16)", "start solution right/other"},
	} {
		t.Run(c.want, func(t *testing.T) {
			// To save time, the default suite runs only two cases: one in which the damaged exercise is still graded,
			// and one in which it is not.
			if graded := c.wantGraded != ""; seen[graded] {
				suite.OnlyLong(t)
			} else {
				seen[graded] = true
			}
			dir := t.TempDir()
			for _, name := range []string{"01-first", "02-second", "03-third"} {
				if _, err := exercises.New(filepath.Join(dir, "01-basics", name)); err != nil {
					t.Fatal(err)
				}
			}
			second := filepath.Join(dir, "01-basics", "02-second")
			text, err := os.ReadFile(filepath.Join(second, "solution.go"))
			if err == nil {
				err = os.Mkdir(filepath.Join(second, "right"), 0o755)
			}
			if err == nil {
				err = os.WriteFile(filepath.Join(second, "right", "other.go"), text, 0o644)
			}
			damaged := filepath.Join(second, filepath.FromSlash(c.file))
			if err == nil {
				text, err = os.ReadFile(damaged)
			}
			if err == nil {
				err = os.Remove(damaged)
			}
			if err == nil && c.damage != nil {
				err = os.WriteFile(damaged, []byte(c.damage(string(text))), 0o644)
			}
			if err != nil {
				t.Fatal(err)
			}
			output := checkDraft(t, g, dir)
			if n := strings.Count(output, "✗"); !strings.Contains(output, c.want) || n == 0 ||
				strings.Contains(output, "at main.go") {
				t.Errorf("it does not tell %q:\n%s", c.want, output)
			}
			for id, files := range map[string]string{
				"first": "start solution wrong/no-hop", "second": c.wantGraded, "third": "start solution wrong/no-hop",
			} {
				for _, f := range strings.Fields("start solution wrong/no-hop right/other") {
					passed := strings.Contains(output, fmt.Sprintf("✓ %s %s (", id, f))
					if passed != slices.Contains(strings.Fields(files), f) {
						t.Errorf("%s %s is as it should be: %v\n%s", id, f, passed, output)
					}
				}
			}
		})
	}
}

// checkDraft returns the output of checking a course, without compiling its solutions.
func checkDraft(t *testing.T, g exercises.Grader, dir string) string {
	t.Helper()
	course, err := workshop.ReadDraft(dir)
	if err != nil {
		t.Fatal(err)
	}
	var out bytes.Buffer
	d := &coursecheck.Checker{Course: course, Report: func(problem string) { fmt.Fprintln(&out, "✗", problem) }}
	if err := d.CheckTexts(); err != nil {
		t.Fatal(err)
	}
	gradable := d.Gradable(nil)
	c := &checkFlags{starts: true, wrong: true, solutions: true, place: d.Position}
	if err := checkCatalog(t.Context(), &out, g, c, course.Catalog, gradable); err != nil && err != exit(exitNotYet) {
		t.Fatal(err)
	}
	return out.String()
}

// TestGoesOnWithDamaged checks a course in which the second exercise starts from the first exercise's solution. If that
// solution is broken, the course check must skip the second exercise's start file.
func TestGoesOnWithDamaged(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	dir := t.TempDir()
	for _, name := range []string{"01-first", "02-second"} {
		if _, err := exercises.New(filepath.Join(dir, "01-basics", name)); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Remove(filepath.Join(dir, "01-basics", "02-second", "start.go")); err != nil {
		t.Fatal(err)
	}
	g := program.NewGrader()
	defer g.Close()
	// Expect a complaint about the second exercise's start file, because it already passes the grader.
	if output := checkDraft(t, g, dir); !strings.Contains(output, "✗ second start") {
		t.Errorf("the start is right:\n%s", output)
	}
	if err := os.WriteFile(filepath.Join(dir, "01-basics", "01-first", "solution.go"), []byte("package main\nfunc"), 0o644); err != nil {
		t.Fatal(err)
	}
	if output := checkDraft(t, g, dir); strings.Contains(output, "second start") ||
		!strings.Contains(output, "✓ second solution") {
		t.Errorf("of the second exercise only the start is missing:\n%s", output)
	}
}
