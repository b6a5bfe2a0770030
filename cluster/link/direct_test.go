package link

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// immediateRecorder is a recorder with a TryReceive method. TryReceive declines half of the messages, so that tests
// also exercise the fallback to Receive.
type immediateRecorder struct {
	recorder
	tries atomic.Int64
}

func (k *immediateRecorder) TryReceive(l *Link, message []byte) bool {
	if k.tries.Add(1)%2 == 0 {
		return false
	}
	k.Receive(l, [][]byte{message})
	return true
}

// startEchoWorker starts a worker that echoes each message. It returns a link to the worker, and the handlers at both
// ends. If batched is true, the worker uses Options.Batched and does not echo.
func startEchoWorker(t *testing.T, net *Memory, batched bool) (l *Link, atWorker, atClient *immediateRecorder) {
	atWorker, atClient = &immediateRecorder{}, &immediateRecorder{}
	// Do not echo in batched mode. The test of that mode checks that acknowledgments are delayed, and an echoed message
	// would carry the acknowledgment at once.
	if !batched {
		atWorker.onMessage = func(l *Link, m []byte) { _ = l.Send(m) }
	}
	net.Listen("w:1", newHost(t, Options{Self: Peer{"worker", 1}, Batched: batched,
		Accept: func(*Link, []byte) (Handler, error) { return atWorker, nil }}))
	client := newHost(t, Options{Self: Peer{"client", 1}, Dial: net.Dial})
	return client.Dial("w:1", "worker", nil, atClient), atWorker, atClient
}

// sendsNow sends a message, and reports whether Send wrote it immediately instead of leaving it to the writer
// goroutine.
func sendsNow(t *testing.T, l *Link, message []byte) bool {
	must(t, l.Send(message))
	l.mu.Lock()
	defer l.mu.Unlock()
	return !l.out.ready() && l.sending == nil
}

func TestRequestsAreSentDirectly(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, atWorker, _ := startEchoWorker(t, &Memory{}, false)
		must(t, l.Send([]byte("first")))
		for i := range 10 {
			synctest.Wait()
			if !sendsNow(t, l, []byte("request")) {
				t.Fatalf("request %d was left to the writer", i)
			}
		}
		if synctest.Wait(); atWorker.tries.Load() != 11 {
			t.Errorf("TryReceive was called %d times for 11 single messages", atWorker.tries.Load())
		}
	})
}

// stuckConn simulates a full send buffer: its Send method blocks while the test holds the mutex.
type stuckConn struct {
	Conn
	gate *sync.Mutex
}

func (c stuckConn) Send(frame [][]byte) error {
	c.gate.Lock()
	defer c.gate.Unlock()
	return c.Conn.Send(frame)
}

func TestLongRequestDoesNotBlock(t *testing.T) {
	var net Memory
	var gate sync.Mutex
	startEchoWorker(t, &net, false)
	answers := make(chan struct{}, 2)
	l := newHost(t, Options{Self: Peer{"other", 1}, Dial: func(ctx context.Context, addr string) (Conn, error) {
		c, err := net.Dial(ctx, addr)
		return stuckConn{c, &gate}, err
	}}).Dial("w:1", "worker", nil, &recorder{onMessage: func(*Link, []byte) { answers <- struct{}{} }})
	must(t, l.Send([]byte("first")))
	<-answers
	gate.Lock()
	must(t, l.Send(make([]byte, 2*maxDirectBytes)))
	gate.Unlock()
	<-answers
}

// TestDirectMessagesSurviveBreaks sends messages, singly and in bursts, over connections that keep breaking. All
// messages must arrive in order and exactly once.
func TestDirectMessagesSurviveBreaks(t *testing.T) {
	for seed := range uint64(20) {
		synctest.Test(t, func(t *testing.T) {
			rng := rand.New(rand.NewPCG(seed, 0))
			last, fate := 4+rng.IntN(20), Last+Fate(seed%2)
			l, atWorker, atClient := startEchoWorker(t, &Memory{Fate: func(_ string, n int) Fate {
				if n == last {
					return fate
				}
				return Arrives
			}}, false)
			var want []string
			for range 100 {
				for range max(1, rng.IntN(12)-8) {
					want = append(want, fmt.Sprint(len(want)))
					must(t, l.Send([]byte(want[len(want)-1])))
				}
				time.Sleep(time.Duration(rng.IntN(20)) * time.Millisecond)
			}
			time.Sleep(time.Minute)
			all := strings.Join(want, " ")
			if atWorker.received() != all || atClient.received() != all || l.Waiting() > 0 {
				t.Errorf("seed %d: %d bytes unconfirmed; received %s\nand back %s",
					seed, l.Waiting(), atWorker.received(), atClient.received())
			}
		})
	}
}

func TestBatchedConfirmsOncePerSecond(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, _, _ := startEchoWorker(t, &Memory{}, true)
		began := time.Now()
		must(t, l.Send([]byte("entry")))
		if must(t, l.Room(t.Context(), 0)); time.Since(began) != time.Second {
			t.Errorf("confirmed after %v", time.Since(began))
		}
	})
}
