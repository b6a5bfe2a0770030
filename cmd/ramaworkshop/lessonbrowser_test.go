//go:build unix && medium

package main

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"
)

// handoutFaults is a script that lists what is wrong with an open handout. A diagram's "┃" must all be in one column.
const handoutFaults = `(() => {
	const all = selector => [...document.querySelectorAll(selector)]
	const edges = all(".w1").filter(e => e.textContent == "┃").map(e => e.getBoundingClientRect().x)
	const isPaper = matchMedia("print").matches
	const start = e => e.outerHTML.slice(0, 200)
	const isWide = e => e.scrollWidth > e.clientWidth
	const isTiny = e => parseFloat(getComputedStyle(e).fontSize) < 12
	all("details").forEach(e => e.open = true)
	return [
		...all(isPaper ? "html, pre, table" : "html").filter(isWide).map(e => "clipped: " + start(e)),
		...all("pre, table").filter(e => isWide(e) && getComputedStyle(e).overflowX != "auto")
			.map(e => "cannot be scrolled: " + start(e)),
		...all("body *").filter(e => !isPaper && isTiny(e)).map(e => "below 12 pixels: " + start(e)),
		...all(".back").filter(e => e.checkVisibility() == isPaper).map(e => "wrong visibility: " + start(e)),
		...all("a[href^='#']").filter(a => !document.getElementById(a.hash.slice(1))).map(a => "dead link: " + a.hash),
		...all("script, [src], [href^=javascript]").map(e => "active: " + e.outerHTML),
		...edges.filter(x => Math.abs(x - edges[0]) > 1).map(x => "misaligned by " + (x - edges[0])),
	]
})()`

// TestHandoutInBrowser opens the built-in course and an awkward one at the widths of phones, a projector and paper.
func TestHandoutInBrowser(t *testing.T) {
	b := newBrowser(t, 1280)
	long := strings.Repeat("x", 200)
	awkward := "# <script>f()</script>\n[a](javascript:f()) ![a](a.png) [a](next) " + long +
		"\n\n- item\n  ```\n  abcdef┃" + long + "\n  ─▶✗⇒◀─┃\n  日本🙂┃\n  ```\n\n```go\n" + long + "\n```\n\n" +
		strings.Repeat("| heading ", 16) + "|\n" + strings.Repeat("|---", 16) + "|\n| " + long + " |"
	for _, page := range []string{
		handoutPage(t, wholeCourse(), "full"), handoutPage(t, courseWithLesson(t, awkward, ""), "full"),
	} {
		file := filepath.Join(t.TempDir(), "handout.html")
		if err := os.WriteFile(file, []byte(page), 0o600); err != nil {
			t.Fatal(err)
		}
		b.do(chromedp.Navigate("file://" + file))
		for _, view := range []struct {
			media string
			width int64
		}{
			{"screen", 360}, {"screen", 390}, {"screen", 1920},
			{"print", 657}, // A4 without the margins
		} {
			b.do(chromedp.EmulateViewport(view.width, 800))
			_, err := chromedp.Call(b.ctx, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{Media: view.media})
			if err != nil {
				t.Fatal(err)
			}
			if faults, err := chromedp.Run(b.ctx, chromedp.Evaluate[[]string](handoutFaults)); err != nil || len(faults) > 0 {
				t.Errorf("%v: %v\n%s", view, err, strings.Join(faults, "\n"))
			}
		}
	}
	b.awaitText("<script>f()</script>")
	pdf, err := chromedp.Run(b.ctx, chromedp.PrintToPDF())
	if pages := len(regexp.MustCompile(`/Type /Page\b`).FindAll(pdf, -1)); err != nil || pages != 3 {
		t.Errorf("the contents and two short chapters take %d pages, want 3 (%v)", pages, err)
	}
}
