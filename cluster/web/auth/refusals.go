package auth

import (
	"log/slog"
	"maps"
	"net/http"
	"strings"
	"sync"
	"time"
)

// The reasons for a refusal. They are the values of a metric's label.
const (
	reasonMissing = "missing"
	reasonInvalid = "invalid"
	reasonRole    = "role"
)

// logInterval is the minimum time between two log lines with the same reason, so that clients cannot flood the log.
const logInterval = time.Minute

// Refusals counts and logs the requests that are refused because of their token.
type Refusals struct {
	log *slog.Logger

	mu     sync.Mutex
	counts map[string]int64     // by reason
	logged map[string]time.Time // by reason
}

// NewRefusals returns a Refusals that writes to log.
func NewRefusals(log *slog.Logger) *Refusals {
	// List every reason from the start, so that a monitor sees the first refusal as an increase.
	counts := map[string]int64{reasonMissing: 0, reasonInvalid: 0, reasonRole: 0}
	return &Refusals{log: log, counts: counts, logged: map[string]time.Time{}}
}

// Counts returns the number of refusals for each reason.
func (f *Refusals) Counts() map[string]int64 {
	f.mu.Lock()
	defer f.mu.Unlock()
	return maps.Clone(f.counts)
}

func (f *Refusals) add(r *http.Request, reason, token string) {
	f.mu.Lock()
	f.counts[reason]++
	due := time.Since(f.logged[reason]) >= logInterval
	if due {
		f.logged[reason] = time.Now()
	}
	f.mu.Unlock()
	if !due {
		return
	}
	// Log the route's pattern, because the URL may contain a token.
	attrs := []any{"reason", reason, "client", r.RemoteAddr, "route", r.Pattern}
	if strings.HasPrefix(token, tokenPrefix) { // other text may be a password, which even a hash could reveal
		attrs = append(attrs, "token_id", DisplayName(token))
	}
	level := slog.LevelWarn
	if reason == reasonMissing { // every browser's first request has no token
		level = slog.LevelInfo
	}
	f.log.Log(r.Context(), level, "refused an HTTP request because of its token", attrs...)
}
