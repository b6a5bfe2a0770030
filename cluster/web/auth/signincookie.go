package auth

import (
	"cmp"
	"net/http"
	"strings"
)

// cookieName returns the name of the sign-in cookie, which holds a browser's token.
func (d *Authorizer) cookieName() string {
	id := d.Cluster()
	return "ramaworkshop-" + id[:min(8, len(id))]
}

// SetCookie stores a token in the browser until the browser is closed. Scripts and other sites cannot use the cookie.
func (d *Authorizer) SetCookie(w http.ResponseWriter, r *http.Request, text string) {
	d.sendCookie(w, r, strings.TrimSpace(text), 0)
}

// ClearCookie removes the token from the browser.
func (d *Authorizer) ClearCookie(w http.ResponseWriter, r *http.Request) {
	d.sendCookie(w, r, "", -1)
}

func (d *Authorizer) sendCookie(w http.ResponseWriter, r *http.Request, value string, maxAge int) {
	secure := r.TLS != nil
	if origin := r.Header.Get("Origin"); origin != "" {
		// Use the Origin header to decide whether the browser uses HTTPS. Behind a reverse proxy, r.TLS describes only
		// the connection from the proxy.
		secure = strings.HasPrefix(origin, "https://")
	}
	http.SetCookie(w, &http.Cookie{
		Name: d.cookieName(), Value: value, Path: cmp.Or(d.Prefix, "/"), HttpOnly: true, SameSite: http.SameSiteStrictMode,
		Secure: secure, MaxAge: maxAge,
	})
}
