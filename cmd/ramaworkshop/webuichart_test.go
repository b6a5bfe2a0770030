//go:build unix && medium

package main

import (
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// awaitTooltip waits until the chart tooltip matches a JavaScript regular expression.
func (b *tab) awaitTooltip(pattern string) {
	b.Helper()
	script := fmt.Sprintf(`+(tip => /%s/.test(tip.hidden ? "hidden" : tip.textContent))(document.getElementById("tip"))`, pattern)
	if !eventually(func() bool { return b.evalNumber(script) == 1 }) {
		text, _ := chromedp.Run(b.ctx, chromedp.Evaluate[string](`document.getElementById("tip").outerHTML`))
		b.Fatalf("the tooltip does not match %s: %s", pattern, text)
	}
}

// TestBrowserCharts checks that a chart shows the value that is selected with the pointer or the arrow keys. The
// tooltip must use the browser's time zone and survive page refreshes.
func TestBrowserCharts(t *testing.T) {
	suite.OnlyLong(t)
	t.Setenv("TZ", "UTC")
	l, site := startWebCluster(t)
	// startWebCluster has appended one record. Wait until that record is processed, so that the lag starts at 0.
	l.awaitPage("/", `"Lag"><span>0<`)
	l.expect("Monitoring is running", "deploy", "--action", "launch", "--system-module", "monitoring", "--tasks", "1")
	l.expect("", "pause-topology", "Visits <b>", "total")
	for range 3 {
		l.expect("stored", "append", "Visits <b>", "*visits", `"home"`)
	}
	t.Setenv("TZ", "Asia/Kolkata")
	b := newBrowser(t, 390)
	b.do(chromedp.Navigate(site + "/modules/" + url.PathEscape("Visits <b>") + "/topologies/total?window=5m"))
	b.awaitText("UTC+05:30")
	b.awaitText("a lag of 3 records in 1 of 4 partitions")
	if !eventually(func() bool {
		return b.evalNumber(`+(document.querySelectorAll("figure")[1]?.querySelector("b")?.textContent === "3")`) == 1
	}) {
		t.Fatal("the chart does not show the lag")
	}

	const lag = `document.querySelectorAll(".plot")[1]`
	b.evalNumber(lag + `.scrollIntoView({block: "center"}), 0`)
	box := func(field string) float64 { return b.evalNumber(lag + ".getBoundingClientRect()." + field) }
	b.do(chromedp.MouseEvent("mouseMoved", box("left")+2, box("top")+20))
	b.awaitTooltip(`^\d\d:\d\d:\d0 \S+\nno data$`) // the left edge is five minutes ago, before there was any data
	b.do(chromedp.MouseEvent("mouseMoved", 1, 1))
	b.awaitTooltip("^hidden$")

	b.evalNumber(lag + ".focus(), 0")
	b.awaitTooltip(`\n3$`)
	b.do(chromedp.KeyEvent(kb.Home))
	b.awaitTooltip(`\nno data$`)
	b.do(chromedp.KeyEvent("\t"))
	b.awaitTooltip(`\nmedian: .*\np99: `)

	b.evalNumber(`document.querySelector(".bars .plot").focus(), 0`)
	b.do(chromedp.KeyEvent(kb.ArrowRight))
	b.evalNumber("look().then(() => 0)")
	b.awaitTooltip(`^Partition 1\n[03]$`)
	// awaitText also checks the page's width, so it fails if the tooltip makes the page wider than the window.
	b.awaitText("Lag per partition")
	b.do(chromedp.KeyEvent(kb.Escape))
	b.awaitTooltip("^hidden$")

	b.followLinks(navStep{"Modules", "Sparklines"})
	if !eventually(func() bool {
		return b.evalNumber(`document.querySelectorAll("tr[id*=Visits] .spark").length`) == 5
	}) {
		t.Error("the first page has no sparklines")
	}
}

// TestFirstPageCountsReplicas checks that the overview page sums its metrics over all replicas. When a node is down,
// the sums must be marked as lower bounds (≥). The monitoring module is not running in this test.
func TestFirstPageCountsReplicas(t *testing.T) {
	suite.OnlyLong(t)
	t.Parallel()
	l := newLearner(t)
	l.startCluster(3)
	source := filepath.Join(t.TempDir(), "visits.go")
	if err := os.WriteFile(source, []byte(webVisitsSource), 0o600); err != nil {
		t.Fatal(err)
	}
	l.expect("is running", "deploy", "--action", "launch", "--source", source, "--tasks", "2", "--threads", "1",
		"--workers", "1", "--replication-factor", "3")
	l.awaitPage("/", `"Lag"><span>0<.*"Disk"><span>[\d.]+ .?B</span><small>3 replicas<.*"Memory"><span>[\d.]+ .?B</span>`)
	l.expect("Killed node3", "cluster", "kill", "node3")
	l.awaitPage("/", `class="attention".*"Memory"><span>≥ [\d.]+ .?B</span><small>2 of 3 replicas<`)
}
