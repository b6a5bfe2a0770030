package node

import (
	"cmp"
	"net/http"
	"net/url"
	"strings"
)

// proxy describes the reverse proxy that --http-prefix configures. The zero value means that there is none.
type proxy struct {
	origin string // the proxy's scheme and host, such as https://ops.example.org, or ""
	// path is the URL path under which the proxy serves the node, such as /rama. It may be "".
	path string
}

// proxyOf splits the value of --http-prefix into an origin and a path. checkHTTPPrefix must have normalized the value.
func proxyOf(prefix string) proxy {
	u, err := url.Parse(prefix)
	if err != nil {
		panic(err) // checkHTTPPrefix has validated the prefix
	}
	return proxy{strings.TrimSuffix(prefix, u.Path), u.Path}
}

// strip lets a handler run behind a reverse proxy with a path prefix, such as /rama. It removes the prefix from
// requests that still have it, and adds the prefix to redirects.
func (p proxy) strip(next http.Handler) http.Handler {
	if p.path == "" {
		return next
	}
	stripped := http.StripPrefix(p.path, next)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w = &prefixedRedirects{w, p.path}
		switch path := r.URL.EscapedPath(); {
		case path == p.path:
			http.Redirect(w, r, (&url.URL{Path: "/", RawQuery: r.URL.RawQuery}).String(), http.StatusTemporaryRedirect)
		case strings.HasPrefix(path, p.path+"/"):
			stripped.ServeHTTP(w, r)
		default:
			next.ServeHTTP(w, r)
		}
	})
}

// prefixedRedirects adds a path prefix to every redirect, even one that http.ServeMux sends by itself. With the prefix
// "/rama", a redirect to "/x" goes to "/rama/x".
type prefixedRedirects struct {
	http.ResponseWriter
	prefix string
}

// WriteHeader implements http.ResponseWriter.
func (w *prefixedRedirects) WriteHeader(code int) {
	if to := w.Header().Get("Location"); strings.HasPrefix(to, "/") {
		w.Header().Set("Location", w.prefix+to)
	}
	w.ResponseWriter.WriteHeader(code)
}

// Unwrap supports http.ResponseController.
func (w *prefixedRedirects) Unwrap() http.ResponseWriter { return w.ResponseWriter }

// hasHost reports whether host is the proxy's public host name, as configured with --http-prefix. It deliberately
// ignores headers such as X-Forwarded-Host, which an attacker's page can forge after DNS rebinding.
func (p proxy) hasHost(host string) bool {
	_, public, ok := strings.Cut(p.origin, "://")
	return ok && strings.EqualFold(host, hostOf(public))
}

// hasOrigin reports whether a request comes from a page at the proxy's public origin, such as https://ops.example.org.
//
// If --http-prefix gives only a path, the node does not know that origin. It then trusts the Sec-Fetch-Site and
// X-Forwarded-* headers, which a page from another origin cannot forge.
func (p proxy) hasOrigin(origin, nodeScheme string, r *http.Request) bool {
	if p.origin != "" || p.path == "" {
		return origin == p.origin
	}
	forwarded := func(header, fallback string) string {
		first, _, _ := strings.Cut(r.Header.Get(header), ",") // each proxy of a chain may append a value
		return cmp.Or(strings.TrimSpace(first), fallback)
	}
	return origin != "null" && r.Header.Get("Sec-Fetch-Site") == "same-origin" ||
		origin == forwarded("X-Forwarded-Proto", nodeScheme)+"://"+forwarded("X-Forwarded-Host", r.Host)
}

// advice returns a hint about --http-prefix. The hint is appended to the error for a refused host or origin.
func (p proxy) advice() string {
	switch {
	case p.origin != "":
		return ". The node's public URL (--http-prefix) is " + p.origin + p.path
	case p.path != "":
		return ". If the request came through your reverse proxy, give --http-prefix the proxy's full public URL, such " +
			"as https://ops.example.org" + p.path
	}
	return ""
}
