package suite

import (
	"net"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/internal/ports"
)

// ReservePorts reserves consecutive loopback ports for a test, and returns the first one. A port that was opened with
// ":0" can go to any process as soon as it is closed, so a test needs a reserved port if it expects a connection to be
// refused, or restarts a server at the same address.
func ReservePorts(t testing.TB, count int) int {
	t.Helper()
	first, release, err := ports.Reserve(count)
	if err != nil {
		t.Fatal(err)
	}
	// The test's clients may dial the ports until their own cleanups have run.
	t.Cleanup(func() { time.AfterFunc(10*time.Second, release) })
	return first
}

// ReserveAddress returns the address of one port from [ReservePorts].
func ReserveAddress(t testing.TB) string {
	t.Helper()
	return ports.Address(ReservePorts(t, 1))
}

// Listen listens on an address from [ReserveAddress], until the test ends or closes the listener. Once Close has
// returned, the address refuses connections.
func Listen(t testing.TB) net.Listener {
	t.Helper()
	l, err := net.Listen("tcp", ReserveAddress(t))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	return awaitedListener{l}
}

type awaitedListener struct{ net.Listener }

func (l awaitedListener) Close() error {
	if err := l.Listener.Close(); err != nil {
		return err
	}
	return ports.AwaitClosed(l.Addr().String())
}
