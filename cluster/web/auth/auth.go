package auth

import (
	"context"
	"crypto/rand"
	"fmt"
	"net/http"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

// NewToken generates a token, and returns its secret text and the hash of that text. The cluster stores only the hash.
// The text is given only to the token's owner.
func NewToken() (text, hash string) {
	text = tokenPrefix + rand.Text()
	return text, meta.Hash([]byte(text))
}

// tokenPrefix starts every token, so that people and secret scanners can recognize tokens.
const tokenPrefix = "rama_"

// DisplayName makes a token reference safe to print. It replaces a token's secret text with the token's ID, and returns
// any other ref unchanged.
func DisplayName(ref string) string {
	if strings.HasPrefix(ref, tokenPrefix) {
		return meta.IDOf(meta.Hash([]byte(ref)))
	}
	return ref
}

// Authorizer checks requests against the tokens of a cluster. A nil Authorizer accepts every request.
type Authorizer struct {
	// Tokens returns the valid tokens, keyed by the hash of each token's secret text.
	Tokens func(ctx context.Context) (map[string]meta.Token, error)
	// Cluster returns the cluster's ID, which is used in the name of the sign-in cookie. Without the ID, two clusters
	// on the same host would overwrite each other's cookie.
	Cluster func() string
	// Prefix is the URL path to which the sign-in cookie is restricted. It keeps the browser from sending the token to
	// other applications behind the same reverse proxy.
	Prefix string
	// Refusals records the requests that are refused because of their token.
	Refusals *Refusals
}

// Refusal is the reason why a request was rejected. It never contains a token.
type Refusal struct {
	Code int // the HTTP status code
	Text string
}

// Error implements error.
func (r *Refusal) Error() string { return r.Text }

func refuse(code int, format string, args ...any) error {
	return &Refusal{code, fmt.Sprintf(format, args...)}
}

// Check verifies that the request's token has the required role, and returns the token. If the check fails, the error
// is a *Refusal.
func (d *Authorizer) Check(r *http.Request, required meta.Role) (meta.Token, error) {
	if d == nil {
		return meta.Token{Role: meta.Admin}, nil
	}
	text := d.tokenOf(r)
	if text == "" {
		d.Refusals.add(r, reasonMissing, "")
		return meta.Token{}, refuse(http.StatusUnauthorized, "this request requires a token with the %s "+
			"role%s", required, tokenAdvice(required))
	}
	t, err := d.Lookup(r, text)
	if err == nil && !t.Role.May(required) {
		d.Refusals.add(r, reasonRole, text)
		err = refuse(http.StatusForbidden, "this request requires a token with the %s role, but your token has the %s "+
			"role%s", required, t.Role,
			tokenAdvice(required))
	}
	return t, err
}

func tokenAdvice(role meta.Role) string {
	return fmt.Sprintf(`. Create one with "ramaworkshop token create --role %s". Programs send it in the header `+
		`"Authorization: Bearer TOKEN"`, role)
}

// Lookup returns the token that has the given secret text, which was sent with r.
func (d *Authorizer) Lookup(r *http.Request, text string) (meta.Token, error) {
	all, err := d.Tokens(r.Context())
	if err != nil {
		return meta.Token{}, refuse(http.StatusServiceUnavailable, "cannot verify the token right now: %v", err)
	}
	text = strings.TrimSpace(text)
	t, ok := all[meta.Hash([]byte(text))]
	if !ok {
		d.Refusals.add(r, reasonInvalid, text)
		return t, refuse(http.StatusUnauthorized, "the token is not valid: it was revoked, has expired, or belongs to "+
			"another cluster")
	}
	return t, nil
}

// tokenOf returns the token from the request's Authorization header or cookie, or "".
func (d *Authorizer) tokenOf(r *http.Request) string {
	if kind, text, _ := strings.Cut(r.Header.Get("Authorization"), " "); strings.EqualFold(kind, "bearer") {
		return strings.TrimSpace(text)
	}
	if c, err := r.Cookie(d.cookieName()); err == nil {
		return c.Value
	}
	return ""
}

// Require returns a handler that calls next only if the request's token has the given role. It rejects other requests
// with writeError, which works like http.Error.
func (d *Authorizer) Require(
	role meta.Role, next http.Handler, writeError func(http.ResponseWriter, string, int),
) http.Handler {
	if d == nil {
		return next
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if _, err := d.Check(r, role); err != nil {
			code := err.(*Refusal).Code
			if code == http.StatusUnauthorized {
				w.Header().Set("WWW-Authenticate", `Bearer realm="ramaworkshop"`)
			}
			writeError(w, err.Error(), code)
			return
		}
		next.ServeHTTP(w, r)
	})
}
