package rama_test

import (
	"errors"
	"net"
	"strings"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/certs"
	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/rama"
)

// TestAdviceForPrograms checks the advice in the errors of rama.OpenCluster. The caller is a Go program, so the advice
// must name an environment variable or an argument instead of a CLI flag.
func TestAdviceForPrograms(t *testing.T) {
	dir := t.TempDir()
	if _, err := certs.Create(dir); err != nil {
		t.Fatal(err)
	}
	server, _, err := certs.Node(dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		server       *grpc.Server
		tlsDir, want string
	}{
		{grpc.NewServer(grpc.Creds(credentials.NewTLS(server))), "", "requires a client certificate: set RAMAWORKSHOP_TLS_DIR"},
		{grpc.NewServer(), dir, "does not use TLS: unset RAMAWORKSHOP_TLS_DIR"},
		{nil, "", "the argument of OpenCluster"},
	} {
		address := suite.ReserveAddress(t)
		if c.server != nil {
			l, err := net.Listen("tcp", address)
			if err != nil {
				t.Fatal(err)
			}
			go c.server.Serve(l)
			t.Cleanup(c.server.Stop)
		}
		t.Setenv("RAMAWORKSHOP_TLS_DIR", c.tlsDir)
		_, err = rama.OpenCluster(t.Context(), address)
		if !errors.Is(err, api.ErrUnreachable) || !strings.Contains(err.Error(), c.want) ||
			!strings.Contains(err.Error(), address) || strings.Contains(err.Error(), "--") {
			t.Errorf("the error is %v, want %s", err, c.want)
		}
		if printed := dataflow.Mistakes(err); len(printed) != 1 || printed[0].Text != err.Error() {
			t.Errorf("run prints %v, want %v", printed, err)
		}
	}
}
