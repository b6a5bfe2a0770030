package node

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"

	"google.golang.org/grpc"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/link"
	"github.com/ramaworkshop/ramaworkshop/cluster/sameuser"
)

// dialAsNobody connects from a socket that belongs to the user "nobody". Only root can do that.
func dialAsNobody(ctx context.Context, address string) (conn net.Conn, err error) {
	done := make(chan struct{})
	go func() {
		defer close(done)
		runtime.LockOSThread() // never unlocked, so the thread exits with the goroutine
		const nobody = 65534
		if err = syscall.Setfsuid(nobody); err == nil {
			conn, err = new(net.Dialer).DialContext(ctx, "tcp", address)
		}
	}()
	<-done
	return conn, err
}

func TestOtherUserIsRefused(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Skip("only root can act as another user; package sameuser tests the check without root")
	}
	t.Parallel()
	cfg := config(t, "node1")
	cfg.HTTP, cfg.HTTPPrefix = "127.0.0.1:0", "/rama"
	n := open(t, cfg)

	if _, err := dialNode(t, n).Nodes(t.Context()); err != nil {
		t.Errorf("RPC of the node's user: %v", err)
	}
	other := must[*api.Client](t)(api.Dial(n.Address(), nil, grpc.WithContextDialer(dialAsNobody)))
	defer other.Close()
	if _, err := other.Nodes(t.Context()); !errors.Is(err, api.ErrUnreachable) {
		t.Errorf("RPC of another user: %v", err)
	}

	web := &http.Client{Transport: &http.Transport{
		DialContext: func(ctx context.Context, _, address string) (net.Conn, error) { return dialAsNobody(ctx, address) },
	}}
	defer web.CloseIdleConnections()
	for path, refused := range map[string]bool{
		"/": true, "/api/modules": true, "/metrics": true, "/rest/M/depot/d/append": true, "/healthz/../metrics": true,
		"/healthz": false, "/readyz": false,
	} {
		got := doRequest(t, web, must[*http.Request](t)(http.NewRequest("GET", n.HTTP()+path, nil)))
		if strings.Contains(got, sameuser.Rule) != refused {
			t.Errorf("%s of another user: %s", path, got)
		}
	}

	// A worker answers only a caller that sends the preface of the link protocol.
	l := must[net.Listener](t)(net.Listen("tcp", "127.0.0.1:0"))
	host := link.New(link.Options{})
	defer host.Close()
	defer link.Listen(l, nil, host, func(error) {})()
	conn := must[net.Conn](t)(dialAsNobody(t.Context(), l.Addr().String()))
	defer conn.Close()
	io.WriteString(conn, "ramalink frames 1\r\n\r\n\r\n\n\x00\x00\x00\x01\n")
	if _, err := conn.Read(make([]byte, 1)); err == nil {
		t.Error("a worker's port has answered another user")
	}
}

func TestDataIsPrivate(t *testing.T) {
	t.Parallel()
	cfg := config(t, "node1")
	existing := []string{"modules", "logs", "orphaned"}
	for _, name := range existing {
		if err := os.MkdirAll(filepath.Join(cfg.Data, name), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	n := open(t, cfg)
	for _, name := range append(existing, "node") {
		if mode := must[fs.FileInfo](t)(os.Stat(filepath.Join(n.Data(), name))).Mode().Perm(); mode != 0o700 {
			t.Errorf("%s has the permissions %v", name, mode)
		}
	}
}
