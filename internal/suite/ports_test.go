package suite

import (
	"net"
	"testing"
)

func TestReservedPortsAreNotShared(t *testing.T) {
	first := ReservePorts(t, 3)
	for port := first; port < first+3; port++ {
		if release, err := holdRange(port, 1); err == nil {
			release()
			t.Errorf("port %d was reserved twice", port)
		}
		l, err := net.Listen("tcp", loopback(port))
		if err != nil {
			t.Fatal(err)
		}
		l.Close()
	}
}

func TestClosedListenerKeepsItsPort(t *testing.T) {
	l := Listen(t)
	l.Close()
	if release, err := holdRange(l.Addr().(*net.TCPAddr).Port, 1); err == nil {
		release()
		t.Errorf("%s was reserved twice", l.Addr())
	}
}

func TestPortInUseIsNotReserved(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	if release, err := holdRange(l.Addr().(*net.TCPAddr).Port, 1); err == nil {
		release()
		t.Errorf("%s was reserved although it is in use", l.Addr())
	}
}
