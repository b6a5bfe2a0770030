package tui

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/pane"
)

// TestTabsAreSeparated focuses each of eight tabs in turn, and clicks both ends of every title.
func TestTabsAreSeparated(t *testing.T) {
	runTogether := regexp.MustCompile(`[a-z][ ▸][1-9A] `)
	for _, w := range []int{80, 87, 95} {
		b := newHarness(t, w, 24).open("sign-up").bench()
		b.addClusterPane()
		b.Output = "printed" // an empty Journal has no tab
		y := b.layout().tabs.y
		all := slices.DeleteFunc(b.paneIDs(), func(id pane.ID) bool { return id == pane.Cost })
		for _, from := range all {
			for _, to := range all {
				title := b.find(to).Title()
				for _, cell := range []int{0, len(title) - 1} {
					b.turnTo(from)
					line := ansi.Strip(b.tabLine(w))
					left, _, found := strings.Cut(line, title)
					if !found || runTogether.MatchString(line) {
						t.Fatalf("%q is not a separate tab in %q", title, line)
					}
					b.clickPanes(b.layout(), clickMsg{draw.Width(left) + cell, y})
					if b.focus != to {
						t.Fatalf("a click on cell %d of %q in %q focuses %s", cell, title, line, b.focus)
					}
				}
			}
		}
	}
}
