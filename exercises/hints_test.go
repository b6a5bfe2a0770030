package exercises_test

import (
	"slices"
	"testing"
	"testing/fstest"

	"github.com/ramaworkshop/ramaworkshop/exercises"
)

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
