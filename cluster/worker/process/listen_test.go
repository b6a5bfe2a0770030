package process

import (
	"fmt"
	"net"
	"strings"
	"testing"
)

func TestListenInRange(t *testing.T) {
	taken, err := listen("127.0.0.1:0", [2]int{})
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	first := taken.Addr().(*net.TCPAddr).Port

	_, err = listen("127.0.0.1:0", [2]int{first, first})
	if want := fmt.Sprintf("no port from %d to %[1]d is available", first); err == nil ||
		!strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), "--worker-ports") {
		t.Errorf("with all ports taken: %v", err)
	}

	// Use a wide range, because other programs may be using some of the ports.
	last := min(first+200, 65535)
	l, err := listen("127.0.0.1:0", [2]int{first, last})
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	if port := l.Addr().(*net.TCPAddr).Port; port <= first || port > last {
		t.Errorf("listening on port %d, want one from %d to %d", port, first+1, last)
	}

	if _, err := listen("127.0.0.1", [2]int{first, last}); err == nil || strings.Contains(err.Error(), "--worker-ports") {
		t.Errorf("with a malformed address: %v", err)
	}
}
