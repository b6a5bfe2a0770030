package node

import (
	"context"
	"encoding/json"
	"errors"
	"net"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
)

const (
	// drainTime is how long a node that is shutting down waits for in-flight HTTP requests to finish.
	drainTime = 5 * time.Second
	// replyTime is how long the handler of a canceled request may take to send its response.
	replyTime = time.Second
	// lingerTime is how long idle connections stay open after the listener has closed. Without the delay, a connection
	// could close just as a client sends a request. That client would not know whether the request was processed.
	lingerTime = 250 * time.Millisecond
)

var errShuttingDown = errors.New("this node is shutting down")

// webServer is an HTTP server that responds to every request, even during a shutdown. Once the shutdown has begun, new
// requests get status 503. http.Server.Shutdown alone would drop the requests that arrive on open connections.
type webServer struct {
	http.Server
	listener net.Listener
	limit    time.Duration // the time that requests get to finish; normally drainTime

	cancelRequests context.CancelCauseFunc
	draining       context.Context // canceled when the server starts to refuse new requests
	startDraining  context.CancelFunc
	// mu prevents calls to running.Add after draining has begun.
	mu         sync.Mutex
	running    sync.WaitGroup
	conns      atomic.Int64
	portClosed atomic.Pointer[time.Time]
}

func newWebServer(l net.Listener) *webServer {
	s := &webServer{listener: l, limit: drainTime}
	s.draining, s.startDraining = context.WithCancel(context.Background())
	base, cancel := context.WithCancelCause(context.Background())
	s.BaseContext, s.cancelRequests = func(net.Listener) context.Context { return base }, cancel
	s.ConnState = func(_ net.Conn, state http.ConnState) {
		switch state {
		case http.StateNew:
			s.conns.Add(1)
		case http.StateClosed, http.StateHijacked:
			s.conns.Add(-1)
		}
	}
	return s
}

// admit wraps a handler to track its running requests. Once drain has been called, the wrapper refuses every request
// except the liveness probe.
func (s *webServer) admit(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if s.beginRequest() {
			defer s.running.Done()
			next.ServeHTTP(w, r)
			return
		}
		// "Connection: close" makes the client reconnect. Send it only once the port is closed, so that the new
		// connection is refused cleanly. Any earlier, the client might connect just as the port closes.
		if s.portClosed.Load() != nil {
			w.Header().Set("Connection", "close")
		}
		switch path := r.URL.Path; {
		case path == "/healthz":
			next.ServeHTTP(w, r)
		case strings.HasPrefix(path, "/rest/") && strings.HasSuffix(path, "/append"):
			w.Header().Set("Content-Type", "application/json")
			w.WriteHeader(http.StatusServiceUnavailable)
			// Ignore the error, which means that the client has disconnected.
			_ = json.NewEncoder(w).Encode(client.FailedAppend(errShuttingDown, false))
		default:
			refuseRequest(w, r, errShuttingDown.Error(), http.StatusServiceUnavailable)
		}
	})
}

func (s *webServer) beginRequest() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.draining.Err() != nil {
		return false
	}
	s.running.Add(1)
	return true
}

// interruptible wraps a long-running handler, so that its requests are canceled as soon as the server starts to drain.
func (s *webServer) interruptible(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		ctx, cancel := context.WithCancelCause(r.Context())
		defer cancel(nil)
		defer context.AfterFunc(s.draining, func() { cancel(errShuttingDown) })()
		next.ServeHTTP(w, r.WithContext(ctx))
	})
}

// drain refuses new requests, waits up to s.limit for the running ones, and closes the port. If any requests are still
// running at the limit, drain cancels them and returns false.
func (s *webServer) drain() (finished bool) {
	s.mu.Lock()
	s.startDraining()
	s.mu.Unlock()
	done := make(chan struct{})
	go func() {
		s.running.Wait()
		close(done)
	}()
	wait := func(d time.Duration) bool {
		select {
		case <-done:
			return true
		case <-time.After(d):
			return false
		}
	}
	if finished = wait(s.limit); !finished {
		s.cancelRequests(errShuttingDown)
		wait(replyTime)
	}
	s.listener.Close()
	now := time.Now()
	s.portClosed.Store(&now)
	return finished
}

// close closes all connections. If s.drain has been called, close first gives the connections a short time to finish.
func (s *webServer) close() {
	if since := s.portClosed.Load(); since != nil {
		for s.conns.Load() > 0 && time.Since(*since) < lingerTime {
			time.Sleep(5 * time.Millisecond)
		}
		ctx, cancel := context.WithTimeout(context.Background(), replyTime)
		defer cancel()
		// Shutdown flushes pending responses. If it times out, Close closes the remaining connections.
		_ = s.Shutdown(ctx)
	}
	s.Close()
}
