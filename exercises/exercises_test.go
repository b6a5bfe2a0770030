package exercises_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/lessons"
)

// folder is a chapter with one exercise; changes replace files, "" removes one.
func folder(changes map[string]string) fstest.MapFS {
	files := map[string]string{
		"01-basics/02-add/exercise.md":    "# Add\n\nAdd two numbers.\n\n## Hint\nThere is an operator.\n\n## Hint\n+\n",
		"01-basics/02-add/start.go":       "//go:build exercise\n\npackage main\n",
		"01-basics/02-add/solution.go":    "//go:build exercise\n\npackage main\n// solution\n",
		"01-basics/02-add/grader.go":      "//go:build exercise\n\npackage main\n",
		"01-basics/02-add/wrong/minus.go": "//go:build exercise\n\n// finding: subtracts\npackage main\n",
	}
	for name, text := range changes {
		if files[name] = text; text == "" {
			delete(files, name)
		}
	}
	out := fstest.MapFS{}
	for name, text := range files {
		out[name] = &fstest.MapFile{Data: []byte(text)}
	}
	return out
}

func TestLoad(t *testing.T) {
	c, err := exercises.Load(folder(nil))
	if err != nil {
		t.Fatal(err)
	}
	e := c.Find("add")
	got := fmt.Sprintf("%v %s %s %s %q %q %s %s", c.IDs(), e.Chapter, e.Title, e.Task, e.Hints, e.Start,
		e.Wrong()[0].Name, e.Wrong()[0].Finding)
	want := `[add] basics Add # Add` + "\n\n" + `Add two numbers. ["There is an operator." "+"] "package main\n" minus subtracts`
	if got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

// An exercise without a start file goes on with the solution of the one before; files of the chapter
// belong to the graders that need them; one that declares nothing, to all.
func TestContinues(t *testing.T) {
	c, err := exercises.Load(folder(map[string]string{
		"01-basics/help.go":             "//go:build exercise\n\npackage main\n// help\n",
		"01-basics/03-more/exercise.md": "# More",
		"01-basics/03-more/solution.go": "package main\n// more\n",
		"01-basics/03-more/grader.go":   "package main\n",
	}))
	if err != nil {
		t.Fatal(err)
	}
	for id, want := range map[string]string{
		"add":  " package main\n help.go package main\n// help\n",
		"more": "add package main\n// solution\n help.go package main\n// help\n",
	} {
		e := c.Find(id)
		helpers := e.Helpers()
		got := fmt.Sprintf("%s %s %s %s", e.Continues, e.Start, helpers[0].Name, helpers[0].Text)
		if len(helpers) != 1 || got != want {
			t.Errorf("%s: got %q, want %q", id, got, want)
		}
	}
}

// changed is the folder with a solution of some lines, and a wrong answer that is written as changes of it.
func changed(diff string) fstest.MapFS {
	return folder(map[string]string{
		"01-basics/02-add/solution.go":      "//go:build exercise\n\npackage main\n\nfunc a() {}\n\nfunc b() {\n\tadd()\n\tadd()\n}\n",
		"01-basics/02-add/wrong/minus.go":   "",
		"01-basics/02-add/wrong/minus.diff": diff,
	})
}

// A wrong answer may be what diff prints, as it is or with what people leave out.
func TestWrongAsChanges(t *testing.T) {
	const want = "// finding: subtracts\npackage main\n\nfunc b() {\n\tsubtract()\n\tadd()\n}\n\nvar c int\n"
	for name, diff := range map[string]string{
		"as diff prints it": "--- solution.go\n+++ wrong.go\n@@ -1,8 +1,6 @@ package main\n package main\n \n-func a() {}\n-\n" +
			" func b() {\n-\tadd()\n+\tsubtract()\n \tadd()\n }\n+\n+var c int\n",
		"with trailing white space": "@@ \n-func a() {} \n- \n func b() {\t\n-\tadd()  \n+\tsubtract()\n@@\n } \n+\n+var c int\n\t\n\n\n",
		"in parts, without spaces at the ends of lines": "@@\n-func a() {}\n-\n@@\n func b() {\n-\tadd()\n+\tsubtract()\n@@\n }\n" +
			"+\n+var c int\n\n",
	} {
		c, err := exercises.Load(changed("# finding: subtracts\n" + diff))
		if err != nil {
			t.Errorf("%s: %v", name, err)
		} else if got := string(c.Find("add").Wrong()[0].Text); got != want {
			t.Errorf("%s: %q", name, got)
		}
	}
	for diff, want := range map[string]string{
		"@@\n-\tadd()\n":                      `wrong/minus.diff: hunk 1 is ambiguous: its lines, starting with "\tadd()", occur more than once`,
		"@@\n-func a() {}\n@@\n-gone()\n":     `hunk 2 does not apply: its lines, starting with "gone()", are not in the solution`,
		"@@\n+func c() {}\n":                  "hunk 1 contains no line from the solution",
		"@@\nfunc a() {}\n":                   `line "func a() {}" does not start with`,
		"@@\n-func b() {\n@@\n-func a() {}\n": "hunk 2 is out of order",
		"@@\n-func a() {}\n@@ -1,2 +1,2 @@\n": "hunk 2 is empty",
		"":                                    "the diff has no hunks",
	} {
		if _, err := exercises.Load(changed("# finding: subtracts\n" + diff)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v", diff, err)
		}
	}
}

func TestDiffOfARightAnswer(t *testing.T) {
	load := func(diff string) (*exercises.Catalog, error) {
		return exercises.Load(folder(map[string]string{
			"01-basics/02-add/right/other.go":   "//go:build exercise\n\npackage main\n// other\n// add\n",
			"01-basics/02-add/wrong/minus.go":   "",
			"01-basics/02-add/wrong/minus.diff": "# finding: subtracts\n" + diff,
		}))
	}
	c, err := load("--- right/other.go\t2027-01-08\n+++ wrong.go\n@@\n-// add\n+// subtract\n")
	if err != nil {
		t.Fatal(err)
	}
	const want = "// finding: subtracts\npackage main\n// other\n// subtract\n"
	if got := string(c.Find("add").Wrong()[0].Text); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	for diff, want := range map[string]string{
		"--- right/gone.go\n@@\n-// add\n":       "minus.diff: cannot read right/gone.go",
		"--- right/other.go\n@@\n-// solution\n": "are not in right/other.go; edit the hunk to match right/other.go",
	} {
		if _, err := load(diff); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", diff, err, want)
		}
	}
}

// A right answer is a whole file or a diff. Both forms load to the same text.
func TestRightAnswers(t *testing.T) {
	const answer = "package main\n// other\n"
	c, err := exercises.Load(folder(map[string]string{
		"01-basics/02-add/right/a-short.diff": "@@\n-// solution\n+// other\n",
		"01-basics/02-add/right/b-whole.go":   "//go:build exercise\n\n" + answer,
		"01-basics/02-add/right/c-unified.diff": "--- solution.go\n+++ answer.go\n@@ -1,4 +1,4 @@\n" +
			" //go:build exercise\n \n package main\n-// solution\n+// other\n",
	}))
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, a := range c.Find("add").Right() {
		names = append(names, a.Name)
		if string(a.Text) != answer {
			t.Errorf("%s: got %q, want %q", a.Name, a.Text, answer)
		}
	}
	if got, want := strings.Join(names, " "), "a-short b-whole c-unified"; got != want {
		t.Errorf("got answers %s, want %s", got, want)
	}
}

// A broken diff in right/ is reported with its file and a remedy. The exercise and its other answers still load.
func TestBrokenRightDiff(t *testing.T) {
	for diff, want := range map[string]string{
		"@@\n-gone()\n": `hunk 1 does not apply: its lines, starting with "gone()", are not in the solution; ` +
			"edit the hunk to match solution.go, or regenerate the diff",
		"package main\n": `the diff has no hunks: add the output of "diff -u solution.go answer.go"`,
	} {
		c, err := exercises.Draft(folder(map[string]string{
			"01-basics/02-add/right/broken.diff": diff,
			"01-basics/02-add/right/good.diff":   "@@\n-// solution\n",
		}))
		if err != nil {
			t.Fatal(err)
		}
		e := c.Find("add")
		want = "01-basics/02-add/right/broken.diff: " + want
		if errs := e.Unread(); len(errs) != 1 || errs[0].Error() != want {
			t.Errorf("got  %v\nwant %s", errs, want)
		}
		if len(e.Flaws()) != 0 || len(e.Right()) != 1 || e.Right()[0].Name != "good" {
			t.Errorf("%q: flaws %v, right answers %q", diff, e.Flaws(), e.Right())
		}
	}
}

// Every diff in the built-in course applies to its solution.
func TestBuiltInAnswersLoad(t *testing.T) {
	for _, e := range exercises.All().Exercises {
		for _, err := range e.Unread() {
			t.Error(err)
		}
	}
}

// What is wrong with a folder is said with the file.
func TestLoadRefuses(t *testing.T) {
	for name, c := range map[string]struct {
		changes map[string]string
		want    string
	}{
		"no grader": {map[string]string{"01-basics/02-add/grader.go": ""}, "02-add/grader.go"},
		"no start":  {map[string]string{"01-basics/02-add/start.go": ""}, "02-add/start.go"},
		"no title":  {map[string]string{"01-basics/02-add/exercise.md": "Add"}, "02-add/exercise.md: the first line must be the title"},
		"no finding": {map[string]string{"01-basics/02-add/wrong/minus.go": "package main\n"},
			"wrong/minus.go: the first line must specify the expected finding"},
		"two of a name": {map[string]string{
			"02-more/01-add/exercise.md": "# Add", "02-more/01-add/start.go": "x", "02-more/01-add/solution.go": "x",
			"02-more/01-add/grader.go": "x",
		}, "02-more/01-add: duplicate exercise name add"},
	} {
		_, err := exercises.Load(folder(c.changes))
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// judge is a grader that goes by the file's text.
type judge map[string]grade.Result

func (judge) Warm() error { return nil }

func (j judge) Grade(
	_ context.Context, e *exercises.Exercise, file []byte, _ exercises.Options,
) (*exercises.Verdict, error) {
	v := exercises.NewVerdict(e)
	for part, r := range j {
		if strings.Contains(string(file), part) {
			v.Result = r
			return v, nil
		}
	}
	v.Result = notYet("")
	return v, nil
}

func notYet(code string) grade.Result {
	return grade.Result{Status: grade.NotYet, Checks: []grade.Check{
		{Name: "it adds", Status: grade.NotYet, Finding: "It does not add.", Code: code},
	}}
}

var undefined = grade.Result{Status: grade.NotYet, Checks: []grade.Check{
	{Name: "it compiles", Status: grade.NotYet, At: "main.go:1:1", Finding: "your file must define Add", Code: "compile"},
}}

// A proof fails for each thing that it is there to find.
func TestProof(t *testing.T) {
	passed := grade.Result{Status: grade.Passed}
	all := exercises.Proof{Solutions: true, Starts: true, Wrong: true}
	second := map[string]string{"01-basics/02-add/wrong/other.go": "// finding: subtracts\npackage main\n"}
	for name, c := range map[string]struct {
		judge   judge
		changes map[string]string
		want    string
	}{
		"all is well":      {judge{"solution": passed, "subtracts": notYet("subtracts")}, nil, ""},
		"a solution fails": {judge{"subtracts": notYet("subtracts")}, nil, "solution: a correct answer must pass"},
		"another right answer fails": {judge{"solution": passed, "subtracts": notYet("subtracts")},
			map[string]string{"01-basics/02-add/right/twice.go": "package main\n"}, "right/twice: a correct answer must pass"},
		"a start passes":           {judge{"package": passed}, nil, `start: a start file must get the verdict "not yet"`},
		"a start does not compile": {judge{"package": notYet("compile")}, nil, "start: a start file must compile: "},
		"an empty start is told what to define": {judge{"solution": passed, "subtracts": notYet("subtracts"),
			"empty": undefined}, map[string]string{"01-basics/02-add/start.go": "// empty\npackage main\n"}, ""},
		"one with imports, too": {judge{"solution": passed, "subtracts": notYet("subtracts"), "empty": undefined},
			map[string]string{"01-basics/02-add/start.go": "// empty\npackage main\n\nimport \"fmt\"\n"}, ""},
		"a start that is not empty defines it": {judge{"solution": passed, "subtracts": notYet("subtracts"),
			"empty": undefined}, map[string]string{"01-basics/02-add/start.go": "// empty\npackage main\nvar x = 1\n"},
			"start: a start file must compile: "},
		"a wrong answer passes": {judge{"solution": passed, "subtracts": passed}, nil, "wrong/minus: a wrong answer must get"},
		"another finding": {judge{"solution": passed, "subtracts": notYet("adds-twice")}, nil,
			"wrong/minus: this wrong answer must produce exactly one finding code, subtracts, but the grader reported [adds-twice]"},
		"a finding twice": {judge{"solution": passed, "subtracts": notYet("subtracts")}, second,
			"wrong/other: each wrong answer must have its own finding code, but code subtracts is already used by wrong/minus"},
	} {
		catalog, err := exercises.Load(folder(c.changes))
		if err != nil {
			t.Fatal(err)
		}
		var problems []string
		p := all
		p.Report = func(r exercises.ProofResult) {
			if r.Problem != "" {
				problems = append(problems, r.File+": "+r.Problem)
			}
		}
		bad, err := p.Check(t.Context(), c.judge, catalog)
		if err != nil || bad != len(problems) {
			t.Errorf("%s: %d bad, %v", name, bad, err)
		}
		got := strings.Join(problems, "\n")
		if c.want == "" && got != "" || !strings.Contains(got, c.want) {
			t.Errorf("%s: %s", name, got)
		}
	}
}

// Every exercise belongs to a lesson, and every lesson's exercises are there.
func TestCourse(t *testing.T) {
	in := map[string]string{}
	for _, c := range lessons.All() {
		for _, l := range c.Lessons {
			for _, id := range l.Exercises {
				in[id] = c.ID
				if exercises.All().Find(id) == nil {
					t.Errorf("lesson %s names the exercise %s, which is not there", l.ID, id)
				}
			}
		}
	}
	for _, e := range exercises.All().Exercises {
		if in[e.ID] != e.Chapter {
			t.Errorf("exercise %s of chapter %s is in a lesson of %q", e.ID, e.Chapter, in[e.ID])
		}
		if len(e.Hints) == 0 || len(e.Wrong()) == 0 {
			t.Errorf("exercise %s has %d hints and %d wrong answers", e.ID, len(e.Hints), len(e.Wrong()))
		}
	}
}

// A grader has the chapter's files that it needs, with those that these need, and no others.
func TestHelpers(t *testing.T) {
	catalog, err := exercises.Load(folder(map[string]string{
		"01-basics/02-add/grader.go": "package main\nfunc Grade() { run{}.look() }\n",
		"01-basics/a.go":             "package main\nconst wanted = 3\n",
		"01-basics/b.go":             "package main\nfunc (run) look() int { return wanted }\n",
		"01-basics/c.go":             "package main\ntype run struct{}\n",
		"01-basics/d.go":             "package main\nvar other = TypeOfAnotherExercise{}\n",
	}))
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, h := range catalog.Find("add").Helpers() {
		got = append(got, h.Name)
	}
	if names := strings.Join(got, " "); names != "a.go b.go c.go" {
		t.Errorf("it has %s", names)
	}
}
