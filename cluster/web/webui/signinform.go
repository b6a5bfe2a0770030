package webui

import (
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/web/auth"
)

// authorize reports whether the request's token has the required role. On success, it saves the token in a.token.
//
// If there is no valid token, authorize serves the sign-in form at the requested URL, without a redirect. Once the user
// has signed in, even in another tab, the browser shows the requested page.
func (a *pageRequest) authorize(w http.ResponseWriter, v *view, role meta.Role) bool {
	if a.Auth == nil {
		return true
	}
	token, err := a.Auth.Check(a.r, role)
	var refusal *auth.Refusal
	switch {
	case err == nil:
		a.token, v.Who = token, &token
		a.ctx = api.As(a.ctx, "token "+token.Called())
		return true
	case errors.As(err, &refusal) && refusal.Code == http.StatusUnauthorized:
		back := "/"
		if a.r.Method == http.MethodGet {
			back = a.r.URL.RequestURI()
		}
		b := signInBody{Back: back}
		if len(a.r.Cookies()) > len(a.r.CookiesNamed(zoneCookie)) {
			// The browser sent more than the time zone cookie, so the user was probably signed in before. Explain why
			// that sign-in has ended.
			b.Ended = refusal.Error()
		}
		a.showSignIn(w, refusal.Code, b)
		return false
	}
	v.Title, v.Still = "Request denied", a.r.Method == http.MethodPost
	v.Body = problem{What: err.Error(), Code: refusal.Code}
	if v.Who = &token; refusal.Code != http.StatusForbidden {
		v.Who = nil
	}
	a.write(w, refusal.Code, "error", *v)
	return false
}

// signInBody is the template data of the sign-in page.
type signInBody struct {
	Back  string // the URL to return to after signing in
	Wrong string // why the submitted token was rejected
	Ended string // why the token in the cookie was rejected
}

func (c Cluster) showSignIn(w http.ResponseWriter, code int, b signInBody) {
	c.write(w, code, "sign-in", view{Title: "Sign in", Still: b.Wrong != "", Body: b})
}

func (c Cluster) signIn(w http.ResponseWriter, r *http.Request) {
	r.Body = http.MaxBytesReader(w, r.Body, maxFormBytes)
	back := localPath(r.PostFormValue("back"))
	if c.Auth != nil {
		text := r.PostFormValue("token")
		_, err := c.Auth.Lookup(r, text)
		var refusal *auth.Refusal
		if errors.As(err, &refusal) {
			c.showSignIn(w, refusal.Code, signInBody{Back: back, Wrong: refusal.Text})
			return
		}
		c.Auth.SetCookie(w, r, text)
	}
	http.Redirect(w, r, back, http.StatusSeeOther)
}

func (c Cluster) signOut(w http.ResponseWriter, r *http.Request) {
	if c.Auth != nil {
		c.Auth.ClearCookie(w, r)
	}
	http.Redirect(w, r, "/", http.StatusSeeOther)
}

// localPath returns address if it is a path within the web UI, and "/" otherwise. This prevents open redirects.
func localPath(address string) string {
	u, err := url.Parse(address)
	if err != nil || u.IsAbs() || u.Host != "" || !strings.HasPrefix(address, "/") || strings.HasPrefix(address, "//") ||
		strings.Contains(address, "\\") || slices.Contains(strings.Split(u.Path, "/"), "..") {
		return "/"
	}
	return address
}
