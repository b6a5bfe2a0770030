package tui

import (
	"image/color"
	"strings"
	"testing"

	"github.com/charmbracelet/colorprofile"
	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

func TestOverlayDimsTheScreen(t *testing.T) {
	for name, theme := range map[string]*draw.Theme{
		"no color": draw.NewTheme(colorprofile.ASCII, nil),
		"light":    draw.NewTheme(colorprofile.TrueColor, color.White),
		"dark":     draw.NewTheme(colorprofile.ANSI256, color.Black),
	} {
		h := newHarness(t, 80, 24).open(countsID)
		h.theme = theme
		isDim := func(y int) bool {
			line := strings.Split(h.content, "\n")[y]
			return line != ansi.Strip(line) && line == theme.Apply(draw.Muted.Render(ansi.Strip(line)))
		}
		if h.press("?"); !isDim(0) || isDim(2) || isDim(h.h-1) {
			t.Errorf("%s: the title must be dim, but not the help or the footer:\n%q", name, h.content)
		}
		if h.press("esc"); isDim(0) {
			t.Errorf("%s: the title stays dim", name)
		}
	}
}
