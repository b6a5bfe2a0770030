package auth

import (
	"context"
	"log/slog"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

func TestRefusalsAreLoggedAtALimitedRate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		reader, hash := NewToken()
		revoked, _ := NewToken()
		d := &Authorizer{
			Refusals: NewRefusals(slog.New(slog.NewTextHandler(&log, nil))),
			Tokens: func(context.Context) (map[string]meta.Token, error) {
				return map[string]meta.Token{hash: {Role: meta.Read}}, nil
			},
		}
		expectOneLine := func(token, want string) {
			t.Helper()
			log.Reset()
			r := httptest.NewRequest("GET", "/"+token+"?token="+token, nil)
			r.Header.Set("Authorization", "Bearer "+token)
			for range 100 {
				if _, err := d.Check(r, meta.Append); err == nil {
					t.Fatal("the token was accepted")
				}
			}
			got := log.String()
			leaked := token != "" && strings.Contains(got, token)
			if leaked || strings.Count(got, "\n") != 1 || !strings.Contains(got, want) {
				t.Errorf("got %q, want one line with %q and without the token", got, want)
			}
		}
		expectOneLine("", "reason=missing")
		expectOneLine(revoked, "token_id="+DisplayName(revoked))
		expectOneLine(reader, "reason=role")
		time.Sleep(logInterval) // simulated time
		expectOneLine("my-password", "reason=invalid")
	})
}
