package link

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ramaworkshop/ramaworkshop/internal/protocol"
)

// newPipe returns both ends of a bare in-memory connection: first the dialer's, then the listener's.
func newPipe() (pipeEnd, pipeEnd) {
	p := &pipe{network: &Memory{}, addr: "w:1"}
	p.changed.L = &p.mu
	return pipeEnd{p, 0}, pipeEnd{p, 1}
}

func send(t *testing.T, c Conn, frame []byte) {
	t.Helper()
	must(t, c.Send([][]byte{frame}))
}

// rawFrame builds a frame from a kind byte and a list of varints.
func rawFrame(kind byte, ns ...uint64) []byte {
	b := []byte{kind}
	for _, n := range ns {
		b = binary.AppendUvarint(b, n)
	}
	return b
}

// TestGreetingsThatDoNotFit checks that an invalid greeting is refused with a reason, which is also logged. Other links
// are not affected.
func TestGreetingsThatDoNotFit(t *testing.T) {
	hi := (&hello{from: Peer{"client", 3}, number: 1}).encode()
	older := append(appendPeer(append([]byte(magic), 1), Peer{"client", 3}), 1, 1, 0)
	newer := appendPeer(append([]byte(magic), protocol.Number+1), Peer{"client", 3})
	newer = append(appendBytes(newer, []byte("v9.0.0")), "what the next protocol says"...)
	mismatch := fmt.Sprintf("worker runs ramaworkshop %v and client runs %%s, but these releases are incompatible: "+
		"rebuild a client with the nodes' release, and run the same release on all nodes", protocol.Own)
	for _, c := range []struct {
		greeting []byte
		answer   string
	}{
		{[]byte("GET / HTTP/1.1\r\n\r\n"),
			`worker received an invalid handshake from a client of w:1: unexpected prefix "GET / HTTP/1.1\r\n"`},
		{nil, `worker received an invalid handshake from a client of w:1: unexpected prefix ""`},
		{older, fmt.Sprintf(mismatch, "v0.12.0 or earlier")},
		{newer, fmt.Sprintf(mismatch, protocol.Version{Number: protocol.Number + 1, Release: "v9.0.0"})},
		{hi[:len(hi)-2], "worker received an invalid handshake from a client of w:1: the data is truncated"},
		{append(hi, 1, 2), "worker received an invalid handshake from a client of w:1: 2 unexpected trailing bytes"},
		{(&hello{from: Peer{"other", 3}, progress: progress{5, 4}}).encode(),
			"worker closed the link because of a protocol " +
				"violation: invalid progress report (frame 5 received, frame 4 processed): " +
				"the last frame acknowledged was 0, and the last frame sent was 0"},
		{(&hello{from: Peer{"client", 0}}).encode(), "worker has already seen a newer incarnation of process client " +
			"(known: 1, received: 0): a process must use a higher incarnation number each time it starts"},
		{(&hello{from: Peer{"client", 1}, number: 9, peerKnown: true, knownIncarnation: 1}).encode(),
			"worker abandoned the link to client after being disconnected for 30s"},
	} {
		withHostPair(t, func(t *testing.T, w *hostPair) {
			l := w.client.Dial("w:1", "worker", nil, &w.atClient)
			must(t, l.Ready(t.Context()))

			conn, err := w.net.Dial(t.Context(), "w:1")
			must(t, err)
			send(t, conn, c.greeting)
			b, err := conn.Receive()
			must(t, err)
			got, err := decodeWelcome(b)
			must(t, err)
			if got.refusal == nil || got.refusal.text != c.answer {
				t.Errorf("%q is answered with\n%+v, not\n%s", c.greeting, got.refusal, c.answer)
			}
			conn.Close()
			synctest.Wait()
			if got := w.log.received(); got != c.answer {
				t.Errorf("the log says\n%s\nnot\n%s", got, c.answer)
			}

			must(t, l.Send(nil))
			must(t, l.Room(t.Context(), 0))
			w.atClient.checkNotGone(t)
		})
	}
}

func TestNoGreeting(t *testing.T) {
	withHostPair(t, func(t *testing.T, w *hostPair) {
		_, err := w.net.Dial(t.Context(), "w:1")
		must(t, err)
		conn, err := w.net.Dial(t.Context(), "w:1")
		must(t, err)
		conn.Close()
		time.Sleep(time.Minute)
		const want = "a client of w:1 connected but sent no handshake: the connection was broken " +
			"a client of w:1 connected but sent no handshake: timed out after 10s"
		if got := w.log.received(); got != want {
			t.Errorf("the log says\n%s\nnot\n%s", got, want)
		}
	})
}

// TestFramesThatDoNotFit checks that both sides close a link after an invalid frame. Other links must stay open.
func TestFramesThatDoNotFit(t *testing.T) {
	messages := append(rawFrame(kindMessages, 0, 1), 1, 'a', 1, 'b')
	part := func(number, total, offset uint64, n int) []byte {
		return append(rawFrame(kindPart, 0, number, total, offset), make([]byte, n)...)
	}
	for _, c := range []struct {
		frames  [][]byte
		wantErr string
	}{
		{[][]byte{{}}, "empty frame"},
		{[][]byte{{9, 1, 1}}, "unknown frame kind 9"},
		{[][]byte{{kindMessages, 0}}, "the data is truncated"},
		{[][]byte{messages[:len(messages)-1]}, "the data is truncated"},
		{[][]byte{append(rawFrame(kindMessages, 0, 1), 200, 'a')}, "the data is truncated"},
		{[][]byte{append(rawFrame(kindMessages, 0, 1), 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x7f)},
			"the data is truncated"},
		{[][]byte{{kindConfirmed}}, "the data is truncated"},
		{[][]byte{{kindConfirmed, 0, 0}}, "1 unexpected trailing bytes"},
		{[][]byte{rawFrame(kindConfirmed, 1)},
			"invalid acknowledgment of frame 1: the last frame acknowledged was 0, and the last frame sent was 0"},
		{[][]byte{rawFrame(kindConfirmed, 1<<64-1)},
			"invalid acknowledgment of frame 18446744073709551615: the last frame acknowledged was 0, and the last frame sent was 0"},
		{[][]byte{rawFrame(kindMessages, 0, 2)}, "received frame 2, but expected frame 1"},
		{[][]byte{messages, messages}, "received frame 1, but expected frame 2"},
		{[][]byte{part(1, 10, 0, 0)}, "frame 1 contains 0 bytes at offset 0 of a 10-byte message, but the previous frames delivered 0 bytes of a 0-byte message"},
		{[][]byte{part(1, 10, 0, 11)}, "frame 1 contains 11 bytes at offset 0 of a 10-byte message, but the previous frames delivered 0 bytes of a 0-byte message"},
		{[][]byte{part(1, 10, 5, 5)}, "frame 1 contains 5 bytes at offset 5 of a 10-byte message, but the previous frames delivered 0 bytes of a 0-byte message"},
		{[][]byte{part(1, Longest+1, 0, 5)},
			"frame 1 contains 5 bytes at offset 0 of a 268435457-byte message, but the previous frames delivered 0 bytes of a 0-byte message"},
		{[][]byte{part(1, 10, 0, 5), part(2, 11, 5, 5)},
			"frame 2 contains 5 bytes at offset 5 of a 11-byte message, but the previous frames delivered 5 bytes of a 10-byte message"},
		{[][]byte{part(1, 10, 0, 5), append(rawFrame(kindMessages, 0, 2), 0)},
			"frame 2 contains whole messages, but the previous message is incomplete after 5 bytes"},
	} {
		withHostPair(t, func(t *testing.T, w *hostPair) {
			l := w.client.Dial("w:1", "worker", nil, &recorder{})
			must(t, l.Ready(t.Context()))
			var at recorder
			w.worker.o.Accept = at.accept

			conn, err := w.net.Dial(t.Context(), "w:1")
			must(t, err)
			send(t, conn, (&hello{from: Peer{"odd", 1}}).encode())
			_, err = conn.Receive()
			must(t, err)
			for _, f := range c.frames {
				send(t, conn, f)
			}
			synctest.Wait()
			checkError(t, at.goneErr(t), ErrProtocol, "odd (a client of w:1) violated the link protocol: "+c.wantErr)
			b, err := conn.Receive()
			must(t, err)
			_, _, end, err := decodeFrame(b)
			must(t, err)
			checkError(t, end, ErrProtocol, "worker closed the link because of a protocol violation: "+c.wantErr)
			conn.Close()

			must(t, l.Send(nil))
			must(t, l.Room(t.Context(), 0))
			w.atWorker.checkNotGone(t)
		})
	}
}

// TestTooMuchAtOnce checks that a worker rejects frames that exceed the flow control window.
func TestTooMuchAtOnce(t *testing.T) {
	withHostPair(t, func(t *testing.T, w *hostPair) {
		busy := make(chan struct{})
		w.atWorker.onMessage = func(*Link, []byte) { <-busy }
		conn, err := w.net.Dial(t.Context(), "w:1")
		must(t, err)
		send(t, conn, (&hello{from: Peer{"odd", 1}}).encode())
		for i := range uint64(20) {
			send(t, conn, appendBytes(rawFrame(kindMessages, 0, i+1), make([]byte, frameSize)))
			synctest.Wait()
		}
		close(busy)
		synctest.Wait()
		checkError(t, w.atWorker.goneErr(t), ErrProtocol, "odd (a client of w:1) violated the link protocol: "+
			"received frame 18 while 8912947 bytes were still unprocessed, but the flow control window is only 8388608 bytes")
		if len(w.atWorker.got) != 17 {
			t.Errorf("%d messages were taken", len(w.atWorker.got))
		}
		conn.Close()
	})
}

// TestAnswersThatDoNotFit checks that the dialer handles invalid responses to its greeting.
func TestAnswersThatDoNotFit(t *testing.T) {
	for _, c := range []struct {
		answer []byte
		kind   error
		text   string
	}{
		{[]byte("220 mail.example ESMTP"), ErrProtocol,
			`worker (w:1) sent an invalid handshake response: unexpected prefix "220 mail.example"`},
		{append([]byte(magic), 1), ErrProtocol, "worker (w:1) sent an invalid handshake response: the data is truncated"},
		{append(append([]byte(magic), 2, 77), "because"...), ErrRefused, "because"},
		{(&welcome{from: Peer{"other", 1}}).encode(), ErrRefused, "the process at w:1 is other, not worker"},
		{(&welcome{from: Peer{"worker", 1}, progress: progress{1, 1}}).encode(), ErrProtocol,
			"worker (w:1) violated the link " +
				"protocol: invalid progress report (frame 1 received, frame 1 processed): " +
				"the last frame acknowledged was 0, and the last frame sent was 0"},
	} {
		synctest.Test(t, func(t *testing.T) {
			near, far := newPipe()
			var at recorder
			h := New(Options{Self: Peer{"client", 1}, Dial: func(context.Context, string) (Conn, error) { return near, nil }})
			defer h.Close()
			l := h.Dial("w:1", "worker", nil, &at)
			_, err := far.Receive()
			must(t, err)
			send(t, far, c.answer)
			synctest.Wait()
			far.Close()
			synctest.Wait()
			checkError(t, at.goneErr(t), c.kind, c.text)
			checkError(t, l.Ready(t.Context()), c.kind, c.text)
		})
	}
}

// TestNoAnswer checks that the dialer retries if the connection closes or stays silent during the handshake.
func TestNoAnswer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tries := 0
		dial := func(context.Context, string) (Conn, error) {
			near, far := newPipe()
			if tries++; tries%2 == 0 {
				far.Close()
			}
			return near, nil
		}
		h := New(Options{Self: Peer{"client", 1}, Dial: dial, Random: func() float64 { return 0 }})
		defer h.Close()
		var at recorder
		l := h.Dial("w:1", "worker", nil, &at)
		for _, text := range []string{
			"worker (w:1) is not reachable yet (context deadline exceeded): no handshake response within 10s",
			"worker (w:1) is not reachable yet (context deadline exceeded): the connection closed during the " +
				"handshake: the connection was broken",
		} {
			ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second+2*time.Millisecond)
			checkError(t, l.Ready(ctx), context.DeadlineExceeded, text)
			cancel()
		}
		time.Sleep(time.Hour)
		h.Close()
		if tries < 500 || tries > 800 {
			t.Errorf("%d tries in an hour", tries)
		}
		at.checkNotGone(t)
	})
}

func TestTooLong(t *testing.T) {
	withHostPair(t, func(t *testing.T, w *hostPair) {
		l := w.client.Dial("w:1", "worker", nil, &w.atClient)
		err := l.Send(make([]byte, Longest+1))
		const want = "a message of 268435457 bytes exceeds the link's limit of 268435456 bytes: split it into several messages"
		if err == nil || err.Error() != want || errors.Is(err, ErrClosed) {
			t.Errorf("%v, not\n%s", err, want)
		}
		must(t, l.Send([]byte("short")))
		must(t, l.Room(t.Context(), 0))
	})
}

// TestLateGreeting checks that a link keeps working when the handshakes of two connection attempts arrive out of order.
func TestLateGreeting(t *testing.T) {
	withHostPair(t, func(t *testing.T, w *hostPair) {
		connect := func(hi hello) Conn {
			conn, err := w.net.Dial(t.Context(), "w:1")
			must(t, err)
			hi.from = Peer{"client", 1}
			send(t, conn, hi.encode())
			return conn
		}
		first := connect(hello{attempt: 1})
		_, err := first.Receive()
		must(t, err)
		must(t, w.atWorker.link(t).Send([]byte("a")))
		synctest.Wait()
		send(t, first, rawFrame(kindConfirmed, 1))
		third := connect(hello{attempt: 3, progress: progress{1, 1}})
		_, err = third.Receive()
		must(t, err)

		second := connect(hello{attempt: 2})
		if b, err := second.Receive(); err == nil {
			t.Errorf("the late greeting was answered: %q", b)
		}
		send(t, third, append(rawFrame(kindMessages, 1, 1), 1, 'b'))
		synctest.Wait()
		w.atWorker.checkNotGone(t)
		if w.atWorker.received() != "b" {
			t.Errorf("%q came", w.atWorker.received())
		}
		third.Close()
	})
}
