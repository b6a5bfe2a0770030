package api

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"

	"github.com/ramaworkshop/ramaworkshop/cluster/certs"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

func TestMain(m *testing.M) { suite.MainWithoutLeaks(m) }

// fakeNode implements Service. Its first two State calls fail as if the cluster had no leader.
type fakeNode struct {
	Service
	stateCalls int
}

func (o *fakeNode) State(context.Context, *StateQuery) (*Seen, error) {
	if o.stateCalls++; o.stateCalls < 3 {
		return nil, errors.New("no conductor leads")
	}
	return &Seen{State: &meta.State{Version: 7}}, nil
}

func (o *fakeNode) Do(_ context.Context, q *Order) (meta.Answer, error) {
	cmd, err := meta.DecodeCommand(q.Command)
	if err != nil {
		return meta.Answer{}, err
	}
	_, a, err := (&meta.State{}).Apply(cmd)
	return a, err
}

func (o *fakeNode) Nodes(context.Context, *NodesQuery) ([]Node, error) {
	return []Node{{Name: "a", State: "alive", Roles: []string{"supervisor"}}, {Name: "b", State: "failed",
		Roles: []string{"supervisor"}}, {Name: "c", State: "alive", Roles: []string{"conductor"}}}, nil
}

func serve(t *testing.T, options ...grpc.ServerOption) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	s := grpc.NewServer(options...)
	Register(s, &fakeNode{}, func(_ context.Context, method string) error {
		if method == "Vouch" {
			return errors.New("only nodes may")
		}
		return nil
	})
	done := make(chan error)
	go func() { done <- s.Serve(l) }()
	t.Cleanup(func() {
		s.Stop()
		<-done
	})
	return l.Addr().String()
}

func dial(t *testing.T, address string, tlsConfig *tls.Config) *Client {
	t.Helper()
	c, err := Dial(address, tlsConfig)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	return c
}

func TestAnswers(t *testing.T) {
	c := dial(t, serve(t), nil)
	if seen, err := c.State(t.Context(), StateQuery{}); err != nil || seen.State.Version != 7 {
		t.Errorf("a state that comes later: %+v, %v", seen, err)
	}
	if _, err := c.Do(t.Context(), &meta.Destroy{Module: "x"}); !errors.Is(err, meta.ErrNotFound) {
		t.Errorf("a refusal: %v", err)
	}
	if names, err := c.Supervisors(t.Context()); err != nil || len(names) != 1 || names[0] != "a" {
		t.Errorf("who runs workers: %v, %v", names, err)
	}
	if _, err := c.Vouch(t.Context(), Founder{}); err == nil || Later(err) || !strings.Contains(err.Error(), "only nodes may") {
		t.Errorf("what only nodes may: %v", err)
	}
}

func TestRetriesEndAtTheDeadline(t *testing.T) {
	c := dial(t, serve(t), nil)
	ctx, cancel := context.WithCancelCause(t.Context())
	_, err := withRetry(ctx, func(ctx context.Context) (*Seen, error) {
		defer cancel(context.DeadlineExceeded)
		return c.StateNow(ctx, StateQuery{})
	})
	if !Later(err) || !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("a state that comes too late: %v", err)
	}
}

func TestUnreachable(t *testing.T) {
	dir, other := t.TempDir(), t.TempDir()
	for _, d := range []string{dir, other} {
		if _, err := certs.Create(d); err != nil {
			t.Fatal(err)
		}
	}
	server, known, err := certs.Node(dir)
	if err != nil {
		t.Fatal(err)
	}
	stranger, err := certs.Client(other)
	if err != nil {
		t.Fatal(err)
	}
	plain, secured := serve(t), serve(t, grpc.Creds(credentials.NewTLS(server)))
	web, secureWeb := httptest.NewServer(http.NotFoundHandler()), httptest.NewUnstartedServer(http.NotFoundHandler())
	defer web.Close()
	secureWeb.EnableHTTP2, secureWeb.Config.ErrorLog = true, log.New(io.Discard, "", 0)
	secureWeb.StartTLS()
	defer secureWeb.Close()
	const wrongPort = "not a node's RPC port"
	for _, f := range []struct {
		name, address string
		tlsConfig     *tls.Config
		want          string
	}{
		{"nobody", suite.ReserveAddress(t), nil, `Start a node with "ramaworkshop serve"`},
		{"a certificate too many", plain, known, "omit --tls-dir"},
		{"no certificate", secured, nil, "with --tls-dir"},
		{"of another cluster", secured, stranger, "certificates belong to another cluster"},
		{"the HTTP port", web.Listener.Addr().String(), nil, wrongPort},
		{"the HTTP port, with a certificate", web.Listener.Addr().String(), known, wrongPort},
		{"the HTTPS port", secureWeb.Listener.Addr().String(), nil, wrongPort},
		{"the HTTPS port, with a certificate", secureWeb.Listener.Addr().String(), known, wrongPort},
		{"no port", "localhost", nil, "HOST:PORT"},
		{"a URL", "http://" + plain, nil, "HOST:PORT"},
		{"no host name", "no..such:1973", nil, "cannot resolve the host name"},
	} {
		_, err := dial(t, f.address, f.tlsConfig).Nodes(t.Context())
		if !errors.Is(err, ErrUnreachable) || !strings.Contains(err.Error(), f.want) {
			t.Errorf("%s: %v", f.name, err)
		}
		if errors.Is(err, ErrNoTLS) != (f.address == plain) ||
			errors.Is(err, ErrCertificateRequired) != (f.address == secured && f.tlsConfig == nil) {
			t.Errorf("%s matches the wrong sentinel: %v", f.name, err)
		}
	}
}

// TestStalled checks the error for a node whose process is paused. The test imitates such a node with a listener that
// never responds.
func TestStalled(t *testing.T) {
	suite.OnlyLong(t) // it waits for two timeouts, 8 seconds in all
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	_, err = dial(t, l.Addr().String(), nil).Nodes(t.Context())
	if !errors.Is(err, ErrUnreachable) || !strings.Contains(err.Error(), "does not respond") {
		t.Error(err)
	}
}

func TestIfRefused(t *testing.T) {
	nobody := suite.ReserveAddress(t)
	for advice, want := range map[string]string{"": "connection refused", "Start n1": "connection refused. Start n1"} {
		c, err := Dial(nobody, nil, IfRefused(advice))
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		if _, err := c.Conducts(t.Context()); !errors.Is(err, ErrUnreachable) || !strings.HasSuffix(err.Error(), want) {
			t.Errorf("got %v, want ...%s", err, want)
		}
	}
}
