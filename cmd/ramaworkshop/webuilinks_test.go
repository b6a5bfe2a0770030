//go:build unix

package main

import (
	"fmt"
	"html"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

const linkedModulesSource = `package linked

import . "github.com/ramaworkshop/ramaworkshop/rama"
import "github.com/ramaworkshop/ramaworkshop/rama/aggs"

type Reading struct {
	Meter string
	N     int64
}

var Meters = Module("Meters", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*readings", HashBy("meter"))
	s := topologies.Stream("shares")
	s.DeclarePState("$$shares", MapSchema(String, Long))
	s.Source("*readings", "*r",
		Call(func(r Reading) int64 { return 100 / r.N }, "*r").Out("*share"),
		Call(func(r Reading) string { return r.Meter }, "*r").Out("*meter"),
		LocalTransform("$$shares", Key("*meter"), TermVal("*share")),
	)
	m := topologies.Microbatch("totals")
	m.DeclarePState("$$totals", MapSchema(String, Long))
	m.Source("*readings", "%batch",
		Invoke("%batch").Out(Keys("*meter")),
		Compound("$$totals", M{"*meter": aggs.Count()}),
	)
	topologies.Query("share", In("*meter"), "*share",
		HashPartition("*meter"),
		LocalSelect("$$shares", Key("*meter")).Out("*share"),
		OriginPartition(),
	)
})

var Reports = Module("Reports", func(setup *Setup, topologies *Topologies) {
	setup.MirrorDepot("*theirs", "Meters", "*readings")
	setup.MirrorPState("$$theirShares", "Meters", "$$shares")
	topologies.Stream("copy").Source("*theirs", Keys("*n"),
		Call(func(n int64) int64 { return 100 / n }, "*n").Out("*share"),
	)
})
`

// visitor is a user of the web UI who has launched linkedModulesSource.
type visitor struct {
	*testing.T
	site   string
	client http.Client
}

// newVisitor starts a cluster with failing records, both in a depot and in its mirror. A cluster of several nodes
// requires tokens, and the visitor signs in.
func newVisitor(t *testing.T, nodes int) *visitor {
	var tls []string
	if nodes > 1 {
		tls = []string{"--tls-dir", filepath.Join(t.TempDir(), "tls")}
	}
	run := func(args ...string) string {
		t.Helper()
		var stderr strings.Builder
		cmd := exec.CommandContext(t.Context(), "ramaworkshop", append(args, tls...)...)
		cmd.Stderr = &stderr
		out, err := cmd.Output()
		if err != nil {
			t.Fatalf("%v: %v: %s%s", args, err, out, &stderr)
		}
		return strings.TrimSpace(string(out))
	}
	if nodes > 1 {
		run("tls", "init")
	}
	count := fmt.Sprint(nodes)
	flags := append([]string{"--bootstrap-expect", count}, tls...)
	first := startNode(t, "node1", flags...)
	for i := 2; i <= nodes; i++ {
		startNode(t, fmt.Sprint("node", i), append(flags, "--join", first.gossip)...)
	}
	cluster, source := "--cluster="+first.address, sourceFile(t, "linked.go", linkedModulesSource)
	run("deploy", cluster, "--action", "launch", "--system-module", "monitoring", "--tasks", "1")
	for _, module := range []string{"Meters", "Reports"} {
		run("deploy", cluster, "--action", "launch", "--source", source, "--module", module, "--tasks", "4",
			"--threads", count, "--workers", count)
	}
	run("set-option", cluster, "Meters", "*readings", "depot.trace.one.in", "2")
	records := `[{"meter": "a", "n": 1}, {"meter": "a", "n": 0}, {"meter": "a", "n": 2}, {"meter": "b", "n": 4}]`
	run("append", cluster, "Meters", "*readings", "--type", "Reading", "--ack", "stored",
		"--file", sourceFile(t, "records.json", records))

	v := &visitor{T: t, site: regexp.MustCompile(`(http://\S+) +web UI`).FindStringSubmatch(first.output())[1]}
	v.client.Jar, _ = cookiejar.New(nil) // never fails
	if nodes > 1 {
		v.await("/", "^401 ")
		token := run("token", "create", cluster, "--role", "admin")
		v.send("/sign-in", url.Values{"token": {token}})
	}
	v.await("/modules/Meters/topologies/shares", "offset 1</a>")
	v.await("/modules/Reports/topologies/copy", "offset 1</a>")
	return v
}

// send requests a route, or posts a form to it. It returns the URL after any redirects, and the status and the body.
func (v *visitor) send(route string, form url.Values) (*url.URL, string) {
	v.Helper()
	method := http.MethodGet
	if form != nil {
		method = http.MethodPost
	}
	r, err := http.NewRequestWithContext(v.Context(), method, v.site+route, strings.NewReader(form.Encode()))
	if err != nil {
		v.Fatal(err)
	}
	r.Header.Set("X-Again", "1")
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	answer, err := v.client.Do(r)
	if err != nil {
		v.Fatal(err)
	}
	defer answer.Body.Close()
	b, err := io.ReadAll(answer.Body)
	if err != nil {
		v.Fatal(err)
	}
	return answer.Request.URL, fmt.Sprint(answer.StatusCode, " ", string(b))
}

// await requests a route until the response matches a regular expression.
func (v *visitor) await(route, want string) (at *url.URL, page string) {
	v.Helper()
	pattern := regexp.MustCompile("(?s)" + want)
	if !eventually(func() bool { at, page = v.send(route, nil); return pattern.MatchString(page) }) {
		v.Fatalf("%s does not match %s: %s", route, want, page)
	}
	return at, page
}

// linkTargets maps the text of a link to what its target must show. The first entry that matches applies. In a target,
// $1 stands for the first group of the text.
var linkTargets = [][2]string{
	{`(5 minutes|hour|day|week|month|year)`, `aria-current="true">$1<`},
	{`Last 5 minutes: .*`, `aria-current="true">5 minutes<`},
	{`\*\w+, partition (\d+), offset (\d+)`,
		`<h1><code>\*readings<.*id="task-$1".*data-keyed><li aria-current="true"><[^#]*#$2<`},
	{`#(\d+)`, `All records</a> / <a [^>]*><code>$1<.*Type <code>Reading<`},
	{`\*\w+ (\d+)/(\d+)`, `</code> $1/$2</h1>`},
	{`\*theirs`, `>Meters</a></p>\s*<h1><code>\*readings<`},
	{`Same key in \$\$(\w+)`, `<h1><code>..$1<.*On task`},
	{`→ \$\$(\w+) on task (\d+)`, `<h1><code>..$1<.*On task $2`},
	{`(?:\*|\$\$)(\w+)`, `<h1><code>\W+$1<`},
	{`.* failing in (\w+).*`, `<h1>$1<.*Failing records`},
	{`Topology (\w+) .*`, `<h1>$1<`},
	{`What to do`, `skip-record`},
	{`Worker (\d+)`, `<h1>Worker $1 `},
	{`(Meters|Reports|Monitoring) (\d+)`, `>$1</a></p>\s*<h1>Worker $2 `},
	{`All records|Older|Newer|Latest`, `<p>Depot: `},
	{`All entries|List from this key|First|Previous|Next|Last`, `<p>PState|A record of a depot`},
	{`Skip to content`, `<main id="main"`},
	{`(\d+)`, `<h2>Task $1 |<code>$1</code></a></h2>`},
	{`"(\w+)"`, `<code>&#34;$1&#34;</code></a></h2>`},
	{`(\w+)`, `<h1>$1<`},
}

// targetOf returns a regular expression for the page that a link with the given text must lead to.
func (v *visitor) targetOf(text string) string {
	for _, link := range linkTargets {
		if pattern := regexp.MustCompile("^(?:" + link[0] + ")$"); pattern.MatchString(text) {
			return pattern.ReplaceAllString(text, link[1])
		}
	}
	v.Fatalf("linkTargets has no entry for the link %q", text)
	return ""
}

// followAllLinks checks that each link leads to what it names, and that the target has the link's fragment.
func (v *visitor) followAllLinks() {
	anchors, tags := regexp.MustCompile(`(?s)<a [^>]*?href="([^"]*)"[^>]*>(.*?)</a>`), regexp.MustCompile(`<[^>]*>`)
	type link struct{ route, want string }
	seen, targets, pages := map[link]bool{}, map[string]string{}, map[string]string{}
	for next := []link{{"/", "<h1>Modules<"}}; len(next) > 0; next = next[1:] {
		route, want := next[0].route, "(?s)^200 .*(?:"+next[0].want+")"
		if regexp.MustCompile(want).MatchString(pages[route]) {
			continue
		}
		at, page := v.await(route, want)
		pages[route] = page
		if at.Query().Has("window") {
			continue // the other time ranges have the same links
		}
		for _, m := range anchors.FindAllStringSubmatch(page, -1) {
			to, err := at.Parse(html.UnescapeString(m[1]))
			if err != nil {
				v.Fatal(at, err)
			}
			// TestPages downloads the profiles. The monitoring module's data keeps growing, and each element has a page.
			if strings.Contains(to.Path, "/profile/") || strings.HasPrefix(to.Path, "/modules/Monitoring/") {
				continue
			}
			text := html.UnescapeString(tags.ReplaceAllString(m[2], ""))
			if targets[text] == "" {
				targets[text] = v.targetOf(text)
			}
			wanted := []link{{to.RequestURI(), targets[text]}}
			if to.Fragment != "" {
				wanted = append(wanted, link{to.RequestURI(), ` id="` + to.Fragment + `"`})
			}
			for _, l := range wanted {
				if !seen[l] {
					seen[l], next = true, append(next, l)
				}
			}
		}
	}
	for _, text := range []string{"*theirs", "share", "#1", `"meter"`, "year"} {
		if targets[text] == "" {
			v.Errorf("none of the %d links has the text %s", len(seen), text)
		}
	}
	v.await("/modules/Reports/pstates/$$theirShares?key=b", `<h1><code>..shares<.*<pre>25<`)
}

// submitForms checks that an action keeps the time range, and that a form with a bad value is shown again.
func (v *visitor) submitForms() {
	const topology = "/modules/Meters/topologies/totals"
	for _, button := range []string{"Pause", "Resume"} {
		form := `action="([^"]+)">\s*<button>` + button
		_, page := v.await(topology+"?window=5m", form)
		at, _ := v.send(regexp.MustCompile(form).FindStringSubmatch(page)[1], url.Values{})
		if at.RequestURI() != topology+"?window=5m" {
			v.Errorf("%s leads to %s", button, at)
		}
	}
	for _, c := range []struct{ back, value, message string }{
		{"", ".5", "write a number such as 1000 or 0.5"},
		{"", "-1", "depot.trace.one.in must be"},
		{"/modules/Meters/traces", "1,000", "write a number such as 1000 or 0.5"},
	} {
		want := regexp.MustCompile(`(?s)^400 .*value="` + c.value + `" aria-invalid.*role="alert">[^<]*` + c.message)
		form := url.Values{"of": {"*readings"}, "option": {"depot.trace.one.in"}, "value": {c.value}, "back": {c.back}}
		var page string
		if !eventually(func() bool {
			_, page = v.send("/modules/Meters/options", form)
			return want.MatchString(page)
		}) {
			v.Fatalf("the value %s leads to %s", c.value, page)
		}
		if strings.Contains(page, "<h1>Traces") != (c.back != "") {
			v.Errorf("the value %s leads to another page: %s", c.value, page)
		}
	}
}

func TestLinksAndForms(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	v := newVisitor(t, 1)
	v.followAllLinks()
	v.submitForms()
}

func TestLinksAndFormsOnThreeNodes(t *testing.T) {
	suite.OnlyLong(t)
	t.Parallel()
	v := newVisitor(t, 3)
	v.followAllLinks()
	v.submitForms()
}
