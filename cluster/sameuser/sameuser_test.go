package sameuser

import (
	"errors"
	"net"
	"testing"
)

// listen opens a port on the given loopback host. It skips the test if the machine has no such address.
func listen(t testing.TB, host string) net.Listener {
	t.Helper()
	l, err := net.Listen("tcp", net.JoinHostPort(host, "0"))
	if err != nil && host == "::1" {
		t.Skip(err)
	} else if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	return l
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func TestHandshakes(t *testing.T) {
	for _, host := range []string{"127.0.0.1", "::1"} {
		t.Run(host, func(t *testing.T) {
			l := listen(t, host)
			if err := CheckSystem(l); err != nil {
				t.Error(err)
			}
			client := must(net.Dial("tcp", l.Addr().String()))
			defer client.Close()
			if _, _, err := Credentials(nil).ClientHandshake(t.Context(), "", client); err != nil {
				t.Errorf("before the server has accepted the connection: %v", err)
			}
			server := must(l.Accept())
			defer server.Close()
			if _, _, err := Credentials(nil).ServerHandshake(server); err != nil {
				t.Error(err)
			}

			own := currentUser
			defer func() { currentUser = own }()
			currentUser = func() (string, error) { return "another", nil }
			if _, _, err := Credentials(nil).ClientHandshake(t.Context(), "", client); !errors.Is(err, ErrOtherUser) {
				t.Errorf("another user's port: %v", err)
			}
			want := ErrOtherUser
			if must(own()) == root {
				want = nil
			}
			if _, _, err := Credentials(nil).ServerHandshake(server); !errors.Is(err, want) {
				t.Errorf("a caller who is another user: got %v, want %v", err, want)
			}
		})
	}
}

func TestConnectionWithoutSocketIsRefused(t *testing.T) {
	conn, _ := net.Pipe()
	if CheckCaller(conn) == nil {
		t.Error("the connection is accepted")
	}
}

func BenchmarkCheckCaller(b *testing.B) {
	l := listen(b, "127.0.0.1")
	defer must(net.Dial("tcp", l.Addr().String())).Close()
	server := must(l.Accept())
	defer server.Close()
	for b.Loop() {
		if err := CheckCaller(server); err != nil {
			b.Fatal(err)
		}
	}
}
