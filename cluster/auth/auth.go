// Package door lets HTTP requests in by the tokens that they bring: programs in the header Authorization, browsers in a
// cookie. Where nodes have no certificates there is no Door, and nobody needs a token: only this machine reaches them.
package auth

import (
	"context"
	"crypto/rand"
	"fmt"
	"net/http"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

// New makes a token. The cluster is told the hash, and only who needs the token gets its text.
func New() (text, hash string) {
	text = prefix + rand.Text()
	return text, meta.Hash([]byte(text))
}

// prefix lets people, and programs that look for secrets, see what a token is.
const prefix = "rama_"

// Named is what to call a token that somebody has given by its id, its name, or its text, which nobody else is to see.
func Named(given string) string {
	if strings.HasPrefix(given, prefix) {
		return meta.IDOf(meta.Hash([]byte(given)))
	}
	return given
}

// Door knows the tokens of a cluster. The methods of a nil Door let everybody in.
type Door struct {
	// Tokens returns those that count, by the hash of their text.
	Tokens func(ctx context.Context) (map[string]meta.Token, error)
	// Cluster returns its id: a browser may know two clusters on one machine, and does not tell cookies apart by port.
	Cluster func() string
}

// Refusal says why a request is not let in. It never has a token in it.
type Refusal struct {
	Code int // of HTTP
	Text string
}

// Error implements error.
func (r *Refusal) Error() string { return r.Text }

func refuse(code int, format string, args ...any) error {
	return &Refusal{code, fmt.Sprintf(format, args...)}
}

// Check returns the token of a request, when its role is enough; else the error is a *Refusal.
func (d *Door) Check(r *http.Request, needs meta.Role) (meta.Token, error) {
	if d == nil {
		return meta.Token{Role: meta.Admin}, nil
	}
	text := d.brought(r)
	if text == "" {
		return meta.Token{}, refuse(http.StatusUnauthorized, "this request requires a token with the %s "+
			"role%s", needs, how(needs))
	}
	t, err := d.Known(r.Context(), text)
	if err == nil && !t.Role.May(needs) {
		err = refuse(http.StatusForbidden, "this request requires a token with the %s role, but your token has the %s "+
			"role%s", needs, t.Role,
			how(needs))
	}
	return t, err
}

func how(role meta.Role) string {
	return fmt.Sprintf(`. Create one with "ramaworkshop token create --role %s". Programs send it in the header `+
		`"Authorization: Bearer TOKEN"`, role)
}

// Known returns the token with this text.
func (d *Door) Known(ctx context.Context, text string) (meta.Token, error) {
	all, err := d.Tokens(ctx)
	if err != nil {
		return meta.Token{}, refuse(http.StatusServiceUnavailable, "cannot verify the token right now: %v", err)
	}
	t, ok := all[meta.Hash([]byte(strings.TrimSpace(text)))]
	if !ok {
		return t, refuse(http.StatusUnauthorized, "the token is not valid: it was revoked, has expired, or belongs to "+
			"another cluster")
	}
	return t, nil
}

// brought is the text of the token that came with a request, "" for none.
func (d *Door) brought(r *http.Request) string {
	if kind, text, _ := strings.Cut(r.Header.Get("Authorization"), " "); strings.EqualFold(kind, "bearer") {
		return strings.TrimSpace(text)
	}
	if c, err := r.Cookie(d.cookie()); err == nil {
		return c.Value
	}
	return ""
}

func (d *Door) cookie() string {
	id := d.Cluster()
	return "ramaworkshop-" + id[:min(8, len(id))]
}

// Keep lets a browser keep a token until it is closed, where no script reads it and no page of another site uses it.
func (d *Door) Keep(w http.ResponseWriter, r *http.Request, text string) {
	http.SetCookie(w, &http.Cookie{
		Name: d.cookie(), Value: strings.TrimSpace(text), Path: "/", HttpOnly: true, SameSite: http.SameSiteStrictMode,
		Secure: r.TLS != nil,
	})
}

// Forget lets it drop the token.
func (d *Door) Forget(w http.ResponseWriter, r *http.Request) {
	http.SetCookie(w, &http.Cookie{
		Name: d.cookie(), Path: "/", HttpOnly: true, SameSite: http.SameSiteStrictMode, Secure: r.TLS != nil, MaxAge: -1,
	})
}

// Needs lets requests of programs through whose token has that role. It answers the others with fail, which is
// called like http.Error.
func (d *Door) Needs(role meta.Role, next http.Handler, fail func(http.ResponseWriter, string, int)) http.Handler {
	if d == nil {
		return next
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if _, err := d.Check(r, role); err != nil {
			code := err.(*Refusal).Code
			if code == http.StatusUnauthorized {
				w.Header().Set("WWW-Authenticate", `Bearer realm="ramaworkshop"`)
			}
			fail(w, err.Error(), code)
			return
		}
		next.ServeHTTP(w, r)
	})
}
