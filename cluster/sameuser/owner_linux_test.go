package sameuser

import (
	"errors"
	"net"
	"net/netip"
	"os"
	"testing"

	"golang.org/x/sys/unix"
)

// A caller can send a request and close its socket before the check. Linux may then report root as the owner.
func TestClosedCallerIsRefused(t *testing.T) {
	for _, linger := range []int{-1, 0} { // an orderly close, and a reset
		l := listen(t, "127.0.0.1")
		client := must(net.Dial("tcp", l.Addr().String())).(*net.TCPConn)
		server := must(l.Accept())
		defer server.Close()
		if err := errors.Join(client.SetLinger(linger), client.Close()); err != nil {
			t.Fatal(err)
		}
		if err := CheckCaller(server); !errors.Is(err, errNoSocket) {
			t.Errorf("with linger %d: %v", linger, err)
		}
	}
}

func TestListenerIsNotMistakenForAConnection(t *testing.T) {
	l := listen(t, "127.0.0.1")
	if user, err := socketOwner(addrPort(l.Addr()), netip.MustParseAddrPort("127.0.0.1:1")); !errors.Is(err, errNoSocket) {
		t.Errorf("got user %q, error %v", user, err)
	}
}

// Java connects to an IPv4 address from an IPv6 socket.
func TestCallerWithMappedAddress(t *testing.T) {
	l := listen(t, "127.0.0.1")
	fd, err := unix.Socket(unix.AF_INET6, unix.SOCK_STREAM, 0)
	if err != nil {
		t.Skip(err)
	}
	defer os.NewFile(uintptr(fd), "client").Close()
	to := addrPort(l.Addr())
	if err := unix.Connect(fd, &unix.SockaddrInet6{Addr: to.Addr().As16(), Port: int(to.Port())}); err != nil {
		t.Fatal(err)
	}
	server := must(l.Accept())
	defer server.Close()
	if err := CheckCaller(server); err != nil {
		t.Error(err)
	}
}
