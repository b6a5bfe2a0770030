package main

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/certs"
	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/local"
	"github.com/ramaworkshop/ramaworkshop/cmd/ramaworkshop/internal/nodeconfig"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// targetFlags are the flags that select which cluster a command connects to.
type targetFlags struct {
	cluster, tlsDir string
	cmd             *cobra.Command
	// local is the workshop folder's cluster, if that cluster was selected. Otherwise it is nil.
	local *local.Cluster
}

func (r *targetFlags) add(cmd *cobra.Command) {
	r.cmd, cmd.PreRun = cmd, escapeOutput
	cmd.Flags().StringVar(&r.cluster, "cluster", "",
		"RPC address of any node (default: RAMAWORKSHOP_CLUSTER, the workshop folder's cluster, or localhost:1973)")
	cmd.Flags().StringVar(&r.tlsDir, "tls-dir", "",
		"directory with the client certificate, if the nodes use TLS (default: RAMAWORKSHOP_TLS_DIR)")
}

// chooseCluster returns the address of the cluster that a command connects to, or "" for the command's default. The
// --cluster flag has priority, then RAMAWORKSHOP_CLUSTER, then the workshop folder's cluster. If --dir is set, the
// folder comes before RAMAWORKSHOP_CLUSTER.
//
// inFolder returns the address of the folder's cluster, or "" if there is none. isLocal is true if that address was
// chosen.
func (f *flags) chooseCluster(flag string, inFolder func() (string, error)) (address string, isLocal bool, err error) {
	env := os.Getenv("RAMAWORKSHOP_CLUSTER")
	if flag != "" || f.dir == "" && env != "" {
		return cmp.Or(flag, env), false, nil
	}
	if address, err = inFolder(); address != "" || err != nil {
		return address, true, err
	}
	return env, false, nil
}

// programCluster returns the cluster address for a user's program or the REPL. Unless --dir is set, it looks for a
// local cluster in the workshop folder that contains path.
func (f *flags) programCluster(flag, path string) (address string, isLocal bool) {
	address, isLocal, _ = f.chooseCluster(flag, func() (string, error) {
		return clusterAround(cmp.Or(f.dir, path)), nil
	})
	return address, isLocal
}

// clusterAround finds the workshop folder that contains path, and returns the address of that folder's cluster. It
// returns "" if there is no such folder or cluster.
func clusterAround(path string) string {
	dir := workshop.Around(path)
	if dir == "" {
		return ""
	}
	c, err := local.At(dir)
	if err != nil {
		return ""
	}
	address, err := c.Address()
	if nodes, _ := c.Nodes(); err != nil && len(nodes) > 0 {
		// The cluster exists, but has no usable node. Return the first node's address, so that the program reports a
		// connection error.
		return nodes[0].RPC
	}
	return address
}

// resolve returns the address and the TLS configuration for connecting to the command's cluster. tlsConfig is nil if no
// certificates are configured.
func (r *targetFlags) resolve() (address string, tlsConfig *tls.Config, err error) {
	f := &flags{dir: r.cmd.Flag("dir").Value.String()}
	var c *local.Cluster
	address, isLocal, err := f.chooseCluster(r.cluster, func() (_ string, err error) {
		if c, err = f.localCluster(); err != nil {
			return "", err
		}
		return c.Address()
	})
	switch {
	case err != nil:
		return "", nil, err
	case isLocal: // ignore RAMAWORKSHOP_TLS_DIR, because a local cluster has no certificates
		r.local = c
		return address, nil, nil
	case address == "" && f.dir != "":
		return "", nil, fmt.Errorf("%s has no cluster; "+
			"start one with \"ramaworkshop cluster up\", or specify another cluster with --cluster", c.Folder())
	}
	if dir := cmp.Or(r.tlsDir, os.Getenv("RAMAWORKSHOP_TLS_DIR")); dir != "" {
		// Resolve the path in case it came from RAMAWORKSHOP_TLS_DIR. A path from --tls-dir has already been resolved.
		if dir, err = nodeconfig.InputPath(dir, ""); err != nil {
			return "", nil, fmt.Errorf("RAMAWORKSHOP_TLS_DIR: %w", err)
		}
		if tlsConfig, err = certs.Client(dir); err != nil {
			return "", nil, err
		}
	}
	return cmp.Or(address, "localhost:1973"), tlsConfig, nil
}

// dial returns an API client for the selected node. The caller must close the client.
func (r *targetFlags) dial() (*api.Client, error) {
	address, tlsConfig, err := r.resolve()
	if err != nil {
		return nil, err
	}
	return api.Dial(address, tlsConfig)
}

// open returns a client for the cluster's modules. The caller closes it.
func (r *targetFlags) open(ctx context.Context) (*client.Opened, error) {
	address, tlsConfig, err := r.resolve()
	if err != nil {
		return nil, err
	}
	return client.Open(ctx, address, tlsConfig)
}
