//go:build unix

package main

import (
	"fmt"
	"html"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

const proxyPrefix = "/ops/rama"

// startPrefixedNode starts a node that serves HTTP under proxyPrefix and requires tokens. It then launches a module
// whose name needs escaping in a URL.
func startPrefixedNode(t *testing.T) (node *url.URL, token string) {
	site, run := startTLSNode(t, "--http-prefix", proxyPrefix+"/")
	node, err := url.Parse(strings.TrimSuffix(site, proxyPrefix))
	source := filepath.Join(t.TempDir(), "visits.go")
	if err == nil {
		err = os.WriteFile(source, []byte(strings.Replace(webVisitsSource, "Visits <b>", "Visits a/b", 1)), 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	token, _ = run("token", "create", "--role", "admin", "--name", "admin")
	for _, what := range [][]string{{"--source", source, "--tasks", "4"}, {"--system-module", "monitoring", "--tasks", "1"}} {
		out, stderr := run(append([]string{"deploy", "--action", "launch"}, what...)...)
		if !strings.Contains(out+stderr, "is running") {
			t.Fatal(out, stderr)
		}
	}
	return node, strings.TrimSpace(token)
}

// startProxy starts a reverse proxy that terminates TLS, and optionally strips proxyPrefix from each path. A request
// for a path outside proxyPrefix fails the test.
func startProxy(t *testing.T, node *url.URL, stripPrefix bool) *httptest.Server {
	var forward http.Handler = &httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) {
		r.SetURL(node)
		r.SetXForwarded()
	}}
	if stripPrefix {
		forward = http.StripPrefix(proxyPrefix, forward)
	}
	proxy := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.URL.Path, proxyPrefix+"/") {
			forward.ServeHTTP(w, r)
		} else if http.NotFound(w, r); r.URL.Path != "/favicon.ico" {
			t.Errorf("%s %s is outside the prefix", r.Method, r.URL)
		}
	}))
	t.Cleanup(proxy.Close)
	return proxy
}

// TestPagesBehindProxy serves the web UI under a URL prefix, behind a reverse proxy. Every link, asset, form and
// redirect must go through the proxy, whether or not the proxy strips the prefix.
func TestPagesBehindProxy(t *testing.T) {
	suite.OnlyLong(t)
	t.Parallel()
	node, token := startPrefixedNode(t)
	module := url.PathEscape("Visits a/b")
	for _, stripPrefix := range []bool{false, true} {
		proxy := startProxy(t, node, stripPrefix)
		c, site := proxy.Client(), proxy.URL+proxyPrefix
		c.Jar, _ = cookiejar.New(nil) // never fails
		// send makes a request. It returns the URL after any redirects, and a string with the response's status and
		// body.
		send := func(method, to, body, origin string) (*url.URL, string) {
			r, err := http.NewRequestWithContext(t.Context(), method, to, strings.NewReader(body))
			if err != nil {
				t.Fatal(err)
			}
			r.Header.Set("X-Again", "1")
			r.Header.Set("Origin", origin)
			if r.Header.Set("Content-Type", "application/x-www-form-urlencoded"); strings.HasPrefix(body, "{") {
				r.Header.Set("Content-Type", "application/json")
			}
			got, err := c.Do(r)
			if err != nil {
				t.Fatal(err)
			}
			defer got.Body.Close()
			b, err := io.ReadAll(got.Body)
			if err != nil {
				t.Fatal(err)
			}
			return got.Request.URL, fmt.Sprint(got.StatusCode, " ", string(b))
		}
		for _, step := range []struct{ method, path, body, want string }{
			{"GET", "/healthz", "", "^200 ok"},
			{"GET", "/nodes", "", `^401 .*action="/ops/rama/sign-in".*name="back" value="/nodes"`},
			{"POST", "/sign-in", "back=/nodes&token=" + token, "^200 .*<h1>Nodes"},
			{"POST", "/modules/" + module + "/options", "of=*visits&option=depot.trace.one.in&value=1", "^200 .*<h1>Visits"},
			{"POST", "/rest/" + module + "/depot/*visits/append", `{"data":"home"}`, "^200 "},
			{"GET", "/api/modules/" + module, "", `^200 .*"partition_lag":\[\{"topology":"count","depot":"\*visits"`},
			{"GET", "/metrics", "", "^200 # HELP"},
		} {
			if _, got := send(step.method, site+step.path, step.body, proxy.URL); !regexp.MustCompile("(?s)" + step.want).MatchString(got) {
				t.Fatalf("%s %s is %s", step.method, step.path, got)
			}
		}
		if _, got := send("POST", site+"/sign-out", "", "https://other.example.org"); got[:3] != "403" {
			t.Errorf("a form of another site gets %s", got)
		}
		links, seen := regexp.MustCompile(`(href|src|action)="([^"#]+)`), map[string]bool{site + "/": true}
		traced := false
		for next := []string{site + "/"}; len(next) > 0; next = next[1:] {
			at, page := send("GET", next[0], "", "")
			if traced = traced || at.Query().Has("offset"); page[:3] != "200" {
				t.Errorf("%s is %.300s", at, page)
			}
			for _, m := range links.FindAllStringSubmatch(page, -1) {
				to, err := at.Parse(html.UnescapeString(m[2]))
				if err != nil || !strings.HasPrefix(to.String(), site+"/") {
					t.Errorf("%s has %s", at, m[0])
				} else if strings.Contains(to.Path, "/modules/Monitoring/") && to.Query().Has("task") {
					continue // this data keeps growing, and each element has a page
				} else if m[1] != "action" && !seen[to.String()] && !strings.HasSuffix(to.Path, "/cpu") {
					seen[to.String()], next = true, append(next, to.String())
				}
			}
		}
		if len(seen) < 40 || !traced {
			t.Errorf("the crawl has found %d URLs; a trace is among them: %v", len(seen), traced)
		}
		if _, got := send("POST", site+"/sign-out", "", proxy.URL); got[:3] != "401" {
			t.Errorf("after signing out the first page is %.300s", got)
		}
	}
}
