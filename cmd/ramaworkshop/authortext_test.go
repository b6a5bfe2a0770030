package main

import (
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/cmd/ramaworkshop/internal/coursecheck"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/tui"
)

func TestPrintedTitleIsTheListedOne(t *testing.T) {
	for _, title := range []string{`The \*words depot`, "Login&register", "`Key` and *All*", "a&#27;b&#10;c", "[a](b)"} {
		l := courseWithLesson(t, "# "+title+"\n\nText.", "").Chapters[0].Lessons[0]
		for _, plain := range []bool{false, true} {
			var out strings.Builder
			if err := tui.PrintLesson(&out, l.Page().Whole(), plain); err != nil {
				t.Fatal(err)
			}
			if first, _, _ := strings.Cut(out.String(), "\n"); first != l.Title {
				t.Errorf("%q, plain=%v: the page has %q, but lists have %q", title, plain, first, l.Title)
			}
		}
	}
}

func TestBlocksOfChoicesPrecedeTheAnswer(t *testing.T) {
	c := courseWithLesson(t, "# T\n<!-- question: q -->\nWhich?\n"+
		"- [ ]\n  ```go\n  if a {\n      f()\n  }\n  ```\n\n  Sorry.\n"+
		"- [x] Rows\n  | user |\n  |---|\n  | ann |\n\n  ```go\n  secret()\n  ```\n", "")
	screen, paper := handoutViews(handoutPage(t, c, "first"))
	if !strings.Contains(screen, "Which? if a { f() } Rows user ann") || strings.Contains(screen, "secret") {
		t.Errorf("the handout shows %q", screen)
	}
	if !strings.Contains(paper, "Right choice b: Rows user ann secret() Wrong choice a: if a { f() } Sorry.") {
		t.Errorf("paper shows %q", paper)
	}
	for _, plain := range []bool{false, true} {
		var out strings.Builder
		if err := tui.PrintLesson(&out, lessons.WithoutAnswers(c.Chapters[0].Lessons[0].Page().Parts...), plain); err != nil {
			t.Fatal(err)
		}
		got := out.String()
		if !strings.Contains(got, "       f()") || !strings.Contains(got, "ann") || strings.Contains(got, "secret") {
			t.Errorf("plain=%v: the choices are\n%s", plain, got)
		}
	}
}

func TestCheckReportsAQuestionAboutEarlierCode(t *testing.T) {
	c := courseWithLesson(t, "# T\n\n<!-- question: q -->\nDoes the code above run?\n- [ ] no\n\n  No.\n- [x] yes\n\n  Yes.", "")
	var got string
	d := &coursecheck.Checker{Course: c, Report: func(problem string) { got += problem }}
	if d.CheckSamples(t.Context(), nil); !strings.Contains(got, `.md:3: question "q" refers to "the code above"`) {
		t.Errorf("the check reports %q", got)
	}
}
