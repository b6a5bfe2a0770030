package exercises_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/lessons"
)

// pointer matches a reference such as "the lesson *Running a module*".
var pointer = regexp.MustCompile(`(?i)\b(lesson|exercise|chapter),? \*([^*]+)\*`)

// TestPointersResolve checks that each reference in a lesson, task or hint has the title of something in the course.
func TestPointersResolve(t *testing.T) {
	titles, texts := map[string]bool{}, map[string]string{}
	add := func(kind, title, text string) { titles[kind+" "+title], texts[kind+" "+title] = true, text }
	for _, c := range lessons.All() {
		add("chapter", c.Title, c.Intro)
		for _, l := range c.Lessons {
			add("lesson", l.Title, l.Text)
		}
	}
	for _, e := range exercises.All().Exercises {
		add("exercise", e.Title, e.Task+"\n\n"+strings.Join(e.Hints, "\n\n"))
	}
	found := 0
	for where, text := range texts {
		prose := strings.Join(strings.Fields(strings.ReplaceAll(lessons.MaskCode(text), "\n>", "\n")), " ")
		for _, m := range pointer.FindAllStringSubmatch(prose, -1) {
			found++
			if !titles[strings.ToLower(m[1])+" "+m[2]] {
				t.Errorf("%s refers to the %s, which does not exist", where, m[0])
			}
		}
	}
	if found < 20 {
		t.Errorf("only %d references were found; has their form changed?", found)
	}
}
