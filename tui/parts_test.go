package tui

import (
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// The next thing is where the learner was; when that is done with, what comes after it.
func TestNext(t *testing.T) {
	f, _ := newFolder(t)
	c := newCourse(f.Chapters, f.Catalog)
	p := &progress{status: map[string]grade.Status{}}
	next := func() string { return c.items[c.next(p)].id() }
	steps := []struct {
		do   func()
		want string
	}{
		{func() {}, "lesson:first-module"},
		{func() { p.status["first-module"] = workshop.Skipped }, "lesson:one-platform"},
		{func() { p.place = "lesson:tasks" }, "lesson:tasks"},
		{func() { p.place = "exercise:predict-tasks" }, "exercise:predict-tasks"},
		{func() { p.status["predict-tasks"] = workshop.Passed }, "lesson:running-a-module"},
		{func() { p.place = "exercise:gone" }, "lesson:running-a-module"},
		{func() { p.status["connections"] = workshop.Passed }, "lesson:the-goal"},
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
			p.status[e.ID] = workshop.Passed
		}
	}
	for place, want := range map[string]string{
		"exercise:find-the-counts": "lesson:recursion", "lesson:hops": "lesson:routing",
		"exercise:fib": "exercise:fib", "exercise:remove-list": "lesson:logs",
	} {
		p.place = place
		if got := c.items[c.after(c.find(place), p)].id(); got != want && place != "exercise:fib" {
			t.Errorf("behind %s comes %s, want %s", place, got, want)
		}
		if got := next(); strings.HasPrefix(place, "exercise:") && got != want {
			t.Errorf("after %s got %s, want %s", place, got, want)
		}
	}
	p.place = ""
	for _, e := range f.Catalog.Exercises {
		p.status[e.ID] = workshop.Passed
	}
	if got := c.next(p); got != len(c.items)-1 {
		t.Errorf("at the end got %d of %d", got, len(c.items))
	}
}

// Every exercise is somewhere in the course, once.
func TestCourseIsComplete(t *testing.T) {
	f, _ := newFolder(t)
	c := newCourse(f.Chapters, f.Catalog)
	for _, e := range f.Catalog.Exercises {
		n := 0
		for _, i := range c.items {
			if i.exercise == e {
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
		e := newEditor(command, environment{"TMUX=x"})
		if got := strings.Join(e.at("f.go", 7), " "); got != want || e.beside != "tmux" {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	if e := newEditor("", environment{"EDITOR=a", "VISUAL=b c"}); strings.Join(e.args, " ") != "b c" {
		t.Errorf("got %q", e.args)
	}
}
