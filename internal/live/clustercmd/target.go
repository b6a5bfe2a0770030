package clustercmd

import (
	"context"
	"crypto/tls"
	"errors"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/certs"
	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/local"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry/monitoring"
)

// ErrNoCluster means that the workshop folder has no cluster.
var ErrNoCluster = errors.New(`the workshop folder has no cluster: start one with "ramaworkshop cluster up"`)

// ErrNoModule means that the cluster runs no module.
var ErrNoModule = errors.New(`the cluster runs no module: launch one with "ramaworkshop deploy"`)

// Target identifies a cluster, by either Dir or Address.
type Target struct {
	// Dir is the absolute path of the workshop folder of a local cluster.
	Dir string
	// Address is the RPC address of any node. TLSDir holds the client certificate, if the nodes use TLS.
	Address, TLSDir string

	peers *peers // set by At
}

// At returns the target with an address. Once it has reached that node, it can continue through the others.
func At(address, tlsDir string) Target {
	return Target{Address: address, TLSDir: tlsDir, peers: &peers{}}
}

// Resolve returns the address of a node that responds if possible, and a TLS configuration or nil.
func (t Target) Resolve() (string, *tls.Config, error) {
	switch {
	case t.Address != "" && t.TLSDir != "":
		config, err := certs.Client(t.TLSDir)
		if err != nil {
			return t.Address, nil, err
		}
		return t.peers.choose(t.Address, config), config, nil
	case t.Address != "":
		return t.peers.choose(t.Address, nil), nil, nil
	case t.Dir == "":
		return "", nil, errors.New("there is no workshop folder: enter connect with the address of a node")
	}
	c, err := local.At(t.Dir)
	if err != nil {
		return "", nil, err
	}
	address, err := c.Address()
	if err == nil && address == "" {
		err = ErrNoCluster
	}
	return address, nil, err
}

// Open connects to the cluster. The caller closes the client.
func (t Target) Open(ctx context.Context) (*client.Opened, error) {
	address, config, err := t.Resolve()
	if err != nil {
		return nil, err
	}
	return client.Open(ctx, address, config)
}

// State returns the cluster's metadata.
func (t Target) State(ctx context.Context) (*meta.State, error) {
	c, err := t.Open(ctx)
	if err != nil {
		return nil, err
	}
	defer c.Close()
	seen, err := c.Node().State(ctx, api.StateQuery{})
	if err != nil {
		return nil, err
	}
	return seen.State, nil
}

// NewestModule returns the module that was deployed last, or "". It prefers any other to the monitoring module.
func NewestModule(s *meta.State) (name string) {
	var newest uint64
	for _, m := range s.Modules {
		switch i := m.Now(); {
		case i == nil:
		case m.Name != monitoring.Module && i.Number >= newest:
			name, newest = m.Name, i.Number
		case name == "":
			name = m.Name
		}
	}
	return name
}
