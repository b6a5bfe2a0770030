package social

import (
	"bytes"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// Event is the body of a webhook request. It announces a post.
//
// The post's ID is omitted on purpose. A microbatch appends the event before it commits, and a retry of that microbatch
// can assign different IDs. The author and the key identify the post in every attempt.
type Event struct {
	Author string `json:"author"`
	Key    string `json:"key"`
	Text   string `json:"text"`
}

// idempotencyKey is the same in every request for one post. The receiver uses it to discard duplicates.
func (e Event) idempotencyKey() string {
	return url.QueryEscape(e.Author) + "/" + url.QueryEscape(e.Key)
}

// Signature returns the value of the X-Signature header for a request body. To verify a request, a receiver computes
// this value and compares it to the header with hmac.Equal.
func Signature(key string, body []byte) string {
	mac := hmac.New(sha256.New, []byte(key))
	mac.Write(body)
	return "sha256=" + hex.EncodeToString(mac.Sum(nil))
}

// declareWebhook returns a macro that announces a Post to webhook.url. Without that setting, the macro does nothing.
//
// The macro only appends to the depot *outbox. A separate topology sends the requests, so a slow or unavailable
// receiver does not delay posts. If a request fails, the topology retries its record with backoff.
func declareWebhook(setup *Setup, s *StreamTopology) (announce func(post string) Stmt) {
	setup.DeclareDepot("*outbox", Disallow)
	setup.SetOption("*outbox", "depot.max.entries.per.partition", 10_000) // undelivered events are never trimmed
	timeout := time.Duration(positive(setup, "webhook.timeout.millis", 10_000)) * time.Millisecond

	target := setup.Setting("webhook.url", "")
	if target == "" {
		s.Source("*outbox", "*event") // discard any events left by an earlier deployment
		return func(string) Stmt { return Do() }
	}
	if u, err := url.Parse(target); err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https" {
		panic(&DefinitionError{Reason: fmt.Sprintf("the setting webhook.url must be an http or https URL, but is %q",
			target)})
	}
	hook := &webhook{url: target, key: setup.Secret("WEBHOOK_KEY"), client: &http.Client{
		Timeout: timeout,
		// Do not follow redirects. A redirect could turn the POST into a GET without a body, and the event would count
		// as delivered if that GET succeeded.
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}}
	// Async runs the request outside the task thread, which keeps serving other events.
	s.Source("*outbox", "*event", Async(hook.send, "*event"))

	return func(post string) Stmt { return DepotAppend("*outbox", Call(eventOf, post)) }
}

func eventOf(p Post) Event { return Event{Author: p.Author, Key: p.Key, Text: p.Text} }

type webhook struct {
	url    string
	key    Secret
	client *http.Client
}

// send makes one attempt to deliver an event. Only a 2xx status counts as delivered.
func (w *webhook) send(ctx context.Context, e Event) error {
	body, err := json.Marshal(e)
	if err != nil {
		return err
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, w.url, bytes.NewReader(body))
	if err != nil {
		return err
	}
	req.Header.Set("Content-Type", "application/json")
	req.Header.Set("Idempotency-Key", e.idempotencyKey())
	req.Header.Set("X-Signature", Signature(w.key.Reveal(), body))
	resp, err := w.client.Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	_, _ = io.CopyN(io.Discard, resp.Body, 4096) // drain the body so that the connection can be reused
	if resp.StatusCode/100 != 2 {
		return fmt.Errorf("the webhook responded with status %d", resp.StatusCode)
	}
	return nil
}
