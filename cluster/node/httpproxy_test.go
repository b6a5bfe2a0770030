//go:build unix

package node

import (
	"net/http"
	"net/http/httptest"
	"net/url"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/cluster/certs"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

func TestHTTPPrefixValues(t *testing.T) {
	for value, want := range map[string]string{
		"": "", "/": "", "rama": "/rama", "//ops//rama/": "/ops/rama", "/ops/api": "/ops/api",
		"HTTPS://Ops.Example.org:443/Rama/": "https://ops.example.org/Rama", "http://[::1]:80": "http://[::1]",
		"http://ops:8080/": "http://ops:8080",
		"/a b":             "only letters", "/a?b": "only letters", "/a%2Fb": "only letters", `/"><b>`: "only letters",
		"/a/../b": `segment ".."`, "/api/rama": "own routes", "ftp://ops/rama": "expected a path",
		"https:///rama": "expected a path", "https://user@ops/rama": "expected a path", "https://ops?x": "expected a path",
	} {
		c := Config{HTTPPrefix: value}
		if err := c.checkHTTPPrefix(); err == nil && c.HTTPPrefix != want {
			t.Errorf("%q becomes %q, want %q", value, c.HTTPPrefix, want)
		} else if err != nil && (!strings.Contains(want, " ") || !strings.Contains(err.Error(), want)) {
			t.Errorf("%q: %v, want %q", value, err, want)
		}
	}
}

// TestOriginsBehindProxy checks that --http-prefix allows the proxy's host and origin, but not those of other sites.
func TestOriginsBehindProxy(t *testing.T) {
	const public, local = "https://ops.example.org", "127.0.0.1:8888"
	forwarded := "X-Forwarded-Proto https X-Forwarded-Host ops.example.org"
	for _, c := range []struct {
		prefix, host, headers string
		allowed               bool
	}{
		{"", local, "Origin " + public + " " + forwarded, false},
		{"", local, "Origin " + public + " Sec-Fetch-Site same-origin", false},
		{"/rama", local, "Origin " + public + " " + forwarded, true},
		{"/rama", local, "Origin " + public + " Sec-Fetch-Site same-origin", true},
		{"/rama", local, "Origin " + public, false},
		{"/rama", local, "Origin https://other.example.org Sec-Fetch-Site same-site " + forwarded, false},
		{"/rama", local, "Origin null " + forwarded, false},
		{"/rama", "ops.example.org", forwarded + " Sec-Fetch-Site same-origin", false},
		{public + "/rama", local, "Origin " + public, true},
		{public + "/rama", "ops.example.org", "Origin " + public, true},
		{public + "/rama", local, "Origin http://" + local, true},
		{public + "/rama", "other.example.org", "", false},
		{public + "/rama", local, "Origin http://ops.example.org", false},
		{public + "/rama", "ops.example.org", "Origin http://ops.example.org", false},
		{public + "/rama", local, "Origin https://other.example.org Sec-Fetch-Site same-origin", false},
	} {
		r, w := httptest.NewRequestWithContext(t.Context(), "POST", "/sign-out", nil), httptest.NewRecorder()
		r.Host = c.host
		for h := strings.Fields(c.headers); len(h) > 0; h = h[2:] {
			r.Header.Set(h[0], h[1])
		}
		inner := http.NewCrossOriginProtection().Handler(http.NotFoundHandler()) // the web UI applies the same check
		(&Node{}).checkOrigin(proxyOf(c.prefix), inner).ServeHTTP(w, r)
		if allowed := w.Code != http.StatusForbidden; allowed != c.allowed {
			t.Errorf("%+v: %d %s", c, w.Code, w.Body)
		}
	}
}

// TestRoutesWithPrefix sets the URL prefix /ops/rama. Requests must work with or without that prefix, but redirects and
// the cookie must always include it.
func TestRoutesWithPrefix(t *testing.T) {
	t.Parallel()
	cfg := config(t, "node1")
	cfg.HTTP, cfg.HTTPPrefix, cfg.TLSDir = "127.0.0.1:0", "ops/rama/", filepath.Join(t.TempDir(), "tls")
	must[bool](t)(certs.Create(cfg.TLSDir))
	n, c := open(t, cfg), newHTTPClient(t)
	suite.Eventually(t, "it has a cluster", func() bool { return n.data.identity().Cluster != "" })
	c.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	root, ok := strings.CutSuffix(n.HTTP(), "/ops/rama")
	if !ok {
		t.Fatal(n.HTTP())
	}
	token := createToken(t, dialNode(t, n), meta.Read)
	send := func(method, path, back string) (string, *http.Response) {
		form := url.Values{"token": {token}, "back": {back}}.Encode()
		r := must[*http.Request](t)(http.NewRequestWithContext(t.Context(), method, root+path, strings.NewReader(form)))
		r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		r.Header.Set("Authorization", "Bearer "+token)
		r.Header.Set("Origin", "https://ops.example.org")
		r.Header.Set("Sec-Fetch-Site", "same-origin")
		got := must[*http.Response](t)(c.Do(r))
		got.Body.Close()
		return strings.TrimSpace(got.Status[:4] + got.Header.Get("Location")), got
	}
	for _, prefix := range []string{"", "/ops/rama"} {
		for path, want := range map[string]string{
			"/": "200", "/healthz": "200", "/metrics": "200", "/api/modules": "200", "/assets/page.js": "200",
			"/api": "307 /ops/rama/api/", "/nodes/../workers": "307 /ops/rama/workers", "/ops/ramadan": "404",
		} {
			if got, _ := send("GET", prefix+path, ""); got != want {
				t.Errorf("%s%s is %s, want %s", prefix, path, got, want)
			}
		}
		if got, _ := send("POST", prefix+"/rest/M/depot/*d/append", ""); got != "403" {
			t.Errorf("an append with a read token is %s", got)
		}
		for back, want := range map[string]string{"/nodes?find=x": "/nodes?find=x", "/%2e%2e/other": "/", "//x": "/"} {
			got, r := send("POST", prefix+"/sign-in", back)
			if k := r.Cookies(); got != "303 /ops/rama"+want || len(k) != 1 || k[0].Path != "/ops/rama" || !k[0].Secure {
				t.Errorf("signing in for %s is %s with %v", back, got, k)
			}
		}
	}
	if got, _ := send("GET", "/ops/rama?find=x", ""); got != "307 /ops/rama/?find=x" {
		t.Errorf("the bare prefix is %s", got)
	}
}
