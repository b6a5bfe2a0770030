package api

import (
	"context"
	"errors"
	"io"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

// This file transfers the binaries of compiled modules. Each transfer uses one gRPC stream, on which the client first
// sends a BinaryQuery. If the node agrees to the transfer, the binary follows in chunks. After an upload, the node
// confirms that the binary is stored durably.

// chunkSize is the maximum size of one chunk of a binary, in bytes.
const chunkSize = 1 << 20

var transfers = []grpc.StreamDesc{
	transfer("Upload", func(node Service, s grpc.ServerStream, q *BinaryQuery) error {
		store, err := node.Upload(s.Context(), q)
		if sendErr := reply(s, store != nil, err); store == nil || sendErr != nil {
			return sendErr
		}
		return reply(s, true, store(&chunkReader{receive: s.RecvMsg}))
	}),
	transfer("Download", func(node Service, s grpc.ServerStream, q *BinaryQuery) error {
		content, err := node.Download(s.Context(), q)
		if err != nil {
			return reply(s, false, err)
		}
		defer content.Close()
		if err := reply(s, true, nil); err != nil {
			return err
		}
		return sendChunks(s.SendMsg, content)
	}),
}

func transfer(name string, serve func(Service, grpc.ServerStream, *BinaryQuery) error) grpc.StreamDesc {
	return grpc.StreamDesc{StreamName: MethodName(name), ClientStreams: true, ServerStreams: true,
		Handler: func(srv any, s grpc.ServerStream) error {
			g, q := srv.(*authorizedService), &BinaryQuery{}
			if err := g.authorize(s.Context(), name); err != nil {
				return status.Error(codes.PermissionDenied, err.Error())
			}
			if err := s.RecvMsg(q); err != nil {
				return err
			}
			return serve(g.Service, s, q)
		}}
}

func reply(s grpc.ServerStream, ok bool, err error) error {
	a := &responseEnvelope[bool]{Value: ok}
	if err != nil && !errors.As(err, &a.Refused) {
		a.Refused = &meta.Refusal{Kind: meta.ErrSource.Kind, Text: err.Error()}
	}
	return s.SendMsg(a)
}

func sendChunks(send func(any) error, content io.Reader) error {
	for {
		// Allocate a new buffer for each chunk, because gRPC still uses the buffer after send returns.
		chunk := make([]byte, chunkSize)
		n, err := content.Read(chunk)
		if n > 0 {
			if err := send(chunk[:n]); err != nil {
				return err
			}
		}
		if err == io.EOF {
			return nil
		} else if err != nil {
			return err
		}
	}
}

// chunkReader presents the chunks that arrive on a gRPC stream as one io.Reader.
type chunkReader struct {
	receive func(any) error
	chunk   []byte
}

// Read implements io.Reader.
func (r *chunkReader) Read(p []byte) (int, error) {
	for len(r.chunk) == 0 {
		if err := r.receive(&r.chunk); err != nil {
			return 0, err
		}
	}
	n := copy(p, r.chunk)
	r.chunk = r.chunk[n:]
	return n, nil
}

// beginTransfer opens a stream for transferring the binary b, and reports whether the node agrees to the transfer.
func (c *Client) beginTransfer(ctx context.Context, name string, b meta.Binary) (grpc.ClientStream, bool, error) {
	desc := &grpc.StreamDesc{ClientStreams: true, ServerStreams: true}
	s, err := c.Conn.NewStream(ctx, desc, "/"+service+"/"+MethodName(name))
	if err != nil {
		return nil, false, c.explain(ctx, err)
	}
	// Ignore a send error. If the stream has failed, awaitReply returns the error.
	_ = s.SendMsg(&BinaryQuery{b})
	accepted, err := c.awaitReply(ctx, s)
	return s, accepted, err
}

func (c *Client) awaitReply(ctx context.Context, s grpc.ClientStream) (bool, error) {
	var a responseEnvelope[bool]
	if err := s.RecvMsg(&a); err != nil {
		return false, c.explain(ctx, err)
	}
	if a.Refused != nil {
		return false, a.Refused
	}
	return a.Value, nil
}

// Upload stores a binary on the node. It sends nothing if the node has an intact copy.
func (c *Client) Upload(ctx context.Context, b meta.Binary, content io.Reader) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	s, needed, err := c.beginTransfer(ctx, "Upload", b)
	if !needed {
		return err
	}
	// EOF means that the node has closed the stream. In that case, awaitReply below returns the node's error.
	if err := sendChunks(s.SendMsg, content); err != nil && err != io.EOF {
		return err
	}
	_ = s.CloseSend() // CloseSend never fails
	_, err = c.awaitReply(ctx, s)
	return err
}

// Download fetches a binary from the node, and passes the content to the store callback. The callback must verify the
// content.
func (c *Client) Download(ctx context.Context, b meta.Binary, store func(content io.Reader) error) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	s, _, err := c.beginTransfer(ctx, "Download", b)
	if err != nil {
		return err
	}
	return store(&chunkReader{receive: s.RecvMsg})
}
