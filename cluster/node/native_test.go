//go:build unix

package node

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/certs"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// script stands in for the binary of a compiled module.
const script = "#!/bin/sh\nread spec\necho ready 127.0.0.1:1\nread order\n"

var scriptBinary = meta.Binary{
	Hash: meta.Hash([]byte(script)), Size: int64(len(script)), Platform: platform, Protocol: api.Protocol,
}

func nativeLaunch(nodes ...string) meta.Launch {
	return meta.Launch{
		Module: "shop", Source: []byte("types"), Args: []byte("{}"), Tasks: 2, Threads: 2, Workers: 2, Nodes: nodes,
		Deployment: meta.Deployment{Binary: &scriptBinary},
	}
}

func wantError(t *testing.T, what string, err error, want string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("%s: got %v, want %q", what, err, want)
	}
}

// TestNativeAuthorization checks to which nodes a binary can be deployed. Only node1 and node2 allow native code.
// The commands are sent to a follower, which forwards them.
func TestNativeAuthorization(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	nodes := openThree(t, func(c *Config) { c.AllowNative = c.Name != "node3" })
	lead := awaitLeader(t, nodes)
	follower, first := dialNode(t, nodes[(lead+1)%3]), dialNode(t, nodes[0])
	suite.Eventually(t, "all nodes know each other", func() bool {
		return !slices.ContainsFunc(nodes, func(n *Node) bool { return len(n.members.all()) < 3 })
	})
	launch := nativeLaunch("node1", "node2", "node3")

	interrupted := io.MultiReader(strings.NewReader(script[:9]), iotest.ErrReader(errors.New("interrupted")))
	wantError(t, "interrupted upload", first.Upload(ctx, scriptBinary, interrupted), "interrupted")
	wantError(t, "short upload", first.Upload(ctx, scriptBinary, strings.NewReader(script[:9])), "after 9 of")
	suite.Eventually(t, "no partial upload is left", func() bool {
		left, _ := os.ReadDir(nodes[0].data.binaries().Dir)
		return len(left) == 0
	})
	wantError(t, "upload to node3", dialNode(t, nodes[2]).Upload(ctx, scriptBinary, strings.NewReader(script)),
		"--allow-native")
	_, err := nodes[2].nativeCommand(launch.Deployment)(ctx)
	wantError(t, "start on node3", err, "--allow-native")
	if err := first.Upload(ctx, scriptBinary, strings.NewReader(script)); err != nil {
		t.Fatal(err)
	}
	for want, change := range map[string]func(*meta.Launch){
		"node3 does not accept compiled modules": func(l *meta.Launch) { l.Replication = 3 },
		"was built for plan9/386":                func(l *meta.Launch) { l.Binary.Platform = "plan9/386" },
		"was compiled with v0.12.0 or earlier":   func(l *meta.Launch) { l.Binary.Protocol = "1.2" },
	} {
		l, b := launch, scriptBinary
		l.Binary = &b
		change(&l)
		_, err := follower.Do(ctx, &meta.LaunchReplicated{Launch: l})
		wantError(t, "launch", err, want)
	}

	// Launch the module. This makes node2 fetch the binary from node1.
	m, err := doAndWait(t, follower, "shop", &launch)
	if err != nil || !slices.Equal(m.Now().Nodes(), []string{"node1", "node2"}) {
		t.Fatalf("launch: %+v, %v", m, err)
	}
	scale := meta.Scale{Module: "shop", Nodes: []string{"node3"}}
	_, err = follower.Do(ctx, &scale)
	wantError(t, "scale to node3", err, "--allow-native")

	collected := func() bool {
		if err := nodes[0].deleteUnusedBinaries(time.Now().Add(time.Hour)); err != nil {
			t.Fatal(err)
		}
		return nodes[0].verifyBinary(scriptBinary) != nil
	}
	if must[*api.Seen](t)(first.State(ctx, api.StateQuery{Fresh: true})); collected() {
		t.Error("a binary in use was deleted")
	}
	if _, err := doAndWait(t, follower, "shop", &meta.Destroy{Module: "shop"}); err != nil {
		t.Fatal(err)
	}
	suite.Eventually(t, "the unused binary is deleted", collected)
}

// TestNativeWithCertificates checks that a TLS client certificate is enough to deploy a binary.
func TestNativeWithCertificates(t *testing.T) {
	t.Parallel()
	cfg := config(t, "node1")
	cfg.AllowNative, cfg.TLSDir = true, filepath.Join(t.TempDir(), "tls")
	if _, err := certs.Create(cfg.TLSDir); err != nil {
		t.Fatal(err)
	}
	n := open(t, cfg)
	c := must[*api.Client](t)(api.Dial(n.Address(), must2(certs.Client(cfg.TLSDir))))
	defer c.Close()
	if err := c.Upload(t.Context(), scriptBinary, strings.NewReader(script)); err != nil {
		t.Fatal(err)
	}
	launch := nativeLaunch("node1")
	if _, err := doAndWait(t, c, "shop", &launch); err != nil {
		t.Error(err)
	}
}
