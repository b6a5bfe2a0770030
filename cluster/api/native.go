package api

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/internal/protocol"
)

// Unfit explains why the node cannot run the deployment, or returns "" if it can. The explanation is meant to follow
// the node's name, as in "NODE does not accept compiled modules".
func (n Node) Unfit(d meta.Deployment) string {
	switch b := d.Binary; {
	case b == nil:
	case !n.AllowNative:
		return "does not accept compiled modules: restart that node with --allow-native"
	case b.Platform != n.Platform:
		return fmt.Sprintf("runs on %s, but the binary was built for %s", n.Platform, b.Platform)
	case b.OtherProtocol():
		return fmt.Sprintf("runs ramaworkshop %v, but the module was compiled with %v: require the node's release in "+
			`go.mod, as "ramaworkshop link" does, and repeat the command`,
			protocol.Parse(n.Protocol, n.Version), b.Version())
	}
	return ""
}

// Available reports whether the node can take new workers now.
func (n Node) Available() bool {
	return n.State == NodeAlive && !n.Drained && n.Disk != meta.DiskStalled && slices.Contains(n.Roles, "supervisor")
}

// BinaryQuery is a request to a node about one compiled module's binary.
type BinaryQuery struct {
	Binary meta.Binary `json:"binary"`
}

// Shipment asks a node to upload its copy of a binary to the node named To.
type Shipment struct {
	Binary meta.Binary `json:"binary"`
	To     string      `json:"to"`
}

// Inspection asks a node to run a compiled module's binary. The Request field is the binary's input, an encoded
// inspect.Request.
type Inspection struct {
	BinaryQuery
	Request json.RawMessage `json:"request"`
}

// Inspected is the outcome of an Inspection.
type Inspected struct {
	// Response is the binary's response. If the binary did not respond, Failed describes how its process exited.
	Response json.RawMessage `json:"response,omitempty"`
	Failed   string          `json:"failed,omitempty"`
	// Output is what the module's code has printed.
	Output string `json:"output,omitempty"`
}

// Peer returns a client for another node, using c's TLS configuration. The caller must close the new client.
func (c *Client) Peer(address string) (*Client, error) { return Dial(address, c.tlsConfig) }

// transferTimeout is how long one node may take to upload a binary to another.
const transferTimeout = 10 * time.Minute

// Ship makes the connected node upload its copy of a binary to another node.
func (c *Client) Ship(ctx context.Context, q Shipment) error {
	ctx, cancel := context.WithTimeout(ctx, transferTimeout)
	defer cancel()
	_, err := call[Empty](ctx, c, "Ship", &q)
	return err
}

// InspectLimit is how long a binary may take to answer an Inspection.
const InspectLimit = time.Minute

// Inspect makes the node run a previously uploaded module binary with the given request, and returns the outcome.
func (c *Client) Inspect(ctx context.Context, b meta.Binary, request json.RawMessage) (*Inspected, error) {
	ctx, cancel := context.WithTimeout(ctx, InspectLimit+callTimeout)
	defer cancel()
	return call[*Inspected](ctx, c, "Inspect", &Inspection{BinaryQuery{b}, request})
}

// NotJoined is why a compiled module cannot be deployed to a node that the other nodes do not know.
const NotJoined = "is needed for the module, but has not joined the running nodes: start it with their release, or " +
	`replace it with "ramaworkshop node remove"`
