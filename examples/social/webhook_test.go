package social

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

const signingKey = "the signing key of the tests"

// receiver is a test server that receives webhook requests. It verifies signatures and discards duplicates.
type receiver struct {
	*httptest.Server
	requests atomic.Int64
	mu       sync.Mutex
	events   map[string]Event // keyed by idempotency key
}

// newReceiver starts a receiver. The optional accept callback decides whether each request succeeds. When rejecting a
// request, the callback must also write the response.
func newReceiver(t *testing.T, accept func(http.ResponseWriter, *http.Request, Event) bool) *receiver {
	r := &receiver{events: map[string]Event{}}
	r.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		body, err := io.ReadAll(req.Body)
		if err != nil {
			return // the sender has crashed or timed out
		}
		mac := hmac.New(sha256.New, []byte(signingKey))
		mac.Write(body)
		var e Event
		if req.Header.Get("X-Signature") != fmt.Sprintf("sha256=%x", mac.Sum(nil)) || json.Unmarshal(body, &e) != nil {
			t.Errorf("invalid request: %s %v %s", req.Method, req.Header, body)
		}
		r.requests.Add(1)
		if accept != nil && !accept(w, req, e) {
			return
		}
		r.mu.Lock()
		defer r.mu.Unlock()
		key := req.Header.Get("Idempotency-Key")
		if earlier, ok := r.events[key]; ok && earlier != e {
			t.Errorf("the key %s is used for %v and %v", key, earlier, e)
		}
		r.events[key] = e
	}))
	t.Cleanup(r.Close)
	return r
}

func (r *receiver) delivered() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.events)
}

func (r *receiver) await(t *testing.T, n int) {
	t.Helper()
	suite.Eventually(t, fmt.Sprint(n, " delivered events"), func() bool { return r.delivered() == n })
}

func TestWebhook(t *testing.T) {
	r := newReceiver(t, nil)
	n := launch(t, settings{"webhook.url": r.URL}, Launch{Tasks: 2}, "a", "a/b")
	// Check that the webhook escapes both parts of its idempotency key, "author/key". Without escaping, these two posts
	// would get the same key, and the newline would be invalid in an HTTP header.
	n.post("a", "b/c\n", 0)
	n.post("a/b", "c\n", 0)
	r.await(t, 2)
	r.mu.Lock()
	defer r.mu.Unlock()
	if got := r.events["a%2Fb/c%0A"]; got != (Event{Author: "a/b", Key: "c\n", Text: "c\n"}) {
		t.Errorf("got %v", r.events)
	}
}

func TestFailingWebhook(t *testing.T) {
	var attempts atomic.Int64
	r := newReceiver(t, func(w http.ResponseWriter, req *http.Request, _ Event) bool {
		switch attempts.Add(1) {
		case 1:
			w.WriteHeader(http.StatusServiceUnavailable)
		case 2:
			http.Redirect(w, req, "/elsewhere", http.StatusFound)
		case 3:
			panic(http.ErrAbortHandler) // closes the connection
		default:
			return true
		}
		return false
	})
	launch(t, settings{"webhook.url": r.URL}, Launch{Tasks: 1}, "alice").post("alice", "hello", 0)
	r.await(t, 1)
}

// TestSlowWebhook makes one webhook request hang. Timelines and other webhook requests must not be blocked, even on the
// same task.
func TestSlowWebhook(t *testing.T) {
	release := make(chan struct{})
	r := newReceiver(t, func(_ http.ResponseWriter, req *http.Request, e Event) bool {
		if e.Text != "slow" {
			return true
		}
		select {
		case <-release:
			return true
		case <-req.Context().Done():
			return false
		}
	})
	n := launch(t, settings{"webhook.url": r.URL}, Launch{Tasks: 1}, "alice")
	n.post("alice", "slow", 0)
	suite.Eventually(t, "the slow request", func() bool { return r.requests.Load() > 0 })
	n.post("alice", "fast", 0)
	r.await(t, 1)
	suite.Eventually(t, "both posts in the timeline", func() bool { return len(n.timeline("alice")) == 2 })
	close(release)
	r.await(t, 2)
}

func TestWebhookTimeout(t *testing.T) {
	var abandoned atomic.Int64
	r := newReceiver(t, func(_ http.ResponseWriter, req *http.Request, _ Event) bool {
		<-req.Context().Done()
		abandoned.Add(1)
		return false
	})
	n := launch(t, settings{"webhook.url": r.URL, "webhook.timeout.millis": "200"}, Launch{Tasks: 1}, "alice")
	n.post("alice", "hello", 0)
	suite.Eventually(t, "a retry after a timeout", func() bool { return abandoned.Load() >= 2 })
}
