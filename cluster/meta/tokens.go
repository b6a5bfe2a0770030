package meta

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"
)

// Role defines what a token's holder may do over HTTP. Each role below also has the permissions of the roles listed
// before it.
type Role string

// The roles of tokens.
const (
	Read   Role = "read"   // view the cluster and read module data
	Append Role = "append" // append records
	Admin  Role = "admin"  // manage modules and inspect processes
)

// Roles lists all roles, from least to most privileged.
var Roles = []Role{Read, Append, Admin}

// May reports whether r includes the permissions of the required role.
func (r Role) May(required Role) bool {
	has := slices.Index(Roles, r)
	return has >= 0 && has >= slices.Index(Roles, required)
}

// Token is the metadata of an access token. The State stores only the SHA-256 of the token's secret.
type Token struct {
	// ID identifies the token to users. It is a prefix of the hash of the token's secret.
	ID   string `json:"id"`
	Name string `json:"name,omitempty"`
	Role Role   `json:"role"`
	By   string `json:"by"`
	// Made is the token's creation time, and Until is its expiry time. Both come from the lead conductor's clock. If
	// Until is nil, the token is valid until it is revoked.
	Made  time.Time  `json:"made"`
	Until *time.Time `json:"until,omitempty"`
}

// Called returns the token's name, or its ID if it has no name.
func (t Token) Called() string { return cmp.Or(t.Name, t.ID) }

const (
	maxTokens       = 1000
	maxTokenNameLen = 100
	idLen           = 8
)

// IDOf returns the ID of the token whose secret has the given hash.
func IDOf(hash string) string { return hash[:idLen] }

// CreateToken registers the token whose secret has the given Hash.
type CreateToken struct {
	Hash string `json:"hash"`
	Name string `json:"name,omitempty"`
	Role Role   `json:"role"`
	// The For field is the token's lifetime, or 0 if the token does not expire.
	For time.Duration `json:"for,omitempty"`
}

func (c *CreateToken) apply(d *draft) (uint64, error) {
	unprintable := func(r rune) bool { return !unicode.IsPrint(r) }
	switch {
	case !slices.Contains(Roles, c.Role):
		return 0, refuse(ErrToken, "unknown role %q: expected read, append or admin", c.Role)
	case len(c.Hash) != len(Hash(nil)):
		return 0, refuse(ErrToken, "invalid token hash")
	case utf8.RuneCountInString(c.Name) > maxTokenNameLen || strings.ContainsFunc(c.Name, unprintable):
		return 0, refuse(ErrToken, "a token name must be at most %d printable characters on one line", maxTokenNameLen)
	case c.For < 0:
		return 0, refuse(ErrToken, "invalid token lifetime %v: it must not be negative", c.For)
	case len(d.Tokens) >= maxTokens:
		return 0, refuse(ErrToken, "the cluster has reached its limit of %d tokens: revoke unused tokens first",
			maxTokens)
	}
	t := Token{ID: IDOf(c.Hash), Name: c.Name, Role: c.Role, By: d.by, Made: d.at}
	if c.For > 0 {
		until := d.at.Add(c.For)
		t.Until = &until
	}
	for _, other := range d.Tokens {
		if other.ID == t.ID || other.Name == t.ID || c.Name != "" && (other.Name == c.Name || other.ID == c.Name) {
			return 0, refuse(ErrToken, "token %s already exists: revoke it first, or use a different name", other.Called())
		}
	}
	d.Tokens = maps.Clone(d.Tokens)
	if d.Tokens == nil {
		d.Tokens = map[string]Token{}
	}
	d.Tokens[c.Hash] = t
	d.logFinished("", fmt.Sprintf("create token %s with role %s", t.Called(), t.Role))
	return 0, nil
}

// RevokeToken immediately revokes the token with the given ID or name.
type RevokeToken struct {
	Token string `json:"token"`
	// Over is true if the token is being revoked because it has expired. The flag only changes the entry in the
	// operation log.
	Over bool `json:"over,omitempty"`
}

func (r *RevokeToken) apply(d *draft) (uint64, error) {
	for hash, t := range d.Tokens {
		if r.Token == "" || t.ID != r.Token && t.Name != r.Token {
			continue
		}
		d.Tokens = maps.Clone(d.Tokens)
		delete(d.Tokens, hash)
		what := "revoke token " + t.Called()
		if r.Over {
			what = "remove token " + t.Called() + " (expired)"
		}
		d.logFinished("", what)
		return 0, nil
	}
	return 0, refuse(ErrToken, `token %q not found: run "ramaworkshop token list" to see all tokens`, r.Token)
}
