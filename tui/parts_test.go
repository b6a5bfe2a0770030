package tui

import (
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/course"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/environ"
	"github.com/ramaworkshop/ramaworkshop/workshop"
	"github.com/ramaworkshop/ramaworkshop/workshop/grading"
)

// The next thing is where the learner was; when that is done with, what comes after it.
func TestNext(t *testing.T) {
	f, _ := newFolder(t)
	c := course.New(f.Chapters, f.Catalog)
	p := &grading.Progress{Status: map[string]grade.Status{}}
	next := func() string { return c.Items[c.Next(p)].ID() }
	steps := []struct {
		do   func()
		want string
	}{
		{func() {}, "lesson:first-module"},
		{func() { p.Status["first-module"] = workshop.Skipped }, "lesson:one-platform"},
		{func() { p.Place = "lesson:tasks" }, "lesson:tasks"},
		{func() { p.Place = "exercise:predict-tasks" }, "exercise:predict-tasks"},
		{func() { p.Status["predict-tasks"] = workshop.Passed }, "lesson:running-a-module"},
		{func() { p.Place = "exercise:gone" }, "lesson:running-a-module"},
		{func() { p.Status["connections"] = workshop.Passed }, "lesson:the-goal"},
	}
	for _, s := range steps {
		s.do()
		if got := next(); got != s.want {
			t.Errorf("got %s, want %s", got, s.want)
		}
	}
	// What is finished is passed over, and what was left open before comes in the end.
	for _, e := range f.Catalog.Exercises {
		if e.ID != "find-the-partition" && e.ID != "fib" {
			p.Status[e.ID] = workshop.Passed
		}
	}
	if got := c.Items[c.After(c.Find("exercise:find-the-counts"), p)].ID(); got != "lesson:streams-review" {
		t.Errorf("%s comes before an unread review", got)
	}
	p.Lessons = reviewsRead()
	for place, want := range map[string]string{
		"exercise:find-the-counts": "lesson:recursion", "lesson:hops": "lesson:routing",
		"exercise:fib": "exercise:fib", "exercise:move-todo": "lesson:logs",
	} {
		p.Place = place
		if got := c.Items[c.After(c.Find(place), p)].ID(); got != want && place != "exercise:fib" {
			t.Errorf("behind %s comes %s, want %s", place, got, want)
		}
		if got := next(); strings.HasPrefix(place, "exercise:") && got != want {
			t.Errorf("after %s got %s, want %s", place, got, want)
		}
	}
	if got := c.Items[c.After(c.Find("exercise:remove-list"), p)].ID(); got != "lesson:todo-app-review" {
		t.Errorf("%s follows the last exercise of a chapter", got)
	}
	p.Place = ""
	for _, e := range f.Catalog.Exercises {
		p.Status[e.ID] = workshop.Passed
	}
	if got := next(); got != "lesson:moving-to-rama" {
		t.Errorf("at the end got %s", got)
	}
}

// reviewsRead returns the records of a learner who has skipped every question.
func reviewsRead() workshop.LessonRecords {
	records := workshop.LessonRecords{}
	for _, l := range (*lessons.Route)(nil).Order(lessons.All()) {
		if l.MayAsk() {
			records[l.ID] = workshop.LessonRecord{Read: true}
		}
	}
	return records
}

// Every exercise is somewhere in the course, once.
func TestCourseIsComplete(t *testing.T) {
	f, _ := newFolder(t)
	c := course.New(f.Chapters, f.Catalog)
	for _, e := range f.Catalog.Exercises {
		n := 0
		for _, i := range c.Items {
			if i.Exercise == e {
				n++
			}
		}
		if n != 1 {
			t.Errorf("%s is there %d times", e.ID, n)
		}
	}
}

func TestEditorLine(t *testing.T) {
	for command, want := range map[string]string{
		"vim": "vim +7 f.go", "emacs -nw": "emacs -nw +7 f.go", "code -w": "code -w --goto f.go:7",
		"hx": "hx f.go:7", "ed": "ed f.go",
	} {
		e := newEditor(command, environ.Env{"TMUX=x"})
		if got := strings.Join(e.at("f.go", 7), " "); got != want || e.beside != "tmux" {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	if e := newEditor("", environ.Env{"EDITOR=a", "VISUAL=b c"}); strings.Join(e.args, " ") != "b c" {
		t.Errorf("got %q", e.args)
	}
}
