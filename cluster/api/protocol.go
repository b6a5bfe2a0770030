package api

import (
	"context"
	"fmt"
	"strconv"
	"strings"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"github.com/ramaworkshop/ramaworkshop/internal/protocol"
)

// This file keeps processes with different protocol numbers apart. The number is part of the name of every method on a
// node's RPC port, so a call with another number reaches no handler, whichever side is older.

// Protocol is protocol.Number as it appears in a Node and in a meta.Binary.
var Protocol = strconv.Itoa(protocol.Number)

// MethodName returns the name under which a method is registered and called, such as "State_3".
func MethodName(name string) string { return name + "_" + Protocol }

// releaseHeader carries the caller's release, for the message that refuses it.
const releaseHeader = "ramaworkshop-release"

// announceRelease adds releaseHeader to every call. It implements credentials.PerRPCCredentials.
type announceRelease struct{}

func (announceRelease) GetRequestMetadata(context.Context, ...string) (map[string]string, error) {
	return map[string]string{releaseHeader: protocol.Release}, nil
}

func (announceRelease) RequireTransportSecurity() bool { return false }

// refuseUnknown answers the call of a method that is not registered. Clients of all releases print its message without
// retrying.
func refuseUnknown(_ any, s grpc.ServerStream) error {
	method, _ := grpc.MethodFromServerStream(s)
	return refuse(s.Context(), method)
}

func refuse(ctx context.Context, method string) error {
	_, number, _ := strings.Cut(method, "_")
	caller := protocol.Parse(number, strings.Join(metadata.ValueFromIncomingContext(ctx, releaseHeader), ""))
	if caller.Number == protocol.Number || !strings.HasPrefix(method, "/ramaworkshop.") {
		return status.Errorf(codes.Unimplemented, "there is no method %s", method)
	}
	return status.Error(codes.FailedPrecondition, mismatch(protocol.Own, caller).Error())
}

// mismatch returns the error for a program that has called a node with another protocol number.
func mismatch(node, caller protocol.Version) error {
	advice := "install the node's release, or rebuild your program with it"
	if node.Number < caller.Number {
		advice = `stop all nodes, and start them with the new release. For a workshop folder's cluster, run ` +
			`"ramaworkshop cluster stop" and "ramaworkshop cluster up", which keep its data`
	}
	return fmt.Errorf("%w: %s", protocol.Mismatch("the node", node, "this program", caller), advice)
}

// unnumberedState returns the one method that a node answers for v0.12.0 and earlier, and only for a client that looks
// up workers. Such a client has outlived the upgrade of its cluster. It retries a failed lookup without reporting the
// error, but it does report a worker's refusal, and then gives up.
func unnumberedState() grpc.MethodDesc {
	d := method("State", Service.State)
	serve := d.Handler
	d.MethodName = "State"
	d.Handler = func(srv any, ctx context.Context, decode func(any) error, _ grpc.UnaryServerInterceptor) (any, error) {
		var q StateQuery
		if decode(&q) != nil || q.Observed == nil {
			return nil, refuse(ctx, "/"+service+"/State")
		}
		return serve(srv, ctx, func(to any) error { *to.(*StateQuery) = q; return nil }, nil)
	}
	return d
}

// RefusesProtocol reports whether err is the gRPC status of a node that has another protocol number.
func RefusesProtocol(err error) bool {
	s := status.Convert(err)
	// A node of v0.12.0 or earlier has the service but no numbered methods, which gRPC reports only as text.
	unnumbered := s.Code() == codes.Unimplemented && strings.HasPrefix(s.Message(), "unknown method")
	return unnumbered || s.Code() == codes.FailedPrecondition
}

// protocolError returns the protocol.ErrMismatch for a status that satisfies RefusesProtocol.
func protocolError(s *status.Status) error {
	if s.Code() == codes.Unimplemented {
		return mismatch(protocol.Version{}, protocol.Own)
	}
	return refusedByNode(s.Message())
}

// refusedByNode is a protocol.ErrMismatch whose text the node has written.
type refusedByNode string

func (r refusedByNode) Error() string { return string(r) }
func (refusedByNode) Unwrap() error   { return protocol.ErrMismatch }
