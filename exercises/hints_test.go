package exercises_test

import (
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

func TestPlacementNeedsItsDirective(t *testing.T) {
	for text, want := range map[string]bool{"# Threads and workers": false, "# T\n<!-- show: placement -->": true} {
		c, err := exercises.Load(folder(map[string]string{"01-basics/02-add/exercise.md": text}))
		if err != nil {
			t.Fatal(err)
		}
		if got := c.Find("add").ShowsPlacement; got != want {
			t.Errorf("%q: got %v", text, got)
		}
	}
}

func TestHintHeadings(t *testing.T) {
	for second, want := range map[string][]string{
		"## Hint \t\ntwo":            {"one", "two"},
		"##\u00a0Hint\u00a0\ntwo":    {"one", "two"},
		" ### hint 2 ###\ntwo":       {"one", "two"},
		"## Hint 2: Title\ntwo":      {"one", "Title\ntwo"},
		"## Hint <!-- last -->\ntwo": {"one", "two"},
		"## Hint\n\n## Hint\ntwo":    {"one", "two"},
		"<!--\n## Hint\ntwo\n-->":    {"one"},
		"```\n## Hint\n```":          {"one\n```\n## Hint\n```"},
		"## Hinting":                 {"one\n## Hinting"},
	} {
		c, err := exercises.Load(folder(map[string]string{
			"01-basics/02-add/exercise.md": "# Add\n\n## Hint\none\n" + second,
			"01-basics/02-add/start.go":    "//go:build exercise \n\npackage main\n",
		}))
		if err != nil {
			t.Fatal(err)
		}
		if e := c.Find("add"); !slices.Equal(e.Hints, want) || e.Task != "# Add" || string(e.Start) != "package main\n" {
			t.Errorf("%q: hints %q, task %q, start file %q", second, e.Hints, e.Task, e.Start)
		}
	}
}

func TestProofreadChecksOnlyVisibleText(t *testing.T) {
	found, err := exercises.Proofread(fstest.MapFS{
		"docs/notes.md":   {Data: []byte("Recieve [it](gone).")},
		"01-a/chapter.md": {Data: []byte("# Basics\n\n<!-- [old](gone)\n``` -->\nOne&nbsp;task.\nA \xa0 here.\n")},
	}, func(string) []string { return nil })
	want := []string{"01-a/chapter.md:6: this line is not valid UTF-8: save the file as UTF-8"}
	if err != nil || !slices.Equal(found, want) {
		t.Errorf("got %q, %v", found, err)
	}
}

// exerciseWithHints returns an exercise with a general hint, hints for two steps, and a final hint. lastTarget is the
// check name or finding code that the final hint applies to.
func exerciseWithHints(t *testing.T, lastTarget string) *exercises.Exercise {
	t.Helper()
	c, err := exercises.Load(folder(map[string]string{
		"01-basics/02-add/exercise.md": "# Add\n\n## Hint\ngeneral `<!-- for: x -->`\n\n## Hint\n<!-- for: step 1 -->\none\n" +
			"## Hint\n## Hint <!-- for: step 2, sums -->\ntwo\n## Hint\n\n<!-- for: " + lastTarget + " -->\n\nthree",
		"01-basics/02-add/grader.go": `package main
			func Grade(t *grade.T) { t.Check("sums are right", func(k *grade.C) { k.FailAt("", 0, "off-by-one", "text") }) }`,
	}))
	if err != nil {
		t.Fatal(err)
	}
	return c.Find("add")
}

func TestHintsStartAtTheFailingCheck(t *testing.T) {
	e := exerciseWithHints(t, "off-by-one")
	if want := []string{"general `<!-- for: x -->`", "one", "two", "three"}; !slices.Equal(e.Hints, want) {
		t.Fatalf("hints %q, want %q", e.Hints, want)
	}
	pass := func(name string) grade.Check { return grade.Check{Name: name, Status: grade.Passed} }
	fail := func(name, code string) grade.Check { return grade.Check{Name: name, Status: grade.NotYet, Code: code} }
	for _, c := range []struct {
		checks []grade.Check
		want   []int
	}{
		{nil, []int{0, 1, 2, 3}},
		{[]grade.Check{fail("it compiles", "compile")}, []int{0, 1, 2, 3}},
		{[]grade.Check{pass("step 1: adds"), fail("step 2: sums", "")}, []int{2, 0, 3, 1}},
		{[]grade.Check{fail("step 1", ""), fail("step 2", "")}, []int{1, 2, 0, 3}},
		{[]grade.Check{pass("step 1"), pass("step 2"), fail("step 10", "off-by-one")}, []int{3, 0, 1, 2}},
	} {
		var seen []int
		for next := e.NextHint(nil, c.checks); next >= 0; next = e.NextHint(seen, c.checks) {
			seen = append(seen, next)
		}
		if !slices.Equal(seen, c.want) {
			t.Errorf("%v: order %v, want %v", c.checks, seen, c.want)
		}
	}
}

func TestHintsMustNameChecksThatExist(t *testing.T) {
	solution := []grade.Check{{Name: "step 1: adds"}, {Name: "step 2: sums"}}
	for target, want := range map[string]string{
		"off-by-one": "", "step 1: adds": "", "off-by-on": `did you mean "off-by-one"?`,
		"text": `02-add/exercise.md: hint 4 is for "text"`, "step 3": "no such check", "su": "no such check",
	} {
		err := exerciseWithHints(t, target).CheckHints(solution)
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", target, err, want)
		}
	}
	for _, e := range exercises.All().Exercises {
		// exercises.Proof already checks the hints of most exercises. It skips those that need a cluster (e.Commands is
		// set), so check them here.
		if e.Commands == "" {
			continue
		}
		if err := e.CheckHints(nil); err != nil {
			t.Error(err)
		}
	}
}

func TestHintsFollowTheFirstFailure(t *testing.T) {
	e := exerciseWithHints(t, "off-by-one")
	fail := func(name, code string) grade.Check { return grade.Check{Name: name, Status: grade.NotYet, Code: code} }
	if got := e.NextHint(nil, []grade.Check{fail("step 2", ""), fail("step 1", "")}); got != 2 {
		t.Errorf("got hint %d, want the one for the first failed check", got)
	}
	if got := e.NextHint(nil, []grade.Check{fail("sums are right", "off-by-one")}); got != 3 {
		t.Errorf("got hint %d, want the one for the finding", got)
	}
}

func TestFirstHintIsAQuestion(t *testing.T) {
	for _, e := range exercises.All().Exercises {
		opening := e.NextHint(nil, nil)
		if hint := e.Hints[opening]; !strings.Contains(hint, "?") || strings.Contains(hint, "```") {
			t.Errorf("the first hint of %s must ask a question, without a block of code:\n%s", e.ID, hint)
		}
		for _, w := range e.Wrong() {
			if first := e.NextHint(nil, []grade.Check{{Status: grade.NotYet, Code: w.Finding}}); first != opening {
				t.Errorf("%s starts with hint %d after %s; mark the first with <!-- for: * -->", e.ID, first+1, w.Finding)
			}
		}
	}
}

func TestHintForAnyVerdictPrecedesThatOfTheFailure(t *testing.T) {
	e, checks := exerciseWithHints(t, "*"), []grade.Check{{Name: "step 2", Status: grade.NotYet}}
	if first, second := e.NextHint(nil, checks), e.NextHint([]int{3}, checks); first != 3 || second != 2 {
		t.Errorf("got the hints %d and %d, want 3 and 2", first, second)
	}
}
