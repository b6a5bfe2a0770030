package ports

import (
	"net"
	"testing"
)

func checkRefused(t *testing.T, port int, why string) {
	t.Helper()
	if release, err := reserveRange(port, 1); err == nil {
		release()
		t.Errorf("port %d was reserved although it is %s", port, why)
	}
}

func TestReservationOutlastsAListener(t *testing.T) {
	first, release, err := Reserve(3)
	if err != nil {
		t.Fatal(err)
	}
	defer release()
	for port := first; port < first+3; port++ {
		l, err := net.Listen("tcp", Address(port))
		if err != nil {
			t.Fatal(err)
		}
		l.Close()
		checkRefused(t, port, "already reserved")
	}
}

func TestPortInUseIsNotReserved(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	checkRefused(t, l.Addr().(*net.TCPAddr).Port, "in use")
}
