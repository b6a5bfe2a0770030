package conductor

import (
	"context"
	"errors"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// ServiceName is the name of the gRPC service that carries Raft traffic.
const ServiceName = "ramaworkshop.Raft"

// Service carries Raft traffic over a node's gRPC port. It lives as long as the node, even if the node closes and
// reopens its Conductor.
type Service struct {
	// DB is the store that holds the Raft state.
	DB *storage.DB
	// Authorize returns an error if the caller of an incoming stream may not use the service.
	Authorize func(ctx context.Context, service string) error
	// Dial returns a gRPC connection to a member, and the context to use for calls over that connection. The context
	// carries the member's ID, so that a different node at the same address refuses the calls.
	Dial func(ctx context.Context, to meta.Member) (context.Context, grpc.ClientConnInterface, error)
	// Isolated reports whether the node is in a simulated network partition, which breaks its open streams.
	Isolated func() bool

	current atomic.Pointer[streams]
}

// streams implements Streams for one Conductor. Each Raft connection is a gRPC stream of raw bytes.
type streams struct {
	service  *Service
	address  string
	incoming chan net.Conn

	closeOnce sync.Once
	closed    chan struct{}
}

var (
	raftStream = grpc.StreamDesc{StreamName: api.MethodName("Connect"), ServerStreams: true, ClientStreams: true,
		Handler: func(srv any, s grpc.ServerStream) error { return srv.(*Service).serveRaft(s) }}
	// logStream carries a copy of a node's Raft state to a restored node.
	logStream = grpc.StreamDesc{StreamName: api.MethodName("Log"), ServerStreams: true, ClientStreams: true,
		Handler: func(srv any, s grpc.ServerStream) error { return srv.(*Service).serveLog(s) }}
)

// Register adds the service to a gRPC server.
func (v *Service) Register(server grpc.ServiceRegistrar) {
	server.RegisterService(&grpc.ServiceDesc{ServiceName: ServiceName, HandlerType: (*any)(nil),
		Streams: []grpc.StreamDesc{raftStream, logStream}}, v)
}

// Open opens a Conductor that uses the service's store and transport. localAddr is this node's gRPC address.
func (v *Service) Open(cfg Config, localAddr string) (*Conductor, error) {
	s := &streams{service: v, address: localAddr, incoming: make(chan net.Conn), closed: make(chan struct{})}
	cfg.DB, cfg.Streams = v.DB, s
	c, err := Open(cfg)
	if err == nil {
		v.current.Store(s)
	}
	return c, err
}

// openStream opens a gRPC stream to a member. If a different node now has the member's address, that node refuses the
// stream.
func (v *Service) openStream(ctx context.Context, to meta.Member, d *grpc.StreamDesc) (grpc.ClientStream, error) {
	ctx, conn, err := v.Dial(ctx, to)
	if err != nil {
		return nil, err
	}
	return conn.NewStream(ctx, d, "/"+ServiceName+"/"+d.StreamName)
}

func (v *Service) serveLog(stream grpc.ServerStream) error {
	if err := v.Authorize(stream.Context(), ServiceName); err != nil {
		return err
	}
	return Export(v.DB, func(b []byte) error { return stream.SendMsg(b) })
}

// CopyLog replaces this node's Raft state with a copy that it fetches from another member. This node's Conductor must
// be closed before the call.
func (v *Service) CopyLog(ctx context.Context, from meta.Member) error {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	stream, err := v.openStream(ctx, from, &logStream)
	if err != nil {
		return err
	}
	return Import(v.DB, func() (b []byte, err error) {
		err = stream.RecvMsg(&b)
		return b, err
	})
}

// Streams returns the transport of the most recently opened Conductor. It must be called after Service.Open.
func (v *Service) Streams() Streams { return v.current.Load() }

// serveRaft serves a connection from another conductor. The connection closes when serveRaft returns.
func (v *Service) serveRaft(stream grpc.ServerStream) error {
	// Load the transport first, then authorize. Otherwise, a cluster recovery between the two steps could give the
	// caller the new transport on an outdated authorization.
	s := v.current.Load()
	if err := v.Authorize(stream.Context(), ServiceName); err != nil {
		return err
	}
	if s == nil {
		return errors.New("this node is not a conductor")
	}
	ours, theirs := net.Pipe()
	select {
	case s.incoming <- ours:
	case <-s.closed:
		return errors.New("this node is not a conductor")
	case <-stream.Context().Done():
		return stream.Context().Err()
	}
	s.relay(stream, theirs)
	return nil
}

// Dial implements Streams.
func (s *streams) Dial(to meta.Member, timeout time.Duration) (net.Conn, error) {
	ctx, cancel := context.WithCancel(context.Background())
	timer := time.AfterFunc(timeout, cancel)
	stream, err := s.service.openStream(ctx, to, &raftStream)
	if err != nil || !timer.Stop() {
		cancel()
		return nil, errors.Join(err, ctx.Err())
	}
	ours, theirs := net.Pipe()
	go func() {
		defer cancel()
		s.relay(stream, theirs)
	}()
	return ours, nil
}

// byteStream is the common subset of grpc.ClientStream and grpc.ServerStream.
type byteStream interface {
	SendMsg(m any) error
	RecvMsg(m any) error
}

// relay copies bytes in both directions between a gRPC stream and conn. It returns when the stream, conn or s is
// closed.
func (s *streams) relay(stream byteStream, conn net.Conn) {
	done := make(chan struct{}, 2)
	go func() {
		defer func() { done <- struct{}{} }()
		buf := make([]byte, 64<<10)
		for {
			n, err := conn.Read(buf)
			if n > 0 {
				// gRPC may read the buffer after SendMsg returns, so pass a copy.
				if s.service.Isolated() || stream.SendMsg(append([]byte{}, buf[:n]...)) != nil {
					return
				}
			}
			if err != nil {
				return
			}
		}
	}()
	go func() {
		defer func() { done <- struct{}{} }()
		for {
			var b []byte
			if stream.RecvMsg(&b) != nil || s.service.Isolated() {
				return
			}
			if _, err := conn.Write(b); err != nil {
				return
			}
		}
	}()
	select {
	case <-done:
	case <-s.closed:
	}
	conn.Close()
}

// Accept implements net.Listener.
func (s *streams) Accept() (net.Conn, error) {
	select {
	case c := <-s.incoming:
		return c, nil
	case <-s.closed:
		return nil, net.ErrClosed
	}
}

// Close implements net.Listener. It also closes all connections.
func (s *streams) Close() error {
	s.closeOnce.Do(func() { close(s.closed) })
	return nil
}

// Addr implements net.Listener.
func (s *streams) Addr() net.Addr { return address(s.address) }

type address string

func (address) Network() string  { return "grpc" }
func (a address) String() string { return string(a) }
