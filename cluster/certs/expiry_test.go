package certs

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// createAgedDir creates a TLS directory whose certificates have the given age.
func createAgedDir(t *testing.T, age time.Duration) string {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "tls")
	if _, err := create(dir, time.Now().Add(-age)); err != nil {
		t.Fatal(err)
	}
	return dir
}

func mustNode(t *testing.T, dir string) (server, out *tls.Config) {
	t.Helper()
	server, out, err := Node(dir)
	if err != nil {
		t.Fatal(err)
	}
	return server, out
}

// fetchServerCert starts an HTTPS server with the given configuration, connects to it by IP address, and returns the
// certificate that the server presents.
func fetchServerCert(t *testing.T, config *tls.Config, roots *x509.CertPool) *x509.Certificate {
	t.Helper()
	s := httptest.NewUnstartedServer(http.NotFoundHandler())
	s.TLS, s.EnableHTTP2 = config, true
	s.StartTLS()
	defer s.Close()
	transport := &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}, ForceAttemptHTTP2: true}
	defer transport.CloseIdleConnections()
	r, err := (&http.Client{Transport: transport}).Get(s.URL)
	if err != nil {
		t.Fatal(err)
	}
	r.Body.Close()
	if r.ProtoMajor != 2 {
		t.Errorf("the protocol is %s, want HTTP/2", r.Proto)
	}
	return r.TLS.PeerCertificates[0]
}

func TestBrowsersGetAShortLivedCertificate(t *testing.T) {
	server, out := mustNode(t, createAgedDir(t, 0))
	if c := fetchServerCert(t, Web(server), out.RootCAs); c.NotAfter.Sub(c.NotBefore) >= 825*day {
		t.Errorf("the certificate is valid from %v to %v", c.NotBefore, c.NotAfter)
	}
	// Check that connections between nodes still use the long-lived certificate.
	later := func() time.Time { return time.Now().Add(lifetime - day) }
	server.Time, out.Time = later, later
	if _, err := handshake(t, server, out); err != nil {
		t.Error(err)
	}
}

func TestHTTPSWorksWithoutAUsableWebCertificate(t *testing.T) {
	for name, prepare := range map[string]func() (server, out *tls.Config){
		"missing": func() (_, _ *tls.Config) {
			dir := createAgedDir(t, 0)
			os.Remove(filepath.Join(dir, "web.pem"))
			return mustNode(t, dir)
		},
		"for another key": func() (_, _ *tls.Config) {
			dir := createAgedDir(t, 0)
			os.Rename(filepath.Join(createAgedDir(t, 0), "web.pem"), filepath.Join(dir, "web.pem"))
			return mustNode(t, dir)
		},
		"expired before the start": func() (_, _ *tls.Config) { return mustNode(t, createAgedDir(t, webLifetime+day)) },
		"expired since the start": func() (server, out *tls.Config) {
			server, out = mustNode(t, createAgedDir(t, 0))
			server.Time = func() time.Time { return time.Now().Add(webLifetime + day) }
			return server, out
		},
	} {
		server, out := prepare()
		if c := fetchServerCert(t, Web(server), out.RootCAs); !c.Equal(server.Certificates[0].Leaf) {
			t.Errorf("%s: HTTPS uses the certificate %s, want node.pem", name, c.Subject)
		}
	}
}

func TestRenewalAfterExpiry(t *testing.T) {
	dir := createAgedDir(t, lifetime+day)
	want := "ca.pem expired on " + Expiries(dir)[0].At.Format(time.DateOnly)
	if _, _, err := Node(dir); err == nil || !strings.Contains(err.Error(), want) ||
		!strings.Contains(err.Error(), "tls init") {
		t.Errorf("the error is %v, want %q and advice", err, want)
	}
	if _, err := Create(dir); err != nil {
		t.Fatal(err)
	}
	server, out := mustNode(t, dir)
	if _, err := handshake(t, server, out); err != nil {
		t.Error(err)
	}
}

// TestRollingRenewal checks that nodes with old certificates and nodes with renewed certificates accept each other, as
// a rolling restart requires.
func TestRollingRenewal(t *testing.T) {
	dir := createAgedDir(t, lifetime-30*day)
	oldServer, oldOut := mustNode(t, dir)
	if _, err := Create(dir); err != nil {
		t.Fatal(err)
	}
	server, out := mustNode(t, dir)
	if _, err := handshake(t, oldServer, out); err != nil {
		t.Error("a renewed node calls an old one:", err)
	}
	if _, err := handshake(t, server, oldOut); err != nil {
		t.Error("an old node calls a renewed one:", err)
	}
	if _, _, err := load(dir, node, time.Now().Add(lifetime-day)); err != nil {
		t.Error("the renewed files do not last:", err)
	}
}

// TestForeignAuthority checks that a CA supplied by the operator is used and never replaced.
func TestForeignAuthority(t *testing.T) {
	s := &signer{dir: t.TempDir()}
	var err error
	if s.caKey, err = s.newKey(authority); err != nil {
		t.Fatal(err)
	}
	s.ca = &x509.Certificate{
		Subject: pkix.Name{CommonName: "Example CA"}, NotBefore: time.Now().Add(-day), NotAfter: time.Now().Add(day),
		IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign,
	}
	ca, err := s.sign(authority, s.ca, s.caKey)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := Create(s.dir); err != nil {
		t.Fatal(err)
	}
	mustNode(t, s.dir)
	if now, err := readPair(s.dir, authority); err != nil || !now.Leaf.Equal(ca) {
		t.Error("the authority has changed:", err)
	}
	if _, err := create(s.dir, time.Now().Add(2*day)); err == nil || !strings.Contains(err.Error(), "ca.pem expired on") {
		t.Errorf("renewal with an expired authority returned %v", err)
	}
}

func TestWatch(t *testing.T) {
	for name, c := range map[string]struct {
		age, duration time.Duration
		https         bool
		remove        string
		want          string // a phrase that must occur wantCount times in the log
		wantCount     int
	}{
		"new": {duration: 10 * day, https: true, want: "WARN", wantCount: 0},
		"daily": {age: webLifetime - expiryWarningPeriod - day, duration: 4*day + time.Hour, https: true,
			want: "web.pem expires on", wantCount: 3},
		"expires while up": {age: webLifetime - time.Hour, duration: day + time.Hour, https: true,
			want: "web.pem expired on", wantCount: 1},
		"expired before":     {age: webLifetime + day, https: true, want: "web.pem expired on", wantCount: 1},
		"missing":            {https: true, remove: "web.pem", want: "has no web.pem", wantCount: 1},
		"without HTTPS":      {age: webLifetime + day, want: "WARN", wantCount: 0},
		"authority":          {age: lifetime - 30*day, want: "ca.pem expires on", wantCount: 1},
		"node's certificate": {age: lifetime - 30*day, want: "node.pem expires on", wantCount: 1},
	} {
		synctest.Test(t, func(t *testing.T) {
			dir := createAgedDir(t, c.age)
			if c.remove != "" {
				os.Remove(filepath.Join(dir, c.remove))
			}
			ctx, cancel := context.WithTimeout(t.Context(), c.duration)
			defer cancel()
			var log strings.Builder
			Watch(ctx, dir, c.https, slog.New(slog.NewTextHandler(&log, nil)))
			if n := strings.Count(log.String(), c.want); n != c.wantCount {
				t.Errorf("%s: the log has %q %d times, want %d:\n%s", name, c.want, n, c.wantCount, &log)
			}
		})
	}
}
