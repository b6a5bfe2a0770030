package api

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/internal/protocol"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

func TestNodeRefusesOtherProtocols(t *testing.T) {
	conn, err := grpc.NewClient(serve(t, ServerOptions()...), grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithDefaultCallOptions(grpc.CallContentSubtype(Codec)))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	ctx := metadata.AppendToOutgoingContext(t.Context(), releaseHeader, "v9.0.0")
	next := protocol.Version{Number: protocol.Number + 1, Release: "v9.0.0"}
	const older = "v0.12.0 or earlier, but these releases are incompatible: install the node's release"
	for method, want := range map[string]string{
		"Node/Do":                           older,
		"Node/State":                        older,
		"Node/Upload":                       older,
		"Raft/Connect":                      older,
		fmt.Sprint("Node/Do_", next.Number): next.String() + ", but these releases are incompatible: stop all nodes",
	} {
		err := conn.Invoke(ctx, "/ramaworkshop."+method, Empty{}, new(Empty))
		want = fmt.Sprintf("the node runs ramaworkshop %v and this program runs %s", protocol.Own, want)
		if s := status.Convert(err); s.Code() != codes.FailedPrecondition || !strings.HasPrefix(s.Message(), want) {
			t.Errorf("%s: got %v, want %q", method, err, want)
		}
	}
}

func TestClientOfOtherProtocols(t *testing.T) {
	unnumbered := grpc.NewServer()
	unnumbered.RegisterService(&grpc.ServiceDesc{ServiceName: service, Methods: []grpc.MethodDesc{{
		MethodName: "Do",
		Handler: func(any, context.Context, func(any) error, grpc.UnaryServerInterceptor) (any, error) {
			t.Error("the command has reached a node with another protocol")
			return Empty{}, nil
		},
	}}}, nil)
	newer := grpc.NewServer(grpc.UnknownServiceHandler(func(_ any, s grpc.ServerStream) error {
		release := metadata.ValueFromIncomingContext(s.Context(), releaseHeader)
		return status.Errorf(codes.FailedPrecondition, "v9.0.0 refuses %s", strings.Join(release, ""))
	}))
	for server, want := range map[*grpc.Server]string{
		unnumbered: fmt.Sprintf("the node runs ramaworkshop v0.12.0 or earlier and this program runs %v", protocol.Own),
		newer:      "v9.0.0 refuses " + protocol.Release,
	} {
		l := suite.Listen(t)
		go server.Serve(l)
		defer server.Stop()
		_, err := dial(t, l.Addr().String(), nil).Do(t.Context(), &meta.Destroy{Module: "x"})
		if !errors.Is(err, protocol.ErrMismatch) || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
