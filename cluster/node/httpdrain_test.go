//go:build unix

package node

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

func startWebServer(t *testing.T, handler func(s *webServer) http.Handler) (*webServer, string) {
	l := suite.Listen(t)
	s := newWebServer(l)
	s.Handler, s.limit = s.admit(handler(s)), time.Minute
	go s.Serve(l)
	t.Cleanup(s.close)
	return s, "http://" + l.Addr().String()
}

// fetch sends a request, and returns the response's status code and body, joined by a space. It returns "refused" if
// the connection is refused, and the error message after any other failure. The client must come from newHTTPClient.
func fetch(c *http.Client, method, url string) string {
	r, err := http.NewRequest(method, url, nil)
	if err != nil {
		return err.Error()
	}
	a, err := c.Do(r)
	if errors.Is(err, syscall.ECONNREFUSED) {
		return "refused"
	} else if err != nil {
		return err.Error()
	}
	defer a.Body.Close()
	b, err := io.ReadAll(a.Body)
	if err != nil {
		return err.Error()
	}
	return fmt.Sprint(a.StatusCode, " ", strings.TrimSpace(string(b)))
}

func newHTTPClient(t *testing.T) *http.Client {
	c := &http.Client{Transport: &http.Transport{}}
	t.Cleanup(c.CloseIdleConnections)
	return c
}

// TestDrainAnswersEveryAppend checks that a graceful shutdown leaves no append unanswered. Appends in progress must
// finish. A later append must either get a response or fail to connect.
func TestDrainAnswersEveryAppend(t *testing.T) {
	t.Parallel()
	const clients = 8
	var running, rejected atomic.Int64
	release := make(chan struct{})
	s, url := startWebServer(t, func(*webServer) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.Method == http.MethodPost {
				running.Add(1)
				<-release
			}
			writeProbeResult(w, r.Context().Err())
		})
	})
	var appenders sync.WaitGroup
	appendUntilRefused := func(first string) {
		const notStored = `503 {"error":`
		c := newHTTPClient(t)
		got := fetch(c, "POST", url+"/rest/M/depot/*d/append")
		if !strings.HasPrefix(got, first) {
			t.Errorf("got %s, want %s", got, first)
		}
		for rejected.Add(1); got != "refused"; {
			got = fetch(c, "POST", url+"/rest/M/depot/*d/append")
			if got != "refused" && (!strings.HasPrefix(got, notStored) || !strings.HasSuffix(got, `"stored":false}`)) {
				t.Errorf("a later append got %s", got)
				return
			}
		}
	}
	for range clients {
		appenders.Go(func() { appendUntilRefused("200 ok") })
	}
	suite.Eventually(t, "the appends run", func() bool { return running.Load() == clients })
	drained := make(chan bool, 1)
	go func() { drained <- s.drain() }()
	<-s.draining.Done()
	for range clients {
		appenders.Go(func() { appendUntilRefused("503") })
	}
	suite.Eventually(t, "new appends are rejected", func() bool { return rejected.Load() == clients })
	c := newHTTPClient(t)
	if ready, live := fetch(c, "GET", url+"/readyz"), fetch(c, "GET", url+"/healthz"); live != "200 ok" ||
		ready != "503 this node is shutting down" {
		t.Errorf("/readyz is %s, /healthz is %s", ready, live)
	}
	for _, path := range []string{"/api/modules", "/rest/M/query/q/invoke"} {
		if got := fetch(c, "GET", url+path); got != `503 {"error":"this node is shutting down"}` {
			t.Errorf("%s is %s", path, got)
		}
	}
	if len(drained) > 0 {
		t.Error("drain has not waited for the running appends")
	}
	close(release)
	if !<-drained {
		t.Error("drain has canceled requests")
	}
	appenders.Wait()
}

// TestDrainIsBounded checks how long a running request can delay the shutdown. An interruptible request, such as a
// profile, must not delay it at all. Any other request may delay it only up to the time limit.
func TestDrainIsBounded(t *testing.T) {
	t.Parallel()
	for _, interruptible := range []bool{true, false} {
		started := make(chan struct{})
		s, url := startWebServer(t, func(s *webServer) http.Handler {
			endless := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				close(started)
				<-r.Context().Done()
				writeProbeResult(w, context.Cause(r.Context()))
			})
			if interruptible {
				return s.interruptible(endless)
			}
			return endless
		})
		if !interruptible {
			s.limit = time.Millisecond
		}
		got := make(chan string)
		go func() { got <- fetch(newHTTPClient(t), "GET", url) }()
		<-started
		if finished := s.drain(); finished != interruptible {
			t.Errorf("interruptible: %v, finished in time: %v", interruptible, finished)
		}
		if got := <-got; got != "503 this node is shutting down" {
			t.Errorf("the request got %s", got)
		}
	}
}

// TestCloseDrainsHTTP checks that Close waits for a running request, and that /readyz fails during the wait.
func TestCloseDrainsHTTP(t *testing.T) {
	t.Parallel()
	cfg := config(t, "node1")
	cfg.HTTP = "127.0.0.1:0"
	n, c := open(t, cfg), newHTTPClient(t)
	suite.Eventually(t, "it is ready", func() bool { return fetch(c, "GET", n.HTTP()+"/readyz") == "200 ok" })
	conn := must[net.Conn](t)(net.Dial("tcp", strings.TrimPrefix(n.HTTP(), "http://")))
	defer conn.Close()
	fmt.Fprint(conn, "POST /rest/M/depot/*d/append HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n"+
		"Expect: 100-continue\r\nContent-Length: 1\r\n\r\n")
	// Wait for the "100 Continue" response, which shows that the handler is running.
	must[int](t)(io.ReadFull(conn, make([]byte, len("HTTP/1.1 100 Continue\r\n\r\n"))))
	closed := make(chan error)
	go func() { closed <- n.Close() }()
	suite.Eventually(t, "it is not ready", func() bool {
		return fetch(c, "GET", n.HTTP()+"/readyz") == "503 this node is shutting down"
	})
	fmt.Fprint(conn, "?")
	if got := string(must[[]byte](t)(io.ReadAll(conn))); !strings.HasPrefix(got, "HTTP/1.1 400") {
		t.Errorf("the running request, whose body is not JSON, got %q", got)
	}
	if err := <-closed; err != nil {
		t.Error(err)
	}
}
