package link

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

func TestMain(m *testing.M) { suite.MainWithoutLeaks(m) }

// A recorder is a handler that records its calls.
type recorder struct {
	onMessage func(l *Link, message []byte) // if not nil, called for each message

	mu       sync.Mutex
	got      []string
	goneErrs []error
	links    []*Link
}

func (k *recorder) Receive(l *Link, messages [][]byte) {
	for _, m := range messages {
		if k.onMessage != nil {
			k.onMessage(l, m)
		}
		k.mu.Lock()
		k.got = append(k.got, string(m))
		k.mu.Unlock()
	}
}

func (k *recorder) Gone(_ *Link, err error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.goneErrs = append(k.goneErrs, err)
}

func (k *recorder) received() string {
	k.mu.Lock()
	defer k.mu.Unlock()
	return strings.Join(k.got, " ")
}

// goneErr returns the error passed to Gone, which must have been called exactly once.
func (k *recorder) goneErr(t *testing.T) error {
	t.Helper()
	k.mu.Lock()
	defer k.mu.Unlock()
	if len(k.goneErrs) != 1 {
		t.Fatalf("Gone was called %d times: %v", len(k.goneErrs), k.goneErrs)
	}
	return k.goneErrs[0]
}

func (k *recorder) joinedGoneErrs() error {
	k.mu.Lock()
	defer k.mu.Unlock()
	return errors.Join(k.goneErrs...)
}

func (k *recorder) checkNotGone(t *testing.T) {
	t.Helper()
	k.mu.Lock()
	defer k.mu.Unlock()
	if len(k.goneErrs) > 0 {
		t.Fatalf("the handler was told that the link has ended: %v", k.goneErrs)
	}
}

func (k *recorder) accept(l *Link, greeting []byte) (Handler, error) {
	if string(greeting) == "bad" {
		return nil, errors.New("no module bad runs here")
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	k.links = append(k.links, l)
	return k, nil
}

func (k *recorder) link(t *testing.T) *Link {
	t.Helper()
	k.mu.Lock()
	defer k.mu.Unlock()
	if len(k.links) != 1 {
		t.Fatalf("%d links were accepted", len(k.links))
	}
	return k.links[0]
}

// hostPair is a fixture in a synctest bubble: a client, and a worker that listens at the address "w:1".
type hostPair struct {
	net                *Memory
	client, worker     *Host
	atClient, atWorker recorder
	log                recorder // records the errors that the worker passes to Options.Report
}

func newHostPair() *hostPair {
	w := &hostPair{net: &Memory{}}
	w.client = New(Options{Self: Peer{"client", 1}, Dial: w.net.Dial})
	w.worker = New(Options{Self: Peer{"worker", 1}, Dial: w.net.Dial, Accept: w.atWorker.accept,
		Report: func(err error) { w.log.Receive(nil, [][]byte{[]byte(err.Error())}) }})
	w.net.Listen("w:1", w.worker)
	return w
}

func (w *hostPair) close() {
	w.client.Close()
	w.worker.Close()
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// checkError checks the kind and the text of an error.
func checkError(t *testing.T, err, kind error, text string) {
	t.Helper()
	if !errors.Is(err, kind) || err.Error() != text {
		t.Errorf("the error is\n%v\nnot\n%s (%v)", err, text, kind)
	}
}

func withHostPair(t *testing.T, f func(t *testing.T, w *hostPair)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		w := newHostPair()
		defer w.close()
		f(t, w)
	})
}

func TestBothWays(t *testing.T) {
	withHostPair(t, func(t *testing.T, w *hostPair) {
		w.atWorker.onMessage = func(l *Link, m []byte) { must(t, l.Send([]byte("re:"+string(m)))) }
		l := w.client.Dial("w:1", "worker", []byte("hi"), &w.atClient)
		for i := range 5 {
			must(t, l.Send(fmt.Append(nil, i)))
		}
		must(t, l.Ready(t.Context()))
		must(t, l.Room(t.Context(), 0))
		synctest.Wait()
		if w.atWorker.received() != "0 1 2 3 4" || w.atClient.received() != "re:0 re:1 re:2 re:3 re:4" {
			t.Errorf("there: %s, back: %s", w.atWorker.received(), w.atClient.received())
		}
		if l.Peer() != (Peer{"worker", 1}) || w.atWorker.link(t).Peer() != (Peer{"client", 1}) {
			t.Errorf("%v talks to %v", w.atWorker.link(t).Peer(), l.Peer())
		}
	})
}

func TestCloseEndsBothSides(t *testing.T) {
	withHostPair(t, func(t *testing.T, w *hostPair) {
		l := w.client.Dial("w:1", "", nil, &w.atClient)
		must(t, l.Ready(t.Context()))
		l.Close()
		synctest.Wait()
		checkError(t, w.atWorker.goneErr(t), ErrClosed, "client has closed the link")
		checkError(t, l.Send(nil), ErrClosed, "this process has closed the link to worker (w:1)")
		w.atClient.checkNotGone(t) // the client closed the link itself, so its Handler.Gone is not called

		l = w.client.Dial("w:1", "", nil, &w.atClient)
		must(t, l.Ready(t.Context()))
		w.atWorker.links[1].Close()
		synctest.Wait()
		checkError(t, w.atClient.goneErr(t), ErrClosed, "worker has closed the link")
	})
}

func TestNotReachableYet(t *testing.T) {
	withHostPair(t, func(t *testing.T, w *hostPair) {
		w.net.Listen("w:1", nil)
		l := w.client.Dial("w:1", "worker", nil, &w.atClient)
		must(t, l.Send([]byte("early")))
		ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
		defer cancel()
		checkError(t, l.Ready(ctx), context.DeadlineExceeded,
			"worker (w:1) is not reachable yet (context deadline exceeded): nothing is listening at w:1")
		w.net.Listen("w:1", w.worker)
		must(t, l.Ready(t.Context()))
		must(t, l.Room(t.Context(), 0))
		if w.atWorker.received() != "early" {
			t.Error(w.atWorker.received())
		}
		w.atClient.checkNotGone(t)
	})
}

func TestRefused(t *testing.T) {
	withHostPair(t, func(t *testing.T, w *hostPair) {
		l := w.client.Dial("w:1", "worker", []byte("bad"), &w.atClient)
		const text = "worker refused the link: no module bad runs here"
		checkError(t, l.Ready(t.Context()), ErrRefused, text)
		synctest.Wait()
		checkError(t, w.atClient.goneErr(t), ErrRefused, text)

		var other recorder
		checkError(t, w.client.Dial("w:1", "worker-2", nil, &other).Ready(t.Context()), ErrRefused,
			"client expected to reach worker-2 but reached worker")
	})
}

func TestRestarts(t *testing.T) {
	withHostPair(t, func(t *testing.T, w *hostPair) {
		l := w.client.Dial("w:1", "worker", nil, &w.atClient)
		must(t, l.Ready(t.Context()))
		var next recorder
		restarted := New(Options{Self: Peer{"worker", 2}, Accept: next.accept})
		defer restarted.Close()
		w.net.Listen("w:1", restarted)
		w.net.Break("w:1")
		synctest.Wait()
		time.Sleep(time.Second)
		checkError(t, w.atClient.goneErr(t), ErrRestarted,
			"worker has restarted: it is now incarnation 2 (previously 1)")
		if len(next.links) != 0 {
			t.Error("the new process has got the link of the old one")
		}

		// The client restarts, and the worker learns of it when the new process connects.
		must(t, w.client.Dial("w:1", "worker", nil, &recorder{}).Ready(t.Context()))
		other := New(Options{Self: Peer{"client", 7}, Dial: w.net.Dial})
		defer other.Close()
		must(t, other.Dial("w:1", "worker", nil, &recorder{}).Ready(t.Context()))
		synctest.Wait()
		checkError(t, next.goneErr(t), ErrRestarted, "client has restarted: it is now incarnation 7 (previously 1)")
	})
}

func TestLost(t *testing.T) {
	withHostPair(t, func(t *testing.T, w *hostPair) {
		l := w.client.Dial("w:1", "worker", nil, &w.atClient)
		must(t, l.Ready(t.Context()))
		w.net.Listen("w:1", nil)
		w.net.Break("w:1")
		time.Sleep(29 * time.Second)
		w.atWorker.checkNotGone(t)
		w.atClient.checkNotGone(t)
		time.Sleep(2 * time.Second)
		checkError(t, w.atWorker.goneErr(t), ErrLost,
			"the link to client (a client of w:1) timed out after 30s without a connection: the connection was broken")
		checkError(t, w.atClient.goneErr(t), ErrLost,
			"the link to worker (w:1) timed out after 30s without a connection: the connection was broken")
	})
}

// TestSlowReceiver checks that a slow handler applies backpressure. Buffering is bounded on both sides, and delivery
// resumes when the handler returns.
func TestSlowReceiver(t *testing.T) {
	withHostPair(t, func(t *testing.T, w *hostPair) {
		busy := make(chan struct{})
		w.atWorker.onMessage = func(*Link, []byte) { <-busy }
		l := w.client.Dial("w:1", "", nil, &w.atClient)
		const size, count = 100 << 10, 300
		for range count {
			must(t, l.Send(make([]byte, size)))
		}
		time.Sleep(time.Minute)
		if n := l.Waiting(); n < count*size {
			t.Errorf("%d bytes wait, though nothing is handled", n)
		}
		workerLink := w.atWorker.link(t)
		workerLink.mu.Lock()
		if n := workerLink.in.bytes; n < window || n > window+frameSize {
			t.Errorf("%d bytes have come, with a window of %d", n, window)
		}
		workerLink.mu.Unlock()
		// Check that the worker can still send messages and receive acknowledgments while its handler is blocked.
		must(t, workerLink.Send([]byte("hello")))
		must(t, workerLink.Room(t.Context(), 0))

		room := make(chan error)
		go func() { room <- l.Room(t.Context(), count*size/2) }()
		time.Sleep(time.Minute)
		select {
		case err := <-room:
			t.Errorf("there is room already: %v", err)
		default:
		}
		close(busy)
		must(t, <-room)
		must(t, l.Room(t.Context(), 0))
		if n := len(w.atWorker.got); n != count || l.Waiting() != 0 {
			t.Errorf("%d messages have come, %d bytes wait", n, l.Waiting())
		}
	})
}

// TestCloseInGreeting checks that the worker is notified when the client closes a link in the middle of the handshake.
func TestCloseInGreeting(t *testing.T) {
	withHostPair(t, func(t *testing.T, w *hostPair) {
		decided := make(chan struct{})
		w.worker.o.Accept = func(l *Link, greeting []byte) (Handler, error) {
			<-decided
			return w.atWorker.accept(l, greeting)
		}
		l := w.client.Dial("w:1", "worker", nil, &w.atClient)
		synctest.Wait()
		l.Close()
		synctest.Wait()
		close(decided)
		synctest.Wait()
		checkError(t, w.atWorker.goneErr(t), ErrClosed, "client has closed the link")
	})
}

// TestDecidesOnce checks that Options.Accept is called only once per link, even if the link reconnects while Accept is
// running.
func TestDecidesOnce(t *testing.T) {
	withHostPair(t, func(t *testing.T, w *hostPair) {
		w.worker.o.Accept = func(l *Link, greeting []byte) (Handler, error) {
			must(t, l.Send([]byte("welcome")))
			time.Sleep(time.Second)
			return w.atWorker.accept(l, greeting)
		}
		l := w.client.Dial("w:1", "worker", nil, &w.atClient)
		for range 5 {
			time.Sleep(100 * time.Millisecond)
			w.net.Break("w:1")
		}
		must(t, l.Ready(t.Context()))
		must(t, w.atWorker.link(t).Room(t.Context(), 0))
		if w.atClient.received() != "welcome" {
			t.Errorf("the client got %q", w.atClient.received())
		}
	})
}

// TestRoom checks that Link.Room blocks until the unacknowledged data has shrunk to the given number of bytes, and that
// the wait can be canceled.
func TestRoom(t *testing.T) {
	withHostPair(t, func(t *testing.T, w *hostPair) {
		next := make(chan struct{})
		w.atWorker.onMessage = func(*Link, []byte) { <-next }
		l := w.client.Dial("w:1", "worker", nil, &w.atClient)
		var free recorder
		for i := range 4 {
			must(t, l.Send(make([]byte, 998))) // 1,000 bytes with the length prefix
			time.Sleep(time.Second)            // wait, so that each message gets its own frame
			go func() {
				if l.Room(t.Context(), i*1000) == nil {
					free.Receive(nil, [][]byte{fmt.Append(nil, i)})
				}
			}()
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		checkError(t, l.Room(ctx, 2500), context.DeadlineExceeded,
			"4000 bytes are still queued for worker (w:1): context deadline exceeded")
		next <- struct{}{}
		time.Sleep(time.Second)
		if got := free.received(); got != "3" {
			t.Errorf("with 3000 bytes waiting %q have room", got)
		}
		for range 3 { // let the handler finish the remaining three messages
			next <- struct{}{}
		}
		time.Sleep(time.Second)
		if got := free.received(); len(got) != len("3 2 1 0") {
			t.Errorf("with nothing waiting %q have room", got)
		}
		l.Close()
		checkError(t, l.Room(t.Context(), 0), ErrClosed, "this process has closed the link to worker (w:1)")
	})
}
