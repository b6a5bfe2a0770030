package node

import (
	"context"
	"errors"
	"net"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	"github.com/ramaworkshop/ramaworkshop/cluster/conductor"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

// streams carry what conductors say to each other over the gRPC port of their nodes: a stream for each connection, with
// the bytes as they are. It implements conductor.Streams.
type streams struct {
	node    *Node
	address string
	come    chan net.Conn

	closing sync.Once
	closed  chan struct{}
}

const raftService = "ramaworkshop.Raft"

var (
	raftStream = grpc.StreamDesc{StreamName: "Connect", ServerStreams: true, ClientStreams: true,
		Handler: func(srv any, s grpc.ServerStream) error { return srv.(*Node).serveRaft(s) }}
	// logStream carries a copy of a node's Raft state to a restored node.
	logStream = grpc.StreamDesc{StreamName: "Log", ServerStreams: true, ClientStreams: true,
		Handler: func(srv any, s grpc.ServerStream) error { return srv.(*Node).serveLog(s) }}
)

func newStreams(n *Node, address string) *streams {
	return &streams{node: n, address: address, come: make(chan net.Conn), closed: make(chan struct{})}
}

func (n *Node) registerStreams() {
	n.server.RegisterService(&grpc.ServiceDesc{ServiceName: raftService, HandlerType: (*any)(nil),
		Streams: []grpc.StreamDesc{raftStream, logStream}}, n)
}

// openStream opens a stream that only the node with the member's ID accepts.
func (n *Node) openStream(ctx context.Context, to meta.Member, d *grpc.StreamDesc) (grpc.ClientStream, error) {
	peer, err := n.peer(to.Address)
	if err != nil {
		return nil, err
	}
	ctx = metadata.AppendToOutgoingContext(ctx, calleeHeader, to.ID)
	return peer.Conn.NewStream(ctx, d, "/"+raftService+"/"+d.StreamName)
}

func (n *Node) serveLog(stream grpc.ServerStream) error {
	if err := n.mayCall(stream.Context(), raftService); err != nil {
		return err
	}
	return conductor.Export(n.folder.db, func(b []byte) error { return stream.SendMsg(b) })
}

// copyLog replaces the Raft state of this node with that of another.
func (n *Node) copyLog(from member) error {
	ctx, cancel := context.WithTimeout(n.ctx, time.Minute)
	defer cancel()
	stream, err := n.openStream(ctx, from.voter(), &logStream)
	if err != nil {
		return err
	}
	return conductor.Import(n.folder.db, func() (b []byte, err error) {
		err = stream.RecvMsg(&b)
		return b, err
	})
}

// serveRaft is a connection that another conductor has made. It ends when this returns.
func (n *Node) serveRaft(stream grpc.ServerStream) error {
	s := n.streams.Load() // before the check: a new epoch closes these streams
	if err := n.mayCall(stream.Context(), raftService); err != nil {
		return err
	}
	if s == nil {
		return errors.New("this node is not a conductor")
	}
	ours, theirs := net.Pipe()
	select {
	case s.come <- ours:
	case <-s.closed:
		return errors.New("this node is not a conductor")
	case <-stream.Context().Done():
		return stream.Context().Err()
	}
	s.carry(stream, theirs)
	return nil
}

// Dial implements conductor.Streams.
func (s *streams) Dial(to meta.Member, timeout time.Duration) (net.Conn, error) {
	ctx, cancel := context.WithCancel(context.Background())
	late := time.AfterFunc(timeout, cancel)
	stream, err := s.node.openStream(ctx, to, &raftStream)
	if err != nil || !late.Stop() {
		cancel()
		return nil, errors.Join(err, ctx.Err())
	}
	ours, theirs := net.Pipe()
	go func() {
		defer cancel()
		s.carry(stream, theirs)
	}()
	return ours, nil
}

// byteStream is either side of a stream.
type byteStream interface {
	SendMsg(m any) error
	RecvMsg(m any) error
}

// carry moves bytes both ways until either end closes, or this node does.
func (s *streams) carry(stream byteStream, conn net.Conn) {
	over := make(chan struct{}, 2)
	go func() {
		defer func() { over <- struct{}{} }()
		buf := make([]byte, 64<<10)
		for {
			n, err := conn.Read(buf)
			if n > 0 {
				// gRPC may read what it was given after SendMsg returned.
				if s.node.cfg.isIsolated() || stream.SendMsg(append([]byte{}, buf[:n]...)) != nil {
					return
				}
			}
			if err != nil {
				return
			}
		}
	}()
	go func() {
		defer func() { over <- struct{}{} }()
		for {
			var b []byte
			if stream.RecvMsg(&b) != nil || s.node.cfg.isIsolated() {
				return
			}
			if _, err := conn.Write(b); err != nil {
				return
			}
		}
	}()
	select {
	case <-over:
	case <-s.closed:
	}
	conn.Close()
}

// Accept implements net.Listener.
func (s *streams) Accept() (net.Conn, error) {
	select {
	case c := <-s.come:
		return c, nil
	case <-s.closed:
		return nil, net.ErrClosed
	}
}

// Close implements net.Listener; it ends all connections, too.
func (s *streams) Close() error {
	s.closing.Do(func() { close(s.closed) })
	return nil
}

// Addr implements net.Listener.
func (s *streams) Addr() net.Addr { return address(s.address) }

type address string

func (address) Network() string  { return "grpc" }
func (a address) String() string { return string(a) }
