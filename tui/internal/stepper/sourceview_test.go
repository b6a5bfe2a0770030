package stepper

import (
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/tuitest"
)

// TestLacks checks that SourceFile.IsElsewhere recognizes a position outside the learner's file, such as one in
// grader.go.
func TestLacks(t *testing.T) {
	s := NewSourceFile("main.go", "package main\n")
	for at, want := range map[string]bool{"main.go:9:1": false, "grader.go:9:1": true, "": false} {
		if got := s.IsElsewhere(at); got != want {
			t.Errorf("%q: %v", at, got)
		}
	}
}

func TestSourceOmitsSharedIndentation(t *testing.T) {
	body := strings.Repeat("\t\tIf(a,\n\n\t\t\tEmit(first, second, third, fourth)),\n", 3)
	s := NewSourceFile("main.go", "func f() {\n"+body+"}")
	for h := 2; h < 14; h++ {
		for mark := range 12 {
			v, least := SourceView{Mark: mark}, 99
			rows := v.Render(30+h, h, s, NewTravel(nil))
			for _, row := range rows {
				if code := draw.DropLeft(row, len("  11  ")); !draw.IsBlank(code) {
					least = min(least, indentOf(code))
				}
			}
			if least != 0 || v.Below && len(rows) < h {
				t.Errorf("line %d in %d rows:\n%s", mark, h, tuitest.PlainLines(rows))
			}
		}
	}
}
