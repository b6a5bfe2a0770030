//go:build unix

package main

import (
	"cmp"
	"context"
	"fmt"
	"html"
	"io"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/chromedp/cdproto/runtime"
	"github.com/chromedp/chromedp"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

const webVisitsSource = `package visits

import . "github.com/ramaworkshop/ramaworkshop/rama"
import "github.com/ramaworkshop/ramaworkshop/rama/aggs"
import "github.com/ramaworkshop/ramaworkshop/rama/ops"

var Visits = Module("Visits <b>", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*visits", HashBy(ops.Identity))
	s := topologies.Stream("count")
	s.DeclarePState("$$counts", MapSchema(String, Long))
	s.Source("*visits", "*page",
		HashPartition("*page"),
		LocalTransform("$$counts", Key("*page"), NilToVal(0), Term(ops.Inc)),
	)
	m := topologies.Microbatch("total")
	m.DeclarePState("$$total", MapSchema(Long, Long))
	m.Source("*visits", "%batch",
		Invoke("%batch").Out("*page"),
		ops.Count("*page").Out("*length"),
		HashPartition("*length"),
		Compound("$$total", M{"*length": aggs.Count()}),
	)
})
`

const untrustedText = `<script>document.title="no text"</script> שלום`

// startWebCluster starts a one-node cluster for web UI tests. It launches a module and appends a record. To test
// escaping, the module's name and the record both contain HTML.
func startWebCluster(t *testing.T) (l *learner, site string) {
	return startWebClusterN(t, "1")
}

// startWebClusterN prepares a cluster for web UI tests. It starts the given number of nodes, launches a module with one
// worker per node, and appends a record.
func startWebClusterN(t *testing.T, nodes string) (l *learner, site string) {
	l = newLearner(t)
	count, err := strconv.Atoi(nodes)
	if err != nil {
		t.Fatal(err)
	}
	l.startCluster(count)
	source := filepath.Join(t.TempDir(), "visits.go")
	if err := os.WriteFile(source, []byte(webVisitsSource), 0o600); err != nil {
		t.Fatal(err)
	}
	l.expect("is running", "deploy", "--action", "launch", "--source", source, "--tasks", "4", "--threads", nodes,
		"--workers", nodes)
	l.expect("stored and processed", "append", "Visits <b>", "*visits", fmt.Sprintf("%q", untrustedText))
	return l, l.baseURL()
}

// TestPages checks that every linked page exists and escapes user data.
func TestPages(t *testing.T) {
	t.Parallel()
	l, site := startWebCluster(t)
	l.expect("Monitoring is running", "deploy", "--action", "launch", "--system-module", "monitoring", "--tasks", "1")
	get := func(path string) (int, string) {
		r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, site+path, nil)
		if err != nil {
			t.Fatal(path, err)
		}
		// X-Again marks the request as an automatic refresh. The server then gives the workers more time to reply.
		r.Header.Set("X-Again", "1")
		answer, err := http.DefaultClient.Do(r)
		if err != nil {
			t.Fatal(err)
		}
		defer answer.Body.Close()
		b, err := io.ReadAll(answer.Body)
		if err != nil {
			t.Fatal(path, err)
		}
		return answer.StatusCode, string(b)
	}
	links := regexp.MustCompile(`(?:href|src)="([^"#]+)`)
	seen, shown := map[string]bool{"/": true}, 0
	for next := []string{"/"}; len(next) > 0; next = next[1:] {
		code, body := get(next[0])
		if code != http.StatusOK || len(body) > 150_000 {
			t.Errorf("%s answers %d with %d bytes", next[0], code, len(body))
		}
		if strings.Contains(body, "<script>document") || strings.Contains(body, "Visits <b>") {
			t.Errorf("%s has what users wrote as HTML", next[0])
		}
		if strings.Contains(next[0], "/profile/") != strings.HasPrefix(body, "\x1f\x8b") {
			t.Errorf("%s is %.100q", next[0], body)
		}
		if strings.Contains(body, html.EscapeString("<script>document.title=")) {
			shown++
		}
		for _, m := range links.FindAllStringSubmatch(body, -1) {
			to := html.UnescapeString(m[1])
			if strings.HasPrefix(to, "?") {
				to, _, _ = strings.Cut(next[0], "?")
				to += html.UnescapeString(m[1])
			}
			if strings.HasSuffix(to, "/profile/cpu") {
				to += "?seconds=1"
			}
			if !seen[to] {
				seen[to] = true
				next = append(next, to)
			}
		}
	}
	if shown < 2 || len(seen) < 10 {
		t.Errorf("the record is on %d pages of %d", shown, len(seen))
	}
	log := "/modules/" + url.PathEscape("Visits <b>") + "/workers/0?find="
	if _, body := get(log + "READY"); !strings.Contains(body, "ready 127.0.0.1") || strings.Contains(body, "incarnation") {
		t.Errorf("the lines with READY are %s", body)
	}
	if _, body := get(log + "nothing"); !strings.Contains(body, "No lines contain “nothing”") {
		t.Errorf("the lines with nothing are %s", body)
	}
	for _, f := range []struct{ pstate, key, want string }{
		{"$$counts", untrustedText, "<dd><code>1</code></dd>"},
		{"$$counts", "none", "Key <code>none</code> was not found on any task"},
		{"$$total", fmt.Sprint(utf8.RuneCountInString(untrustedText)), "<dd><code>1</code></dd>"},
		{"$$total", "none", "the key must be a Long, but got none"},
	} {
		at := "/modules/" + url.PathEscape("Visits <b>") + "/pstates/" + f.pstate + "?" + url.Values{"key": {f.key}}.Encode()
		if _, body := get(at); !strings.Contains(body, f.want) {
			t.Errorf("%s at %s is %s", f.pstate, f.key, body)
		}
	}
	for path, code := range map[string]int{
		"/modules/" + url.PathEscape("Visits <b>") + "/workers/1": 404, "/nodes/node1/profile/all": 400,
		"/nodes/node1/profile/cpu?seconds=999": 400, "/nodes/none/profile/heap": 404,
		"/modules/None": 404, "/modules/" + url.PathEscape("Visits <b>") + "/depots/*none": 404, "/none": 404,
	} {
		if got, body := get(path); got != code || !strings.Contains(body, "All modules") {
			t.Errorf("%s answers %d", path, got)
		}
	}
	// Append a number, which makes the topology fail. The overview page must link to the failing record.
	l.expect("!the record is being retried", "append", "Visits <b>", "*visits", "5")
	wantLink := `topologies/count">Topology count of Visits &lt;b&gt;</a>: 1 record is failing`
	for deadline := time.Now().Add(waitLimit); ; time.Sleep(200 * time.Millisecond) {
		_, body := get("/")
		if strings.Contains(body, wantLink) {
			break
		}
		if time.Now().After(deadline) {
			t.Fatalf("the first page does not lead to what fails: %s", body)
		}
	}
	r, err := http.NewRequestWithContext(t.Context(), http.MethodPost, site+"/modules/x/options", http.NoBody)
	if err != nil {
		t.Fatal(err)
	}
	r.Header.Set("Sec-Fetch-Site", "cross-site")
	if answer, err := http.DefaultClient.Do(r); err != nil || answer.StatusCode != http.StatusForbidden {
		t.Errorf("a form of another site gets %v, %v", answer, err)
	} else {
		answer.Body.Close()
	}
}

// earlyExitSource is a module whose workers exit during startup.
const earlyExitSource = `package early

import . "github.com/ramaworkshop/ramaworkshop/rama"

var Early = Module("Early", func(setup *Setup, topologies *Topologies) {
	setup.DeclareTaskGlobal("*cache", func(task int) any { panic("out of luck") })
})
`

// TestLogOfFailedLaunch checks the "View log" link of a failed launch in the web UI. The link must lead to the failed
// worker's log, even after the module has been destroyed.
func TestLogOfFailedLaunch(t *testing.T) {
	t.Parallel()
	l := newLearner(t)
	l.startCluster(2)
	source := filepath.Join(t.TempDir(), "early.go")
	if err := os.WriteFile(source, []byte(earlyExitSource), 0o600); err != nil {
		t.Fatal(err)
	}
	l.expect("!out of luck", "deploy", "--action", "launch", "--source", source, "--tasks", "2", "--threads", "2",
		"--workers", "2")
	link := regexp.MustCompile(`<a href="([^"]+)">View log</a>`)
	follow := func(page string) {
		t.Helper()
		m := link.FindStringSubmatch(l.get(page))
		if m == nil {
			t.Fatalf("%s leads to no log: %s", page, l.get(page))
		}
		to := html.UnescapeString(m[1])
		log := l.get(to, "X-Again", "1")
		if !strings.Contains(log, "panic: out of luck") || !strings.Contains(log, "-- ") {
			t.Errorf("%s leads to %s: %s", page, to, log)
		}
		if found := l.get(to+"&find=luck", "X-Again", "1"); strings.Contains(found, "-- ") || !strings.Contains(found, "out of luck") {
			t.Errorf("the lines with luck are %s", found)
		}
	}
	follow("/operations")
	follow("/modules/Early")
	l.expect("deleted its data", "destroy", "Early")
	follow("/")
	for _, wrong := range []string{"0/log", "0/log?node=node9", "x/log?node=node1"} {
		if answer := l.get("/modules/Early/workers/" + wrong); !strings.HasPrefix(answer, "404 ") {
			t.Errorf("%s: %s", wrong, answer)
		}
	}
}

// newBrowser starts a headless Chromium with the given window width. An uncaught JavaScript exception fails the test.
func newBrowser(t *testing.T, width int) *tab {
	suite.OnlyLong(t)
	path, err := exec.LookPath("chromium")
	if err != nil && os.Getenv("RAMAWORKSHOP_BROWSER") == "" {
		t.Skip("there is no chromium")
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
			b.followLinks(navStep{"Visits", "2 records failing"}, navStep{"count", "Failing records"})
			skip := func() {
				b.do(chromedp.Click(chromedp.CSS(".failing summary")))
				b.awaitText("cannot be undone")
				b.click("Skip this record")
			}
			skip()
			b.awaitText("1 record failing") // the other record is still listed
			skip()
			b.awaitGone("Failing records")
			b.followLinks(navStep{"Visits", "Topologies"})
			b.do(chromedp.Click(chromedp.CSS("#set-option summary")))
			b.awaitText("Whole module")
			b.followLinks(navStep{"$$counts", `"comes later"`}, navStep{"Workers", "running"},
				navStep{"Visits", "Restarts"}, navStep{"Nodes", "Address"}, navStep{"node1", "node process"},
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
