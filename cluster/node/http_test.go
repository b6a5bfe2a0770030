//go:build unix

package node

import (
	"crypto/tls"
	"crypto/x509"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/certs"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/web/auth"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// openSecure starts a node with certificates. It also returns an HTTP client that trusts those certificates.
func openSecure(t *testing.T, http string) (*Node, *http.Client) {
	t.Helper()
	cfg := config(t, "node1")
	cfg.HTTP, cfg.TLSDir = http, filepath.Join(t.TempDir(), "tls")
	if _, err := certs.Create(cfg.TLSDir); err != nil {
		t.Fatal(err)
	}
	n := open(t, cfg)
	suite.Eventually(t, "it has a cluster", func() bool { return n.data.identity().Cluster != "" })
	return n, clientTrusting(t, cfg.TLSDir)
}

func clientTrusting(t *testing.T, dir string) *http.Client {
	pool := x509.NewCertPool()
	if !pool.AppendCertsFromPEM(must[[]byte](t)(os.ReadFile(filepath.Join(dir, "ca.pem")))) {
		t.Fatal("the authority has no certificate")
	}
	with := &http.Transport{TLSClientConfig: &tls.Config{RootCAs: pool}}
	t.Cleanup(with.CloseIdleConnections)
	return &http.Client{Transport: with, Jar: must[*cookiejar.Jar](t)(cookiejar.New(nil))}
}

// createToken creates a token with the given role, and returns the token's text.
func createToken(t *testing.T, c *api.Client, role meta.Role) string {
	t.Helper()
	text, hash := auth.NewToken()
	must[meta.Answer](t)(c.Do(t.Context(), &meta.CreateToken{Hash: hash, Name: string(role), Role: role}))
	return text
}

func doRequest(t *testing.T, c *http.Client, r *http.Request) string {
	t.Helper()
	a, err := c.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer a.Body.Close()
	return a.Status + " " + string(must[[]byte](t)(io.ReadAll(a.Body)))
}

// TestTokens checks authorization on a node that has certificates. The role of a request's token must decide what the
// request may do. Only the health probes may work without a token.
func TestTokens(t *testing.T) {
	t.Parallel()
	n, c := openSecure(t, "127.0.0.1:0")
	node := dialNode(t, n)
	tokens := map[string]string{"": "", "wrong": "rama_x"}
	for _, role := range meta.Roles {
		tokens[string(role)] = createToken(t, node, role)
	}
	ask := func(who, method, path string) string {
		r := must[*http.Request](t)(http.NewRequestWithContext(t.Context(), method, n.HTTP()+path, http.NoBody))
		if who != "" {
			r.Header.Set("Authorization", "Bearer "+tokens[who])
		}
		got := doRequest(t, c, r)
		for _, text := range tokens {
			if text != "" && strings.Contains(got, text) {
				t.Errorf("%s for %q tells a token", path, who)
			}
		}
		return got
	}
	for _, f := range []struct{ who, method, path, want string }{
		{"", "GET", "/healthz", "200 OK ok"},
		{"", "GET", "/readyz", "200 OK ok"},
		{"", "GET", "/assets/page.css", "200 OK"},
		{"", "GET", "/metrics", "401 Unauthorized this request requires a token with the read role"},
		{"", "GET", "/api/modules", `401 Unauthorized {"error":"this request requires a token with the read role`},
		{"", "POST", "/rest/M/depot/*d/append", `401 Unauthorized {"error":"this request requires a token with the append role`},
		{"", "GET", "/", "401 Unauthorized <!doctype html>"},
		{"", "POST", "/modules/M/options", "401 Unauthorized <!doctype html>"},
		{"wrong", "GET", "/api/modules", `401 Unauthorized {"error":"the token is not valid`},
		{"read", "GET", "/metrics", "200 OK # HELP"},
		{"read", "GET", "/api/modules", "200 OK []"},
		{"read", "GET", "/", "200 OK <!doctype html>"},
		{"read", "POST", "/rest/M/pstate/$$p/select", "400 Bad Request"}, // authorized, but the body is invalid
		{"read", "POST", "/rest/M/depot/*d/append", `403 Forbidden {"error":"this request requires a token with the append role, but your token has`},
		{"read", "POST", "/modules/M/options", "403 Forbidden <!doctype html>"},
		{"append", "POST", "/rest/M/depot/*d/append", "400 Bad Request"},
		{"read", "POST", "/rest/M/depot/*d/appendBatch", "403 Forbidden"},
		{"append", "POST", "/rest/M/depot/*d/appendBatch", "400 Bad Request"},
		{"read", "GET", "/openapi.json", "200 OK {"},
		{"append", "POST", "/modules/M/options", "403 Forbidden <!doctype html>"},
		{"admin", "POST", "/modules/M/options", "404 Not Found <!doctype html>"}, // module M does not exist
		{"append", "POST", "/M/depot/*d/append", `404 Not Found {"error":"unknown route POST /M/depot/*d/append; the routes of modules start with /rest/","requests":["POST /rest/MODULE/depot/*DEPOT/append"`},
		{"admin", "DELETE", "/M", `404 Not Found {"error":"unknown route DELETE /M;`},
		{"admin", "GET", "/M", "404 Not Found <!doctype html>"},
		{"admin", "GET", "/api/modules", "200 OK []"},
	} {
		if got := ask(f.who, f.method, f.path); !strings.HasPrefix(got, f.want) {
			t.Errorf("%s %s for %q is %.300s", f.method, f.path, f.who, got)
		}
	}
	must[meta.Answer](t)(node.Do(t.Context(), &meta.RevokeToken{Token: "read"}))
	if got := ask("read", "GET", "/metrics"); !strings.HasPrefix(got, "401") {
		t.Errorf("with a token that was revoked: %.300s", got)
	}
	ask("", "POST", "/sign-in")
	metrics := ask("admin", "GET", "/metrics")
	for _, want := range []string{`{reason="missing"} 5`, `{reason="invalid"} 3`, `{reason="role"} 4`} {
		if !strings.Contains(metrics, "\nramaworkshop_http_refused_tokens_total"+want+"\n") {
			t.Errorf("the metrics lack the refused tokens %s:\n%s", want, metrics)
		}
	}
	if s := must[*api.Seen](t)(node.State(t.Context(), api.StateQuery{})).State; len(s.Tokens) > 0 {
		t.Error("who asks how the cluster is gets hashes of tokens")
	}
}

// TestSignIn checks that a browser sends the token in a cookie until the user signs out.
func TestSignIn(t *testing.T) {
	t.Parallel()
	n, c := openSecure(t, "https://127.0.0.1:0")
	if !strings.HasPrefix(n.HTTP(), "https://127.0.0.1:") {
		t.Fatal(n.HTTP())
	}
	token := createToken(t, dialNode(t, n), meta.Read)
	send := func(path string, form url.Values) string {
		t.Helper()
		r := must[*http.Request](t)(http.NewRequestWithContext(t.Context(), "POST", n.HTTP()+path,
			strings.NewReader(form.Encode())))
		r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		return doRequest(t, c, r)
	}
	get := func(path string) string {
		t.Helper()
		return doRequest(t, c,
			must[*http.Request](t)(http.NewRequestWithContext(t.Context(), "GET", n.HTTP()+path, nil)))
	}
	if got := get("/nodes?find=x"); !strings.Contains(got, `name="back" value="/nodes?find=x"`) {
		t.Errorf("without a token there is %s", got)
	}
	if got := send("/sign-in", url.Values{"token": {"rama_guess"}}); !strings.HasPrefix(got, "401") ||
		strings.Contains(got, "guess") {
		t.Errorf("a wrong token gives %s", got)
	}
	if got := send("/sign-in", url.Values{"token": {token + "\n"}, "back": {"/nodes"}}); !strings.Contains(got, "<h1>Nodes") {
		t.Errorf("signed in, there is %s", got)
	}
	for _, away := range []string{"https://example.org/", "//example.org", `/\example.org`, "nodes", ""} {
		if got := send("/sign-in", url.Values{"token": {token}, "back": {away}}); !strings.Contains(got, "<h1>Modules") {
			t.Errorf("%q leads to %s", away, got)
		}
	}
	stay := *c
	stay.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	r := must[*http.Response](t)(stay.PostForm(n.HTTP()+"/sign-in", url.Values{"token": {token}}))
	r.Body.Close()
	if got := r.Cookies(); len(got) != 1 || !got[0].HttpOnly || !got[0].Secure || got[0].SameSite != http.SameSiteStrictMode {
		t.Errorf("the cookie is %v", got)
	}
	if got := send("/sign-out", nil); !strings.HasPrefix(got, "401") || !strings.Contains(got, "<h1>Sign in") {
		t.Errorf("signed out, there is %s", got)
	}
}

// TestTokensEnd checks that a token is permanently revoked when it expires.
func TestTokensEnd(t *testing.T) {
	t.Parallel()
	n, _ := openSecure(t, "127.0.0.1:0")
	_, hash := auth.NewToken()
	create := &meta.CreateToken{Hash: hash, Role: meta.Read, For: time.Hour}
	skewed := time.Unix(0, 0) // the requester's clock must not affect the expiry
	order := must[[]byte](t)(meta.Command{ID: "x", By: "ann", At: skewed, Do: create}.Encode())
	must[meta.Answer](t)(dialNode(t, n).Order(t.Context(), api.Order{Command: order}))
	tokens := func() int { return len(n.conductor().State().Tokens) }
	awaitMaintenance(t, n)
	if tokens() != 1 {
		t.Error("it has ended before its time")
	}
	n.clock.mu.Lock()
	n.clock.last = n.clock.last.Add(2 * time.Hour) // advance the node's clock by two hours
	n.clock.jumpSeenAt = 1
	n.clock.mu.Unlock()
	suite.Eventually(t, "it has ended", func() bool { return tokens() == 0 })
}

// TestNames checks that a node with TLS accepts IP addresses and the names in its certificate as the Host header. Other
// names must be rejected, because they could come from DNS rebinding.
func TestNames(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "tls")
	must[bool](t)(certs.Create(dir, "node1.example.org"))
	must[bool](t)(certs.Create(dir)) // a renewal keeps the host names
	server, _, err := certs.Node(dir)
	if err != nil {
		t.Fatal(err)
	}
	n := &Node{}
	for host, want := range map[string][2]bool{ // whether the host is allowed {without TLS, with TLS}
		"localhost": {true, true}, "127.0.0.1": {true, true}, "::1": {true, true}, "10.0.0.1": {false, true},
		"node1.example.org": {false, true}, "example.org": {false, false}, "": {false, false},
	} {
		for i, web := range []*tls.Config{nil, certs.Web(server)} {
			n.httpTLS = web
			if got := n.hostRejection(host) == ""; got != want[i] {
				t.Errorf("%q, with TLS: %v, is answered: %v", host, i == 1, got)
			}
		}
	}
}

// TestClusterMetrics requests /metrics with and without a leader. In both cases, the metrics must show whether the
// cluster has a leader.
func TestClusterMetrics(t *testing.T) {
	t.Parallel()
	for expect, leaders := range map[int]string{1: "1", 3: "0"} {
		cfg := config(t, "node1")
		cfg.HTTP, cfg.Expect = "127.0.0.1:0", expect
		n, c := open(t, cfg), newHTTPClient(t)
		want := []string{"cluster_has_leader " + leaders, "node_is_leader " + leaders, "cluster_live_nodes 1"}
		suite.Eventually(t, strings.Join(want, ", "), func() bool {
			got := fetch(c, "GET", n.HTTP()+"/metrics")
			return !slices.ContainsFunc(want, func(w string) bool { return !strings.Contains(got, "\nramaworkshop_"+w) })
		})
	}
}
