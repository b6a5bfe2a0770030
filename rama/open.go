package rama

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/certs"
	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
)

// OpenCluster connects to a running cluster through the node at addr. If addr is "", it uses the address in
// the environment variable RAMAWORKSHOP_CLUSTER, or else localhost:1973. Under "ramaworkshop run", the
// variable defaults to the cluster of the program's workshop folder. If the nodes use TLS, set
// RAMAWORKSHOP_TLS_DIR to the directory that holds the client certificate.
//
// Deploy modules with "ramaworkshop deploy", and access them as in an in-process cluster. In a path,
// functions from package ops run on the cluster. Any other function runs in the client.
//
//	cluster, err := OpenCluster(ctx, "localhost:1973")
func OpenCluster(ctx context.Context, addr string) (*Cluster, error) {
	c, err := openRemote(ctx, addr)
	if err != nil {
		runenv.OpenFailed.Store(true)
	}
	return c, err
}

func openRemote(ctx context.Context, addr string) (*Cluster, error) {
	if err := runenv.OpenRealData("OpenCluster"); err != nil {
		return nil, fmt.Errorf("open the cluster: %w", err)
	}
	if err := runenv.DefaultFrozen(); err != nil && addr == "" { // the default is still the prompt's previous target
		return nil, fmt.Errorf("open the default cluster: %w", err)
	}
	addr = cmp.Or(addr, os.Getenv("RAMAWORKSHOP_CLUSTER"), "localhost:1973")
	var tlsConfig *tls.Config
	if dir := os.Getenv("RAMAWORKSHOP_TLS_DIR"); dir != "" {
		var err error
		if tlsConfig, err = certs.Client(dir); err != nil {
			return nil, fmt.Errorf("open the cluster at %s: %w", addr, err)
		}
	}
	c, err := client.Open(ctx, addr, tlsConfig)
	if err != nil {
		return nil, fmt.Errorf("open the cluster: %w", rewordForPrograms(err, addr))
	}
	runenv.UsesRealTime()
	return &Cluster{c: c, sched: c.Scheduler(), realData: true}, nil
}

// rewordForPrograms rewrites errors that suggest a command-line flag, because those flags are not available to a
// program that calls OpenCluster.
func rewordForPrograms(err error, addr string) error {
	switch {
	case errors.Is(err, api.ErrCertificateRequired):
		return rewordedError{err, "the node at " + addr + " requires a client certificate: set RAMAWORKSHOP_TLS_DIR"}
	case errors.Is(err, api.ErrNoTLS):
		return rewordedError{err, "the node at " + addr + " does not use TLS: unset RAMAWORKSHOP_TLS_DIR"}
	}
	return rewordedError{err, strings.Replace(err.Error(), "--cluster", "the argument of OpenCluster", 1)}
}

// rewordedError wraps an error and replaces its message.
type rewordedError struct {
	cause error
	text  string
}

func (r rewordedError) Error() string { return r.text }
func (r rewordedError) Unwrap() error { return r.cause }
