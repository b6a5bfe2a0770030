//go:build unix && medium

package main

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/runtime"
	"github.com/chromedp/chromedp"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// newBrowser starts a headless Chromium with the given window width. An uncaught JavaScript exception fails the test.
func newBrowser(t *testing.T, width int) *tab {
	suite.OnlyLong(t)
	path, err := exec.LookPath("chromium")
	if err != nil && os.Getenv("RAMAWORKSHOP_BROWSER") == "" {
		t.Skip("needs a browser: install chromium")
	}
	opts := append(chromedp.DefaultExecAllocatorOptions[:], chromedp.ExecPath(cmp.Or(path, "chromium")),
		chromedp.WindowSize(width, 800),
		// Chromium does not trust the test's certificate authority.
		chromedp.Flag("ignore-certificate-errors", true))
	ctx, cancel := chromedp.NewExecAllocator(t.Context(), opts...)
	t.Cleanup(cancel)
	ctx, cancel = chromedp.NewContext(ctx)
	t.Cleanup(cancel)
	ctx, cancel = context.WithTimeout(ctx, 5*waitLimit)
	t.Cleanup(cancel)
	if err := chromedp.Listen(ctx, func(event any) {
		if e, ok := event.(*runtime.EventExceptionThrown); ok {
			t.Errorf("the page fails: %v", e.ExceptionDetails)
		}
	}); err != nil {
		t.Fatal(err)
	}
	return &tab{t, ctx}
}

// tab is a browser tab.
type tab struct {
	*testing.T
	ctx context.Context
}

func (b *tab) do(step chromedp.Action[chromedp.Void]) {
	b.Helper()
	err := chromedp.Do(b.ctx, step)
	// Retry, because a page refresh can replace an element just before it is used.
	for range 5 {
		if err == nil || !strings.Contains(err.Error(), "Could not find node") {
			break
		}
		err = chromedp.Do(b.ctx, step)
	}
	if err != nil {
		body, _ := chromedp.Run(b.ctx, chromedp.Text(chromedp.CSS("body")))
		b.Fatalf("%v\n%s", err, body)
	}
}

// tooWide is a script that reports whether the page needs horizontal scrolling. At phone widths, it also checks each
// table.
const tooWide = `document.documentElement.scrollWidth > innerWidth ||
	innerWidth < 640 && [...document.querySelectorAll(".wide")].some(t => t.scrollWidth > t.clientWidth)`

// awaitText waits until the page contains the given text. It then checks that the page fits the window's width.
func (b *tab) awaitText(text string) {
	b.Helper()
	found, err := false, error(nil)
	for end := time.Now().Add(waitLimit); !found && time.Now().Before(end); time.Sleep(50 * time.Millisecond) {
		// Retry on errors too, because evaluation fails while the browser is navigating.
		found, err = chromedp.Run(b.ctx,
			chromedp.Evaluate[bool](fmt.Sprintf("document.body.innerText.includes(%q)", text)))
	}
	if !found {
		body, _ := chromedp.Run(b.ctx, chromedp.Text(chromedp.CSS("body")))
		b.Fatalf("%q is not to be seen, %v:\n%s", text, err, body)
	}
	wide, err := chromedp.Run(b.ctx, chromedp.Evaluate[bool](tooWide))
	if wide || err != nil {
		b.Errorf("the page with %q is wider than the window: %v, %v", text, wide, err)
	}
}

// awaitGone waits until the page no longer contains the given text.
func (b *tab) awaitGone(text string) {
	b.Helper()
	found, err := true, error(nil)
	for end := time.Now().Add(waitLimit); found && time.Now().Before(end); time.Sleep(50 * time.Millisecond) {
		found, err = chromedp.Run(b.ctx,
			chromedp.Evaluate[bool](fmt.Sprintf("document.body.innerText.includes(%q)", text)))
		found = found || err != nil
	}
	if found {
		b.Errorf("%q is to be seen, %v", text, err)
	}
}

// click clicks the link or button with the given text. A page refresh can move the element and make the click miss. An
// event listener (window.guard) cancels a missed click, and the loop retries.
func (b *tab) click(text string) {
	b.Helper()
	for range 10 {
		b.evalNumber(fmt.Sprintf(`window.wanted = %q; window.guard ??= e => {
			if (window.wanted && !e.target.closest("a, button")?.textContent.includes(wanted)) e.preventDefault()
			else window.wanted = ""
		}; addEventListener("click", guard, true); 0`, text))
		b.do(chromedp.Click(chromedp.Search(fmt.Sprintf("//*[self::a or self::button][contains(., '%s')]", text))))
		// The listener above clears window.wanted when the click hits its target. If the variable cannot be read,
		// assume that the click worked and the browser is busy loading the next page.
		if missed, err := chromedp.Run(b.ctx, chromedp.Evaluate[bool]("!!window.wanted")); err != nil || !missed {
			return
		}
	}
	b.Fatalf("ten clicks have missed %q", text)
}

// followLinks follows a series of links and checks each page.
func (b *tab) followLinks(steps ...struct{ click, sees string }) {
	b.Helper()
	for _, step := range steps {
		b.click(step.click)
		b.awaitText(step.sees)
	}
}

// evalNumber evaluates a script that returns a number.
func (b *tab) evalNumber(script string) float64 {
	b.Helper()
	n, err := chromedp.Run(b.ctx, chromedp.Evaluate[float64](script, chromedp.EvalAwaitPromise))
	if err != nil {
		b.Fatal(err)
	}
	return n
}

type navStep = struct{ click, sees string }

// TestBrowser checks that a user can navigate, see new records without reloading, and pause a topology. It runs at
// desktop and phone widths.
func TestBrowser(t *testing.T) {
	for _, width := range []int{1280, 390} {
		t.Run(fmt.Sprint(width), func(t *testing.T) {
			b := newBrowser(t, width)
			l, site := startWebCluster(t)
			b.do(chromedp.Navigate(site))
			b.awaitText("Visits <b>")
			b.followLinks(navStep{"Visits", "microbatch"}, navStep{"total", "reads *visits"},
				navStep{"Pause", "It is paused"}, navStep{"*visits", "</script> שלום"})
			l.expect("stored", "append", "Visits <b>", "*visits", `"comes later"`)
			b.awaitText("comes later")             // the page refreshes itself
			for _, n := range []string{"5", "7"} { // numbers make the topology fail
				l.expect("!the record is being retried", "append", "Visits <b>", "*visits", n)
			}
			b.followLinks(navStep{"Visits", "2 records are failing"}, navStep{"count", "Failing records"})
			skip := func() {
				b.do(chromedp.Click(chromedp.CSS(".failing summary")))
				b.awaitText("cannot be undone")
				b.click("Skip this record")
			}
			skip()
			b.awaitText("1 record is failing") // the other record is still listed
			skip()
			b.awaitGone("Failing records")
			b.followLinks(navStep{"Visits", "Topologies"})
			b.do(chromedp.Click(chromedp.CSS("#set-option summary")))
			b.awaitText("Whole module")
			b.followLinks(navStep{"$$counts", `"comes later"`}, navStep{"Workers", "running"},
				navStep{"Visits <b> 0", "Restarts"}, navStep{"Nodes", "Address"}, navStep{"node1", "node process"},
				navStep{"Conductors", "up to date"}, navStep{"Operations", "launch"})
		})
	}
}

// TestTabForAWeek checks that a page can stay open for a long time. The page must report an unreachable node and
// recover when the node returns. Its polling must leak no memory in the browser or the node.
func TestTabForAWeek(t *testing.T) {
	b := newBrowser(t, 1280)
	l, site := startWebClusterN(t, "2")
	b.do(chromedp.Navigate(site + "/nodes/node2"))
	b.awaitText("node process")
	b.followLinks(navStep{"Visits", "ready 127.0.0.1"}) // the worker's page shows its log
	refresh := func(times int) (elements, goroutines float64) {
		elements = b.evalNumber(fmt.Sprintf(`(async () => {
			for (let i = 0; i < %d; i++) await look()
			return document.querySelectorAll("*").length
		})()`, times))
		return elements, b.evalNumber(
			`fetch("/metrics").then(a => a.text()).then(t => +/^go_goroutines (\d+)/m.exec(t)[1])`)
	}
	elements, goroutines := refresh(10)
	if e, g := refresh(300); e > elements || g > goroutines+20 {
		t.Errorf("the page had %v elements, and has %v; the node had %v goroutines, and has %v", elements, e, goroutines, g)
	}
	l.expect("Killed node2", "cluster", "kill", "node2")
	b.awaitText("Cannot fetch the log from node2")
	l.expect("Started node2", "cluster", "start", "node2")
	b.awaitText("Restarts")
	l.expect("Killed node1", "cluster", "kill", "node1")
	b.awaitText("Node node1 has not responded since")
	l.expect("Started node1", "cluster", "start", "node1")
	for end := time.Now().Add(waitLimit); b.evalNumber(`+document.getElementById("lost").hidden`) == 0; {
		if time.Now().After(end) {
			t.Fatal("the page does not go on")
		}
		time.Sleep(50 * time.Millisecond)
	}
	b.awaitText("Restarts")
	l.expect("deleted its data", "destroy", "Visits <b>")
	b.awaitText(`module "Visits <b>" not found`)
}

// TestBrowserWithToken checks that the web UI asks for a token if the nodes have certificates. Changes require an admin
// token.
func TestBrowserWithToken(t *testing.T) {
	b := newBrowser(t, 390)
	site, run := startTLSNode(t, "--http", "https://127.0.0.1:0")
	token := func(role string) string {
		text, _ := run("token", "create", "--role", role, "--name", role)
		return strings.TrimSpace(text)
	}
	signIn := func(text string) {
		t.Helper()
		b.do(chromedp.SendKeys(chromedp.CSS("input[name=token]"), text))
		b.click("Sign in")
	}
	readToken := token("read") // creating a token also waits until the cluster is ready
	b.do(chromedp.Navigate(site + "/nodes/node1"))
	b.awaitText("Anyone with a certificate")
	signIn("rama_wrong")
	b.awaitText("the token is not valid")
	signIn(readToken)
	b.awaitText("This node has no workers") // signing in redirects back to /nodes/node1
	b.awaitGone("Profiles")                 // a read token cannot access profiles
	b.do(chromedp.Navigate(site + "/nodes/node1/profile/heap"))
	b.awaitText("your token has the read role")
	b.followLinks(navStep{"Sign in with another token", "Anyone with a certificate"})
	signIn(token("admin"))
	b.awaitText("Recent operations")
	b.do(chromedp.Navigate(site + "/nodes/node1"))
	b.awaitText("Profiles")
	b.followLinks(navStep{"Operations", "create token admin"})
	if out, _ := run("token", "revoke", "admin"); out == "" {
		t.Fatal("the token is not revoked")
	}
	b.awaitText("Anyone with a certificate") // the page refreshes itself
	signIn(token("append"))
	b.followLinks(navStep{"Sign out", "Anyone with a certificate"})
}

// TestBrowserBehindProxy checks that a browser signs in, submits forms and keeps refreshing the page behind a proxy.
func TestBrowserBehindProxy(t *testing.T) {
	b := newBrowser(t, 1280)
	node, token := startPrefixedNode(t)
	b.do(chromedp.Navigate(startProxy(t, node, true).URL + proxyPrefix + "/"))
	b.do(chromedp.SendKeys(chromedp.CSS("input[name=token]"), token))
	b.followLinks(navStep{"Sign in", "Throughput"}, navStep{"Visits", "microbatch"}, navStep{"total", "reads *visits"},
		navStep{"Pause", "It is paused"})
	status := b.evalNumber(
		`fetch(document.querySelector("meta[name=root]").content + "rest/Visits%20a%2Fb/depot/*visits/append",
		{method: "POST", headers: {"Content-Type": "application/json"}, body: '{"data": "home"}'}).then(r => r.status)`)
	if status != http.StatusOK {
		t.Errorf("an append gets %v", status)
	}
	b.awaitText("a lag of 1 record in 1 of 4 partitions") // the page refreshes itself
	b.followLinks(navStep{"Sign out", "Anyone with a certificate"})
}
