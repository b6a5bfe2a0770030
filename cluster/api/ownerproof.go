package api

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"net"
	"net/netip"
	"os"
	"path/filepath"

	"google.golang.org/grpc"
	"google.golang.org/grpc/peer"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

// SecretName is the name of a node's secret file. Without TLS, only callers that can read this file may manage compiled
// modules on the node. See Proof.
const SecretName = "native-secret"

// Proof returns a token that proves the caller's read access to a node's secret file.
//
// The token is bound to the node's address, so a malicious server cannot replay a received token to another node.
func Proof(secret []byte, node net.Addr) string {
	address, _ := netip.ParseAddrPort(node.String()) // a TCP address always parses
	mac := hmac.New(sha256.New, secret)
	fmt.Fprint(mac, address.Addr().Unmap(), " ", address.Port())
	return hex.EncodeToString(mac.Sum(nil))
}

// Prove returns the token that authorizes this process to manage compiled modules on the node (see Proof). With TLS it
// returns "", because the client's certificate is sufficient.
func (c *Client) Prove(ctx context.Context) (string, error) {
	if c.secure {
		return "", nil
	}
	var node peer.Peer
	file, err := call[string](ctx, c, "SecretFile", &Empty{}, grpc.Peer(&node))
	if err != nil {
		return "", err
	}
	secret, err := os.ReadFile(filepath.Join(filepath.Dir(file), SecretName))
	if err != nil {
		return "", &meta.Refusal{Kind: meta.ErrUnauthorized.Kind, Text: fmt.Sprintf("only the owner of the node at %s may "+
			"manage compiled modules, and this user cannot read the node's secret (%v): run the command as the user that "+
			"runs the node, or give the nodes certificates with --tls-dir", c.address, err)}
	}
	return Proof(secret, node.Addr), nil
}
