package suite

import (
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"testing"
	"time"
)

// Reserved ports lie below the ephemeral range, so the kernel never assigns one to a socket that asks for port 0. They
// also lie between the default ports of a local cluster and the ports of package torture.
const firstPort, portCount = 10000, 1900

// HoldPorts reserves consecutive loopback ports until release is called, and returns the first one. Nothing listens on
// them, and no other call returns them, in this process or another. Tests use [ReservePorts] instead.
func HoldPorts(count int) (first int, release func(), err error) {
	starts := portCount - count + 1
	offset := rand.IntN(starts)
	for i := range starts {
		first = firstPort + (offset+i)%starts
		if release, err = holdRange(first, count); err == nil {
			return first, release, nil
		}
	}
	return 0, nil, fmt.Errorf("cannot reserve %d of the %d ports from %d: %w", count, portCount, firstPort, err)
}

// holdRange locks each port with a UDP socket on a second port, which leaves the port itself free for TCP and UDP.
func holdRange(first, count int) (release func(), err error) {
	var locks []io.Closer
	release = func() {
		for _, lock := range locks {
			lock.Close()
		}
	}
	for port := first; port < first+count; port++ {
		lock, err := net.ListenPacket("udp", loopback(port-portCount))
		if err == nil {
			locks = append(locks, lock)
			err = checkUnused(loopback(port))
		}
		if err != nil {
			release()
			return nil, err
		}
	}
	return release, nil
}

// checkUnused fails if a program that takes no reservations listens on an address.
func checkUnused(address string) error {
	probe, err := net.Listen("tcp", address)
	if err != nil {
		return err
	}
	probe.Close()
	// A process that another test is starting holds a copy of the probe between its fork and its exec.
	for {
		conn, err := net.DialTimeout("tcp", address, 100*time.Millisecond) // Windows takes seconds to refuse
		if err != nil {
			return nil
		}
		conn.Close()
		time.Sleep(time.Millisecond)
	}
}

func loopback(port int) string { return fmt.Sprint("127.0.0.1:", port) }

// ReservePorts reserves consecutive loopback ports for a test, and returns the first one. A port that was opened with
// ":0" can go to any process as soon as it is closed, so a test needs a reserved port if it expects a connection to be
// refused, or restarts a server at the same address.
func ReservePorts(t testing.TB, count int) int {
	t.Helper()
	first, release, err := HoldPorts(count)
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
	return loopback(ReservePorts(t, 1))
}

// Listen listens on an address from [ReserveAddress], until the test ends or closes the listener.
func Listen(t testing.TB) net.Listener {
	t.Helper()
	l, err := net.Listen("tcp", ReserveAddress(t))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	return l
}
