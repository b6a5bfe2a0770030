package tui

import (
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/live/clustercmd"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/subject"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/tuitest"
)

func TestHelpOnACluster(t *testing.T) {
	h := newHarness(t, 80, 24).open(countsID)
	check := func(b *workbench, absent ...string) {
		t.Helper()
		b.conn.data.Update(newFakeCluster().sample("Words"))
		b.conn.showData()
		if h.keys.find("m", h.scope()).isOffered() {
			t.Errorf("the footer of %s can offer the next launch", b.title())
		}
		text := tuitest.PlainLines(helpLines(h.keys, h.scope(), 200))
		for _, a := range new(openPalette(h.scope())).actions(h.keys) {
			text += "\n" + a.long
		}
		for _, word := range append(absent, "step back", "inject", "or pause", "rerun", "a hop", "microbatch") {
			if strings.Contains(text, word) {
				t.Errorf("%s lists %q:\n%s", b.title(), word, text)
			}
		}
		for _, word := range []string{"next module", "focus pane 3", "as a table", "a new record", "quit"} {
			if !strings.Contains(text, word) {
				t.Errorf("%s lacks %q:\n%s", b.title(), word, text)
			}
		}
	}
	check(h.bench())
	b := newWorkbench(h.window, subject.NewCluster(clustercmd.Target{Dir: t.TempDir()}, "", false), inspectTiling)
	h.window.open(b)
	b.addClusterPane()
	check(b, "quiz", "Main", "focus pane 4", "1 2 3 4")
}
