//go:build unix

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
	"strconv"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/rama"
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
			// The data of the monitoring module keeps growing, and each element has a page.
			isMonitoringData := strings.HasPrefix(to, "/modules/Monitoring/") && strings.Contains(to, "?task=")
			if !seen[to] && !isMonitoringData {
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
		{"$$counts", untrustedText, "<pre>1</pre>"},
		{"$$counts", "none", "not found on any task: none"},
		{"$$total", fmt.Sprint(utf8.RuneCountInString(untrustedText)), "<pre>1</pre>"},
		{"$$total", "none", "the key must be a Long, but got none"},
	} {
		at := "/modules/" + url.PathEscape("Visits <b>") + "/pstates/" + f.pstate + "?" + url.Values{"key": {f.key}}.Encode()
		if body := l.getWhole(at); !strings.Contains(body, f.want) {
			t.Errorf("%s at %s is %s", f.pstate, f.key, body)
		}
	}
	checkDepotPaging(t, l)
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
	wantLink := `topologies/count">1 record is failing in count`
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

// getWhole requests the page of a depot or PState until all workers answer in time.
func (l *learner) getWhole(path string) (page string) {
	incomplete := regexp.MustCompile("no response|no answer|could not be read")
	eventually(func() bool {
		page = l.get(path, "X-Again", "1")
		return strings.HasPrefix(page, "200") && !incomplete.MatchString(page)
	})
	return page
}

// checkDepotPaging fills a partition, and follows the links of its page to both ends.
func checkDepotPaging(t *testing.T, l *learner) {
	c, err := rama.OpenCluster(t.Context(), l.nodes()[0].Address)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	for range 24 {
		if _, err := c.Depot("Visits <b>", "*visits").Append(t.Context(), untrustedText); err != nil {
			t.Fatal(err)
		}
	}
	depot := "/modules/" + url.PathEscape("Visits <b>") + "/depots/*visits"
	page := l.getWhole(depot + "?from=25")
	if !strings.Contains(page, "has no offset 25") {
		t.Errorf("an offset after the end shows %s", page)
	}
	for _, step := range [][2]string{
		{"Older", "14-5"}, {"Older", "9-0"}, {"Newer", "19-10"}, {"Newer", "24-20"}, {"Older", "19-10"}, {"Latest", "24-15"},
	} {
		link := regexp.MustCompile(`href="([^"#]+)#records">` + step[0]).FindStringSubmatch(page)
		if link == nil {
			t.Fatalf("no link for %v in %s", step, page)
		}
		page = l.getWhole(depot + html.UnescapeString(link[1]))
		if got := regexp.MustCompile(`(?s)^.*?>#(\d+)<.*>#(\d+)<.*`).ReplaceAllString(page, "$1-$2"); got != step[1] {
			t.Fatalf("%v shows %s", step, got)
		}
	}
	link := regexp.MustCompile(`href="([^"]+)">#20<`).FindStringSubmatch(page)
	if link == nil {
		t.Fatalf("no link to a record in %s", page)
	}
	if page = l.getWhole(html.UnescapeString(link[1])); !strings.Contains(page, "→ $$counts on task") {
		t.Errorf("the record's page is %s", page)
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
	suite.OnlyMedium(t)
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
