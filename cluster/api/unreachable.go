package api

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"strings"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ramaworkshop/ramaworkshop/cluster/sameuser"
)

// These errors describe a failure to connect to a node. Test for them with errors.Is.
var (
	// ErrUnreachable matches every failure to connect to a node, whatever the cause.
	ErrUnreachable = errors.New("cannot reach a node")
	// ErrCertificateRequired means that the node requires a client certificate, and the client has none.
	ErrCertificateRequired = errors.New("the node requires a client certificate")
	// ErrNoTLS means that the client has a certificate, and the node does not use TLS.
	ErrNoTLS = errors.New("the node does not use TLS")
)

// unreachableError describes a failure to connect to a node. For errors.Is, it matches ErrUnreachable and, optionally,
// a more specific sentinel error such as ErrNoTLS.
type unreachableError struct {
	text     string
	sentinel error
}

func (u *unreachableError) Error() string { return u.text }
func (u *unreachableError) Is(target error) bool {
	return target == ErrUnreachable || target == u.sentinel
}

// startClusterAdvice is the advice shown when nothing listens at an address that the user specified.
const startClusterAdvice = `Start a node with "ramaworkshop serve" or a local cluster with ` +
	`"ramaworkshop cluster up", or use --cluster to specify another address`

// IfRefused returns a Dial option that replaces the advice at the end of "connection refused" errors. By default, these
// errors advise starting a cluster. Use IfRefused when the cluster is known to be running.
func IfRefused(advice string) grpc.DialOption { return ifRefused{advice: advice} }

type ifRefused struct {
	grpc.EmptyDialOption
	advice string
}

// explain translates a gRPC error into an error for the user.
func (c *Client) explain(ctx context.Context, err error) error {
	if deadline, ok := ctx.Deadline(); ok && !time.Now().Before(deadline) {
		<-ctx.Done() // gRPC can notice the deadline before the context does
	}
	s := status.Convert(err)
	text := s.Message()
	has := func(phrase string) bool { return strings.Contains(text, phrase) }
	unreachable := func(sentinel error, format string, args ...any) error {
		return &unreachableError{
			fmt.Sprintf("%v at %s", ErrUnreachable, c.address) + fmt.Sprintf(format, args...), sentinel,
		}
	}
	const wrongPort = ": this is not a node's RPC port. Use the node's --rpc address (port 1973 by default)"
	switch {
	case ctx.Err() != nil:
		return fmt.Errorf("the node at %s did not respond in time: %w", c.address, context.Cause(ctx))
	case s.Code() == codes.Aborted:
		return &temporaryError{text}
	case RefusesProtocol(err):
		return fmt.Errorf("node at %s: %w", c.address, protocolError(s))
	case has("unexpected HTTP status"), has("unexpected content-type"):
		return unreachable(nil, wrongPort)
	case s.Code() == codes.Unimplemented && has("unknown service"):
		// The address belongs to a gRPC server that is not a node.
		return unreachable(nil, wrongPort)
	case s.Code() != codes.Unavailable:
		return fmt.Errorf("node at %s: %s", c.address, text)
	case has("refused"):
		return unreachable(nil, ": %s", strings.TrimSuffix("connection refused. "+c.advice, ". "))
	case has("missing port"), has("too many colons"):
		return unreachable(nil, ": expected an address of the form HOST:PORT, such as localhost:1973")
	case has("no such host"), has("lookup "):
		return unreachable(nil, ": cannot resolve the host name (%s)", trimGRPCError(text))
	case !has("server preface") && !has("handshake") && !has("tls: "):
		return unreachable(nil, ": %s", trimGRPCError(text))
	}
	// The connection was accepted and the handshake failed. gRPC's error does not distinguish the possible causes, so
	// probe the address.
	switch found := c.lastProbe.identify(ctx, c.address); {
	case found == otherUser:
		return unreachable(sameuser.ErrOtherUser, ": the port belongs to another user's program. Without certificates, "+
			"only that user can use a node there: connect as that user, or have the node restarted with --tls-dir")
	case found != secureNode && has(sameuser.Rule):
		return unreachable(nil, ": %s", strings.TrimPrefix(trimGRPCError(text), "authentication handshake failed: "))
	case found == stalled:
		return unreachable(nil,
			": the port accepts connections but does not respond. The process may be paused or overloaded")
	case found == foreign:
		return unreachable(nil, wrongPort)
	case found == plainNode && c.secure:
		return unreachable(ErrNoTLS, ": the node does not use TLS, so omit --tls-dir")
	case found == secureNode && !c.secure:
		return unreachable(ErrCertificateRequired, ": the node requires a client certificate. Specify your "+
			"certificate directory with --tls-dir")
	case has("unknown certificate authority"), has("x509"), has("bad certificate"), has("expired certificate"):
		return unreachable(nil, ": certificate verification failed. The certificates belong to another cluster, or a "+
			"system clock is wrong (%s)", trimGRPCError(text))
	}
	return unreachable(nil, ": %s", trimGRPCError(text))
}

// trimGRPCError strips gRPC's prefixes and quotes from an error message.
func trimGRPCError(text string) string {
	if i := strings.LastIndex(text, "desc = "); i >= 0 {
		text = text[i+len("desc = "):]
	}
	return strings.Trim(strings.TrimPrefix(strings.Trim(text, `"`), "transport: "), `"`)
}

// serverKind is the kind of server that a probe finds at an address.
type serverKind int

const (
	unknown    serverKind = iota
	stalled               // accepts connections and sends nothing
	foreign               // does not speak the protocol of a node's RPC port
	plainNode             // a node that serves HTTP/2 without TLS
	secureNode            // a TLS server that asks for a client certificate
	otherUser             // a port of another user that is not a secureNode
)

// probe finds out which kind of server listens at an address. It caches the result briefly, so that retried calls do
// not each open a probe connection.
type probe struct {
	mu      sync.Mutex
	kind    serverKind
	expires time.Time
}

const probeTimeout = 3 * time.Second

func (p *probe) identify(ctx context.Context, address string) serverKind {
	p.mu.Lock()
	found, valid := p.kind, time.Now().Before(p.expires)
	p.mu.Unlock()
	if valid {
		return found
	}
	if found = probeWith(ctx, address, greetPlain); found == foreign {
		found = probeWith(ctx, address, greetTLS)
	}
	if ctx.Err() != nil {
		return unknown
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.kind, p.expires = found, time.Now().Add(probeTimeout)
	return found
}

// probeWith connects to an address, and calls greet on the connection to identify the server.
func probeWith(ctx context.Context, address string, greet func(net.Conn) (serverKind, error)) serverKind {
	conn, err := (&net.Dialer{Timeout: probeTimeout}).DialContext(ctx, "tcp", address)
	if err != nil {
		return unknown
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	conn.SetDeadline(time.Now().Add(probeTimeout))
	found, err := greet(conn)
	if errors.Is(err, os.ErrDeadlineExceeded) {
		return stalled
	}
	return found
}

// greetPlain tests whether the server is a node without TLS. It sends the HTTP/2 preface, and returns plainNode if the
// server answers with a SETTINGS frame.
func greetPlain(conn net.Conn) (serverKind, error) {
	const settings = 4
	var header [9]byte
	_, err := io.WriteString(conn, "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n")
	if err == nil {
		_, err = io.ReadFull(conn, header[:])
	}
	if err == nil && header[0] == 0 && header[3] == settings {
		return plainNode, nil
	}
	return foreign, err
}

// greetTLS begins a TLS handshake to identify the server. It returns secureNode if the server asks for a client
// certificate, and otherUser or foreign otherwise. It sends neither a certificate nor application data.
func greetTLS(conn net.Conn) (serverKind, error) {
	found, belongsToOther := foreign, errors.Is(sameuser.CheckServer(conn), sameuser.ErrOtherUser)
	_ = tls.Client(conn, &tls.Config{
		InsecureSkipVerify: true, NextProtos: []string{"h2"},
		GetClientCertificate: func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
			found = secureNode
			return nil, errors.ErrUnsupported
		},
	}).Handshake() // a node always rejects the handshake, because the probe has no certificate
	if found == foreign && belongsToOther {
		return otherUser, nil
	}
	return found, nil
}
