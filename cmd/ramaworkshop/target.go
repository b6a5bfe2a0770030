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
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// reach are the flags of commands that talk to a cluster.
type reach struct {
	cluster, tlsDir string
	cmd             *cobra.Command
	// local is the cluster that was found in a workshop folder, nil for another one.
	local *local.Cluster
}

func (r *reach) add(cmd *cobra.Command) {
	r.cmd, cmd.PreRun = cmd, escapeOutput
	cmd.Flags().StringVar(&r.cluster, "cluster", "",
		"RPC address of any node (default: RAMAWORKSHOP_CLUSTER, the workshop folder's cluster, or localhost:1973)")
	cmd.Flags().StringVar(&r.tlsDir, "tls-dir", "",
		"directory with the client certificate, if the nodes use TLS (default: RAMAWORKSHOP_TLS_DIR)")
}

// target is where the cluster is that a command means, and how one shows who one is; without certificates that is nil.
func (r *reach) target() (address string, security *tls.Config, err error) {
	f := &flags{dir: r.cmd.Flag("dir").Value.String()}
	address = r.cluster
	if address == "" && f.dir == "" { // a folder that is named counts before the environment
		address = os.Getenv("RAMAWORKSHOP_CLUSTER")
	}
	if address == "" {
		c, err := f.local()
		if err == nil {
			address, err = c.Address()
		}
		if err != nil {
			return "", nil, err
		}
		if address != "" { // it has no certificates, whatever the environment says of others
			r.local = c
			return address, nil, nil
		}
		if address = os.Getenv("RAMAWORKSHOP_CLUSTER"); address == "" && f.dir != "" { // and not some other cluster
			return "", nil, fmt.Errorf("%s has no cluster; "+
				"start one with \"ramaworkshop cluster up\", or specify another cluster with --cluster",
				c.Folder())
		}
	}
	if dir := cmp.Or(r.tlsDir, os.Getenv("RAMAWORKSHOP_TLS_DIR")); dir != "" {
		if security, err = certs.Client(dir); err != nil {
			return "", nil, err
		}
	}
	return cmp.Or(address, "localhost:1973"), security, nil
}

// dial returns a client of a node, which the caller closes.
func (r *reach) dial() (*api.Client, error) {
	address, security, err := r.target()
	if err != nil {
		return nil, err
	}
	return api.Dial(address, security)
}

// open reaches the modules of a cluster. The caller closes it.
func (r *reach) open(ctx context.Context) (*client.Opened, error) {
	address, security, err := r.target()
	if err != nil {
		return nil, err
	}
	return client.Open(ctx, address, security)
}

// clusterAround is where the cluster of the workshop folder around a file answers, "" when there is none, or when the
// environment names another one.
func clusterAround(file string) string {
	dir := workshop.Around(file)
	if dir == "" || os.Getenv("RAMAWORKSHOP_CLUSTER") != "" {
		return ""
	}
	c, err := local.At(dir)
	if err != nil {
		return ""
	}
	address, err := c.Address()
	if nodes, _ := c.Nodes(); err != nil && len(nodes) > 0 {
		return nodes[0].RPC // it does not answer, and that is what the program has to hear
	}
	return address
}
