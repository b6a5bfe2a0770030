// Package sameuser authenticates the connections of a cluster that has no certificates. Such a cluster listens only on
// loopback, so the operating system knows which user owns the other end of each connection.
package sameuser

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/netip"

	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
)

// Rule begins every error of this package, so that a caller can recognize one that gRPC has reduced to text.
const Rule = "without certificates, only the user who runs a node can use it"

// ErrOtherUser means that the other end of a connection belongs to another user.
var ErrOtherUser = errors.New(Rule + ", and you are another user. " +
	"Connect as the node's user, or restart the node with certificates (--tls-dir)")

// root is the name of the superuser, as socketOwner returns it on Linux. The superuser can read a node's files anyway.
const root = "0"

// CheckCaller returns an error unless an accepted connection comes from this process's user, or from root.
func CheckCaller(conn net.Conn) error {
	self, err := currentUser()
	if err != nil {
		return lookupError(err)
	}
	caller, err := socketOwner(addrPort(conn.RemoteAddr()), addrPort(conn.LocalAddr()))
	if err != nil {
		return lookupError(err)
	}
	if caller != self && caller != root {
		return ErrOtherUser
	}
	return nil
}

// CheckServer returns an error if a dialed connection leads to another user's port on loopback. That user could have
// taken the port of a node or a worker that has stopped. Root may connect to any user's port.
func CheckServer(conn net.Conn) error {
	self, err := currentUser()
	if err != nil {
		return lookupError(err)
	}
	address := addrPort(conn.RemoteAddr())
	if self == root || !address.Addr().IsLoopback() {
		return nil
	}
	// Look up the listener, because the connection's other end has no owner until the server has accepted it.
	server, err := socketOwner(address, netip.AddrPort{})
	if err != nil {
		return lookupError(err)
	}
	if server != self {
		return ErrOtherUser
	}
	return nil
}

func lookupError(err error) error {
	return fmt.Errorf("%s, and the user of this connection is unknown: %w", Rule, err)
}

// CheckSystem returns an error if the operating system does not report the owner of a listener of this process. The
// listener would then refuse every connection.
func CheckSystem(l net.Listener) error {
	owner, err := socketOwner(addrPort(l.Addr()), netip.AddrPort{})
	if err == nil && owner == "" {
		err = errors.New("the node's own port is not listed")
	}
	if err != nil {
		return fmt.Errorf("%s, but this system does not report the owners of sockets (%w). On Linux, that needs the "+
			`kernel module tcp_diag, which WSL 1 lacks. Without it, start the node with "serve --tls-dir"`, Rule, err)
	}
	return nil
}

// addrPort converts a TCP address. For any other address, it returns the zero value, which matches no socket.
func addrPort(a net.Addr) netip.AddrPort {
	tcp, _ := a.(*net.TCPAddr)
	address := tcp.AddrPort()
	return netip.AddrPortFrom(address.Addr().Unmap(), address.Port())
}

// Credentials returns the credentials of a cluster's connections. They use TLS unless tlsConfig is nil.
//
// Without TLS, the handshakes check the user at the other end, and exchange no data. A server closes a refused
// connection silently, and the client's own check explains why.
func Credentials(tlsConfig *tls.Config) credentials.TransportCredentials {
	if tlsConfig != nil {
		return credentials.NewTLS(tlsConfig)
	}
	return checked{insecure.NewCredentials()}
}

type checked struct {
	credentials.TransportCredentials
}

func (c checked) ClientHandshake(ctx context.Context, authority string, conn net.Conn) (
	net.Conn, credentials.AuthInfo, error,
) {
	if err := CheckServer(conn); err != nil {
		return nil, nil, err
	}
	return c.TransportCredentials.ClientHandshake(ctx, authority, conn)
}

func (c checked) ServerHandshake(conn net.Conn) (net.Conn, credentials.AuthInfo, error) {
	if err := CheckCaller(conn); err != nil {
		return nil, nil, err
	}
	return c.TransportCredentials.ServerHandshake(conn)
}

func (c checked) Clone() credentials.TransportCredentials { return c }
