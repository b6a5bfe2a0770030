package tui

import (
	"strings"
	"testing"

	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/runview"
)

// The widths of these words depend on whether code points or graphemes are measured.
func TestOneMeasureOfWidth(t *testing.T) {
	b := &workbench{Run: &runview.Run{Kind: runview.Graded}}
	for _, word := range []string{"किताबें", "👨‍👩‍👧", "❤️❤️", "น้ำ"} {
		title := strings.Repeat(word, 4)
		for fill, fits := range map[int]bool{8: false, 9: true} {
			got := b.withRunName(title+"x"+strings.Repeat("─", fill), "─")
			if strings.Contains(got, "graded") != fits {
				t.Errorf("a title with %d free cells is %q", fill, got)
			}
		}
		sentence := "**Difference from Rama.** " + title + "."
		note := lessonOf(t, "# T\n> "+sentence+" And\n>\n> more.", "").Page().Parts[0]
		got := ansi.Strip(new(lessonView).foldedNote(note, 200)[0])
		if want := "│ " + strings.ReplaceAll(sentence, "*", "") + " …"; got != want {
			t.Errorf("the first sentence is %q, want %q", got, want)
		}
		text := strings.Repeat(word+" ", 20) + "end"
		styled := draw.WrapStyled(draw.Title.Render(text), 20)
		if got, want := ansi.Strip(strings.Join(styled, "\n")), strings.Join(draw.WrapStyled(text, 20), "\n"); got != want {
			t.Errorf("a style changes the line breaks from %q to %q", want, got)
		}
		for _, line := range styled {
			if draw.Width(line) > 20 || line == ansi.Strip(line) {
				t.Errorf("the line %q is too wide, or has lost its style", line)
			}
		}
	}
}
