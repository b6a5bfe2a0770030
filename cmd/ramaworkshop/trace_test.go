//go:build unix && medium

package main

import (
	"fmt"
	"html"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// TestTracePage enables tracing in the web UI. It checks that the next record's trace appears as text and as a diagram,
// in wide and narrow windows.
func TestTracePage(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	l, site := startWebCluster(t)
	traces := site + "/modules/" + url.PathEscape("Visits <b>")
	get := func(path string) string {
		t.Helper()
		r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, path, nil)
		if err != nil {
			t.Fatal(err)
		}
		// X-Again marks the request as an automatic refresh. The server then gives the workers more time to reply.
		r.Header.Set("X-Again", "1")
		answer, err := http.DefaultClient.Do(r)
		if err != nil {
			t.Fatal(err)
		}
		defer answer.Body.Close()
		b, err := io.ReadAll(answer.Body)
		if err != nil || answer.StatusCode != http.StatusOK {
			t.Fatalf("%s answers %d, %v: %s", path, answer.StatusCode, err, b)
		}
		return string(b)
	}
	if body := get(traces + "/traces"); !strings.Contains(body, "No traces yet") {
		t.Errorf("before anything is traced:\n%s", body)
	}
	set, err := http.PostForm(traces+"/options", url.Values{"of": {"*visits"}, "option": {"depot.trace.one.in"}, "value": {"1"}})
	if err != nil || set.StatusCode != http.StatusOK {
		t.Fatal(set, err)
	}
	set.Body.Close()
	l.expect("stored and processed", "append", "Visits <b>", "*visits", fmt.Sprintf("%q", untrustedText))
	link := regexp.MustCompile(`href="([^"]*depot=%2Avisits[^"]*)"`)
	var traceURL string
	for end := time.Now().Add(waitLimit); ; time.Sleep(50 * time.Millisecond) {
		list := get(traces + "/traces")
		m := link.FindStringSubmatch(list)
		if m != nil && strings.Contains(list, "processed") { // both topologies have processed the record
			if strings.Contains(list, "<script>document") || !strings.Contains(list, html.EscapeString("<script>document")) {
				t.Errorf("the key is not there as text:\n%s", list)
			}
			traceURL = site + html.UnescapeString(m[1])
			break
		}
		if time.Now().After(end) {
			t.Fatalf("the record is not there, or not processed:\n%s", list)
		}
	}
	body := get(traceURL)
	for end := time.Now().Add(waitLimit); !strings.Contains(body, "total starts processing") && time.Now().Before(end); {
		// Poll, because the microbatch topology does not process the record immediately.
		time.Sleep(50 * time.Millisecond)
		body = get(traceURL)
	}
	for _, want := range []string{
		"Record stored", "count starts processing", "count runs an event at visits.go", "HashPartition at visits.go", "total starts processing",
		"Acknowledgment sent to the client", `<rect class="event"`, "Task ", "worker 0, node1",
	} {
		if !strings.Contains(body, want) {
			t.Errorf("the way of the record has no %q:\n%s", want, body)
		}
	}
	if body := get(traces + "/traces?depot=*visits&partition=x&offset=99"); !strings.Contains(body, "There is no trace") {
		t.Errorf("a record without a trace:\n%s", body)
	}
	t.Run("browser", func(t *testing.T) { checkTraceFits(t, traceURL) })
}

// checkTraceFits checks that the trace page at the given URL fits both a wide and a narrow window.
func checkTraceFits(t *testing.T, traceURL string) {
	for _, width := range []int{1280, 390} {
		ctx := newBrowser(t, width).ctx
		if err := chromedp.Do(ctx, chromedp.Navigate(traceURL)); err != nil {
			t.Fatal(err)
		}
		// Check that the diagram's style sheet has been applied, and that nothing is wider than the window.
		ok, err := chromedp.Run(ctx, chromedp.Evaluate[bool](`document.documentElement.scrollWidth <= innerWidth &&
			[...document.querySelectorAll(".way rect")].every(r => r.getBoundingClientRect().right <= innerWidth) &&
			document.querySelector(".way svg").getBoundingClientRect().width > 150`))
		if !ok || err != nil {
			t.Errorf("%d wide, the page does not fit: %v", width, err)
		}
	}
}

// forwarderSource is the source code of two modules. The module "After" reads the *visits depot and appends each record
// to a depot of the module "Log".
const forwarderSource = `package after

import . "github.com/ramaworkshop/ramaworkshop/rama"

var Log = Module("Log", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*lines", Random)
	topologies.Stream("read").Source("*lines", "*line")
})

var After = Module("After", func(setup *Setup, topologies *Topologies) {
	setup.MirrorDepot("*seen", "Visits <b>", "*visits")
	setup.MirrorDepot("*lines", "Log", "*lines")
	topologies.Stream("write").Source("*seen", "*page",
		HashPartitionOf("*lines", "*page"),
		DepotAppend("*lines", "*page"),
	)
})
`

// TestTraceOverModules checks the links between trace pages for a record that passes through three modules.
func TestTraceOverModules(t *testing.T) {
	b := newBrowser(t, 1280)
	l, site := startWebCluster(t)
	source := filepath.Join(t.TempDir(), "after.go")
	if err := os.WriteFile(source, []byte(forwarderSource), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, module := range []string{"Log", "After"} {
		l.expect("is running", "deploy", "--action", "launch", "--source", source, "--module", module, "--tasks", "2")
	}
	l.expect("", "set-option", "Visits <b>", "*visits", "depot.trace.one.in", "1")
	l.expect("stored and processed", "append", "Visits <b>", "*visits", `"/far"`)
	b.do(chromedp.Navigate(site + "/modules/After/traces"))
	b.awaitText("processed")
	b.followLinks(navStep{"*seen", "DepotAppend appends to *lines"},
		navStep{"*lines", "appended while processing *seen"},
		navStep{"*seen", "Record received from *visits"},
		navStep{"*visits", "The trace continues in another module, as *seen"})
}
