package tui

import (
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/environ"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/subject"
	"github.com/ramaworkshop/ramaworkshop/workshop"
	"github.com/ramaworkshop/ramaworkshop/workshop/grading"
)

// TestTaskNamesTheFolder checks that the shell commands in an exercise's instructions use the actual path of the
// workshop folder, properly quoted.
func TestTaskNamesTheFolder(t *testing.T) {
	env := environ.Env{"HOME=/home/ann"}
	for dir, want := range map[string]string{
		"/home/ann/ramaworkshop": "cd ~/ramaworkshop",
		"/home/ann/learning":     "cd ~/learning",
		"/srv/course":            "cd /srv/course",
		"/home/ann/my course":    "cd '/home/ann/my course'",
	} {
		w := subject.Workshop{Folder: &workshop.Folder{Dir: dir}, Env: env, Progress: &grading.Progress{}}
		if got := w.TaskText(&exercises.Exercise{Task: "cd ~/ramaworkshop"}); got != want {
			t.Errorf("in %s: %s, want %s", dir, got, want)
		}
	}
	h := newHarness(t, 120, 36)
	h.workshop.Folder.Dir = "/srv/course"
	h.open("three-nodes").has("cd /srv/course", "ramaworkshop cluster --help")
	if h.press("esc").has("cd /srv/course"); !is[*homeScreen](h) {
		t.Error("the preview of the home screen was not tested")
	}
}

// TestTasksFitTheirPane checks the code samples in every exercise's instructions. In a multi-pane layout, each sample
// must wrap to fit the Exercise pane without losing any words.
func TestTasksFitTheirPane(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	words := func(s string) string {
		s = strings.NewReplacer("\\\n", " ", "//", " ").Replace(s)
		return strings.Join(strings.Fields(s), " ")
	}
	h := newHarness(t, 120, 36)
	for _, e := range h.workshop.Folder.Catalog.Exercises {
		h.open(e.ID)
		w := h.bench().focused().w - 2
		task := lessons.Parse(e.Task)
		for _, block := range task.Blocks {
			code, language, isCode := task.Code(block)
			if !isCode {
				continue
			}
			folded := draw.WrapCode(code, w-2, language == "go")
			if words(folded) != words(code) {
				t.Errorf("%s: %s\nbecame\n%s", e.ID, code, folded)
			}
			for _, l := range strings.Split(folded, "\n") {
				if draw.Width(l) > w-2 && !draw.BoxDrawing.MatchString(code) {
					t.Errorf("%s: %q is cut in %d cells", e.ID, l, w-2)
				}
			}
		}
	}
}
