package tui

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/cost"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/pane"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/runview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/tuitest"
)

func TestSourceAndEditorFollowTheEntry(t *testing.T) {
	dir := t.TempDir()
	files := []exercises.File{{Name: "main.go", Text: []byte("first()\n")}, {Name: "module.go", Text: []byte("\n\nsecond()\n")}}
	entries := tuitest.Journal(1, journal.Entry{Kind: journal.Print, Text: "a", At: "main.go:1:1"},
		journal.Entry{Kind: journal.Print, Text: "b", At: "module.go:3:1"})
	costs := &cost.Report{Operations: []cost.Operation{
		{Name: "*d", Lines: []cost.Line{{At: "module.go:3:1", Counts: cost.Counts{Hops: 7}}}},
	}}
	own := newHarness(t, 120, 36)
	own.openProject(Project{File: dir}, files)
	exercise := newHarness(t, 120, 36).open("share-list")
	for _, h := range []*harness{own, exercise} {
		b := h.bench()
		if h == exercise {
			dir = filepath.Dir(h.exercise().Prompt().File)
		}
		h.record(stepper.NewTravel(entries), runview.NewSource("main.go", "first()\n", files), "")
		b.LineReport = costs
		b.turnTo(pane.Cost)
		b.turnTo(pane.Source)
		for _, want := range []struct {
			entry      int
			file, text string
			line       int
		}{{2, "main.go", "first()", 1}, {3, "module.go", "7 hops", 3}, {2, "main.go", "first()", 1}} {
			b.GoTo(want.entry)
			h.refresh(nil)
			pane := tuitest.PlainLines(b.sourceLines(60, 10))
			if !strings.HasPrefix(pane, want.file) || !strings.Contains(pane, want.text) {
				t.Errorf("entry %d shows\n%s", want.entry, pane)
			}
			if file, line := b.subject.EditTarget(b.Run, b.focus); file != filepath.Join(dir, want.file) || line != want.line {
				t.Errorf("entry %d opens %s:%d", want.entry, file, line)
			}
		}
	}
}
