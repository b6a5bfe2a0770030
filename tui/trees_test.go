package tui

import (
	"fmt"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/program"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/runview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/tuitest"
	"github.com/ramaworkshop/ramaworkshop/workshop/grading"
)

// wrongAnswer is a wrong answer of an exercise.
func (d *driver) wrongAnswer(id, name string) string {
	d.t.Helper()
	for _, w := range d.exercise(id).Wrong() {
		if w.Name == name {
			return string(w.Text)
		}
	}
	d.t.Fatalf("%s has no wrong answer %s", id, name)
	return ""
}

// openGraded opens an exercise and, if the screen also shows the source, waits for the verdict on the start file. Where
// the Source pane is scrolled to depends on whether that verdict precedes the next save.
func (d *driver) openGraded(id string) *driver {
	d.open(id)
	if d.h >= stackedHeight {
		d.sees(" Source ").misses("No source to show")
	}
	return d
}

// What comes of wrong answers in the chapter on PStates, as the real grader tells it.
func TestTreeScreens(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	g := program.NewGrader()
	defer g.Close()
	for _, c := range []struct{ id, wrong string }{{"build-the-value", "twice-a0"}, {"four-edits", "b1-nil"}} {
		for _, size := range [][2]int{{80, 24}, {112, 24}, {120, 36}} {
			d := start(t, size[0], size[1], func(o *Options) { o.Grader = g }).openGraded(c.id)
			name := fmt.Sprintf("tree-%s-%dx%d", c.wrong, size[0], size[1])
			d.save(c.id, d.wrongAnswer(c.id, c.wrong)).sees("not yet · ")
			if size[0] >= columnsWidth && size[1] < stackedHeight { // narrow columns
				d.sees(draw.DifferGlyph).golden(name).press("z")
				name += "-zoom"
			}
			d.sees(" " + draw.DifferGlyph + " ").golden(name)
		}
	}
}

func TestFailedFaultSearchOpensAtFault(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	g := program.NewGrader()
	defer g.Close()
	d := start(t, 120, 36, func(o *Options) { o.Grader = g }).open("inventory")
	d.save("inventory", d.wrongAnswer("inventory", "hop-before-stock")).sees("not yet · ", " · fault")
}

// What wrong answers of the to-do app have written, at the entry that the finding names, and a step
// before it.
func TestTodoScreens(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	g := program.NewGrader()
	defer g.Close()
	for _, c := range []struct{ id, wrong string }{{"create-list", "over-again"}, {"move-todo", "no-bound"}} {
		for _, size := range [][2]int{{80, 24}, {120, 36}} {
			d := start(t, size[0], size[1], func(o *Options) { o.Grader = g }).openGraded(c.id)
			name := fmt.Sprintf("todo-%s-%dx%d", c.wrong, size[0], size[1])
			d.save(c.id, d.wrongAnswer(c.id, c.wrong)).sees("not yet · ").golden(name)
			d.press("enter").sees("The check refers to this entry.", "  changed").golden(name + "-there")
		}
	}
}

// treesVerdict has values of every shape to compare.
func treesVerdict() *exercises.Verdict {
	v := &exercises.Verdict{ID: countsID}
	v.Status = grade.NotYet
	for _, c := range [][2]string{
		{`{"a": {"b": [1 2 3], "漢字": 1}, "c": {}}`, `{"a": {"b": [1 3]}, "c": {"d": User{name: "漢字", ids: #{1 2}}}}`},
		{tuitest.Numbers(200), tuitest.Numbers(200, 7, 70, 170)},
		{`{"k": ["` + strings.Repeat("漢字", 80) + `a"]}`, `{"k": ["` + strings.Repeat("漢字", 80) + `b"]}`},
	} {
		v.Checks = append(v.Checks, grade.Check{Name: c[0], Status: grade.NotYet, Want: c[0], Got: c[1]})
	}
	return v
}

// Where no module was launched, the panes of the run say so, and nothing else does.
func TestNoRun(t *testing.T) {
	h := newHarness(t, 80, 24).open(countsID)
	v := &exercises.Verdict{ID: countsID}
	v.Status, v.Checks = grade.NotYet, []grade.Check{{Name: "a", Status: grade.NotYet, Finding: "Because."}}
	h.graded(v, grading.ByLoad)
	if h.press("1"); strings.Contains(h.text(), "4 PStates") {
		t.Errorf("an empty pane has a tab:\n%s", h.text())
	}
	const say = "The run launched no module, so there is nothing to step through."
	for key, want := range map[string]bool{"1": false, "2": false, "3": true, "4": true, "5": true, "6": false} {
		if h.press(key); strings.Contains(h.text(), say) != want {
			t.Errorf("pane %s:\n%s", key, h.text())
		}
		h.fits()
	}
	h.press("5").has("o for output").press("o")
	if strings.Contains(h.text(), say) {
		t.Errorf("what was printed is not shown in\n%s", h.text())
	}
	for _, key := range []string{"left", "}", "r"} {
		h.press(key).has(say)
	}
	h.bench().Kind = runview.Main
	h.press("3").has("Main launched no module, so there is nothing to step through.")
	h.exercise().Attempt.Grading = true
	h.bench().Kind = runview.Graded
	h.press("4").has("◌ grading")
}

func TestPanesShowTheFailedCheck(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	g := program.NewGrader()
	defer g.Close()
	const id = "delete-todo"
	d := start(t, 120, 36, func(o *Options) { o.Grader = g }).openGraded(id)
	d.sees(`≠ $$lists[home]["items"]`, "On(DeleteTodo{}").misses(`{"cr`)
	text := string(d.exercise(id).Solution)
	at := strings.Index(text, "On(DeleteTodo{}")
	d.save(id, text[:at]+strings.Replace(text[at:], "None", "TermVal(nil)", 1))
	d.sees(`[TodoItem{milk, "milk", false} nil`, "DeleteTodo eggs from home", `TodoItem{eggs, "eggs", true} → nil`, "TermVal(nil)")
	d.press("4").sees("v history")

	d = start(t, 120, 36, func(o *Options) { o.Grader = g }).openGraded("four-queries")
	d.sees("TestPState 1 ", `"a0": {"a1": [9 3 6], "b1": [0 8]}`).press("2").press("j").sees("TestPState 2 ")
}
