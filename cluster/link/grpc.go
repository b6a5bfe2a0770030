package link

import (
	"context"
	"fmt"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/encoding"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/mem"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"

	"github.com/ramaworkshop/ramaworkshop/cluster/netfault"
)

const (
	service = "ramaworkshop.Link"
	method  = "Frames"

	// pingInterval is the interval between keepalive pings on an idle connection. pingTimeout is how long to wait for
	// the reply.
	pingInterval, pingTimeout = 10 * time.Second, 5 * time.Second
	// streamWindow is the size of gRPC's flow control window. Setting a fixed size disables gRPC's bandwidth
	// estimation. Links do not need that estimation, because they have their own flow control.
	streamWindow = 4 << 20
)

var frames = grpc.StreamDesc{StreamName: method, Handler: serve, ServerStreams: true, ClientStreams: true}

// Register adds the link service to s, with h handling the connections. The gRPC server must be created with
// ServerOptions, and may have other services.
//
// To shut down, close the Host first, because s.GracefulStop waits for all links to end.
func Register(s *grpc.Server, h Server) {
	s.RegisterService(&grpc.ServiceDesc{ServiceName: service, HandlerType: (*any)(nil),
		Streams: []grpc.StreamDesc{frames}}, h)
}

// ServerOptions returns the gRPC server options that links need. The options enable keepalive pings in both directions.
// Without these options, gRPC closes idle connections, and links have to reconnect.
func ServerOptions() []grpc.ServerOption {
	return append(netfault.Self().ServerOptions(),
		grpc.KeepaliveEnforcementPolicy(keepalive.EnforcementPolicy{MinTime: pingInterval / 2, PermitWithoutStream: true}),
		grpc.KeepaliveParams(keepalive.ServerParameters{Time: pingInterval, Timeout: pingTimeout}),
		grpc.StaticStreamWindowSize(streamWindow), grpc.StaticConnWindowSize(streamWindow),
	)
}

// GRPC returns an Options.Dial function that connects through gRPC. The dial options must include transport
// credentials.
func GRPC(options ...grpc.DialOption) func(ctx context.Context, addr string) (Conn, error) {
	options = append([]grpc.DialOption{
		grpc.WithNoProxy(), grpc.WithDisableRetry(), grpc.WithDisableServiceConfig(),
		grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: pingInterval, Timeout: pingTimeout}),
		grpc.WithStaticStreamWindowSize(streamWindow), grpc.WithStaticConnWindowSize(streamWindow),
	}, append(netfault.Self().DialOptions(), options...)...)
	return func(ctx context.Context, addr string) (Conn, error) {
		// Create a new gRPC client for each connection attempt. The link already waits between attempts, and a reused
		// client would add a backoff of its own.
		client, err := grpc.NewClient("passthrough:///"+addr, options...)
		if err != nil {
			return nil, err
		}
		streamCtx, cancel := context.WithCancel(context.Background())
		stop := context.AfterFunc(ctx, cancel)
		stream, err := client.NewStream(streamCtx, &frames, "/"+service+"/"+method, grpc.ForceCodecV2(codec{}))
		if !stop() && err == nil {
			err = ctx.Err()
		}
		if err != nil {
			cancel()
			client.Close()
			return nil, fromGRPCError(addr, err)
		}
		return &conn{stream: stream, remote: addr, close: sync.OnceFunc(func() {
			cancel()
			client.Close()
		})}, nil
	}
}

// fromGRPCError strips the gRPC wrapping from an error, and converts permanent failures to ErrRefused.
func fromGRPCError(addr string, err error) error {
	s, ok := status.FromError(err)
	if !ok {
		return err
	}
	switch s.Code() {
	case codes.Unimplemented, codes.Unauthenticated, codes.PermissionDenied:
		return &closeError{ErrRefused, fmt.Sprintf("%s does not accept links: %s", addr, s.Message())}
	}
	return fmt.Errorf("%s", s.Message())
}

// serve is the gRPC stream handler. It blocks until the Conn is closed, because a server can end a stream only by
// returning from the handler.
func serve(host any, s grpc.ServerStream) error {
	done := make(chan struct{})
	c := &conn{stream: s, remote: "somebody", close: sync.OnceFunc(func() { close(done) })}
	if p, ok := peer.FromContext(s.Context()); ok {
		c.remote, c.auth = p.Addr.String(), p.AuthInfo
	}
	go host.(Server).Serve(c)
	<-done
	return nil
}

// A conn implements Conn on a client or server gRPC stream.
type conn struct {
	tlsState
	stream interface {
		SendMsg(any) error
		RecvMsg(any) error
	}
	remote string
	close  func()
}

func (c *conn) Send(frame [][]byte) error {
	if err := c.stream.SendMsg(frame); err != nil {
		return fromGRPCError(c.remote, err)
	}
	return nil
}

func (c *conn) Receive() ([]byte, error) {
	var b []byte
	if err := c.stream.RecvMsg(&b); err != nil {
		return nil, fromGRPCError(c.remote, err)
	}
	return b, nil
}

func (c *conn) Close()         { c.close() }
func (c *conn) Remote() string { return c.remote }

// The codec type is a gRPC codec that sends frames as raw bytes, without copying them. gRPC may read a frame after
// SendMsg has returned, so a sent frame must never be modified.
type codec struct{}

func init() { encoding.RegisterCodecV2(codec{}) }

func (codec) Name() string { return "ramaworkshop-frames" }

func (codec) Marshal(v any) (mem.BufferSlice, error) {
	frame, ok := v.([][]byte)
	if !ok {
		return nil, fmt.Errorf("%T is not a frame", v)
	}
	out := make(mem.BufferSlice, len(frame))
	for i, b := range frame {
		out[i] = mem.SliceBuffer(b)
	}
	return out, nil
}

// Unmarshal copies the data, because gRPC reuses its buffers.
func (codec) Unmarshal(data mem.BufferSlice, v any) error {
	b, ok := v.(*[]byte)
	if !ok {
		return fmt.Errorf("%T is not a frame", v)
	}
	*b = data.Materialize()
	return nil
}
