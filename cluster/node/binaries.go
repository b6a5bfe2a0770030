package node

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/deploy/binaries"
	"github.com/ramaworkshop/ramaworkshop/cluster/deploy/inspect"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/supervisor"
)

// unusedBinaryAge is how long an uploaded binary is kept if no module uses it. The grace period is needed because a
// binary is uploaded before its module is deployed.
const unusedBinaryAge = 15 * time.Minute

func (f *dataDir) binaries() binaries.Store {
	s := binaries.Store{Dir: filepath.Join(f.dir, "binaries")}
	if runtime.GOOS == "windows" {
		s.Suffix = ".exe"
	}
	return s
}

// checkBinary checks that this node may store and run the binary. It skips the check of the protocol version, which is
// unknown until the binary has run.
func (n *Node) checkBinary(b meta.Binary) error {
	b.Protocol = api.Protocol
	if err := n.checkRunnable(meta.Deployment{Binary: &b}); err != nil {
		return err
	}
	return binaries.Check(b)
}

// Upload implements api.Service.
func (n *Node) Upload(_ context.Context, q *api.BinaryQuery) (store func(io.Reader) error, err error) {
	if err := n.checkBinary(q.Binary); err != nil || n.data.binaries().Renew(q.Binary) == nil {
		return nil, err
	}
	return func(content io.Reader) error {
		if err := n.data.binaries().Put(q.Binary, content); err != nil {
			return fmt.Errorf("node %s cannot store the binary: %w", n.cfg.Name, err)
		}
		n.log.Info("stored a binary", "sha256", q.Binary.Hash, "bytes", q.Binary.Size)
		return nil
	}, nil
}

// Download implements api.Service.
func (n *Node) Download(_ context.Context, q *api.BinaryQuery) (io.ReadCloser, error) {
	return n.openBinary(q.Binary)
}

func (n *Node) verifyBinary(b meta.Binary) error {
	if err := n.data.binaries().Verify(b); err != nil {
		return fmt.Errorf("the copy on node %s %w", n.cfg.Name, err)
	}
	return nil
}

func (n *Node) openBinary(b meta.Binary) (*os.File, error) {
	if err := n.verifyBinary(b); err != nil {
		return nil, err
	}
	return os.Open(n.data.binaries().Path(b))
}

// Ship implements api.Service by uploading a binary to another node.
func (n *Node) Ship(ctx context.Context, q *api.Shipment) (api.Empty, error) {
	nodes := n.members.all()
	at := slices.IndexFunc(nodes, func(m member) bool { return m.Name == q.To })
	if at < 0 {
		return api.Empty{}, fmt.Errorf("node %s has not discovered node %s", n.cfg.Name, q.To)
	}
	to, err := n.peer(nodes[at].RPC)
	if err != nil {
		return api.Empty{}, err
	}
	f, err := n.openBinary(q.Binary)
	if err != nil {
		return api.Empty{}, err
	}
	defer f.Close()
	return api.Empty{}, to.Upload(ctx, q.Binary, f)
}

// Inspect implements api.Service.
func (n *Node) Inspect(ctx context.Context, q *api.Inspection) (*api.Inspected, error) {
	if err := n.checkBinary(q.Binary); err != nil {
		return nil, err
	}
	if err := n.verifyBinary(q.Binary); err != nil {
		return nil, err
	}
	input, err := json.Marshal(inspect.Input{Node: n.localAddress, TLSDir: n.cfg.TLSDir, Request: q.Request})
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeoutCause(ctx, api.InspectLimit, fmt.Errorf("no response within %v", api.InspectLimit))
	defer cancel()
	command := []string{n.data.binaries().Path(q.Binary), inspect.Argument}
	line, output, err := n.workers.RunOnce(ctx, command, input, inspect.ResponsePrefix)
	if err != nil {
		return &api.Inspected{Output: output, Failed: err.Error()}, nil
	}
	return &api.Inspected{Output: output, Response: line}, nil
}

// nativeCommand returns a callback for supervisor.Want.Command, or nil for an interpreted module. The callback fetches
// the compiled module's binary and returns the worker's command line.
func (n *Node) nativeCommand(d meta.Deployment) func(context.Context) ([]string, error) {
	if d.Binary == nil {
		return nil
	}
	return func(ctx context.Context) ([]string, error) {
		if err := n.checkRunnable(d); err != nil {
			return nil, err
		}
		if err := n.ensureBinary(ctx, *d.Binary); err != nil {
			return nil, err
		}
		return []string{n.data.binaries().Path(*d.Binary), supervisor.WorkerArgument}, nil
	}
}

// ensureBinary fetches a binary from another node, unless this node already has an intact copy.
func (n *Node) ensureBinary(ctx context.Context, b meta.Binary) error {
	store := n.data.binaries()
	if store.Verify(b) == nil {
		return nil
	}
	// Fetch one binary at a time. If two workers need the same binary, the second waits here, and then finds the binary
	// already in the store.
	select {
	case n.fetchSem <- struct{}{}:
		defer func() { <-n.fetchSem }()
	case <-ctx.Done():
		return ctx.Err()
	}
	localErr := store.Verify(b)
	if localErr == nil {
		return nil
	}
	var reasons []string
	for _, m := range n.members.all() {
		if m.Name == n.cfg.Name || !m.running() {
			continue
		}
		p, err := n.peer(m.RPC)
		if err == nil {
			err = p.Ship(ctx, api.Shipment{Binary: b, To: n.cfg.Name})
		}
		if err == nil {
			err = n.verifyBinary(b)
		}
		if err == nil {
			n.log.Info("fetched a binary from node "+m.Name, "sha256", b.Hash,
				"reason", "the local copy "+localErr.Error())
			return nil
		}
		reasons = append(reasons, err.Error())
	}
	if reasons == nil {
		reasons = []string{"no other node is running"}
	}
	return fmt.Errorf("the module's binary %s %w, and no other node could send it (%s): start a node that has the "+
		"binary, or deploy the module again with --action update --native",
		store.Path(b), localErr, strings.Join(reasons, "; "))
}

// collectBinaries periodically deletes the binaries that no module refers to.
func (n *Node) collectBinaries(ctx context.Context) {
	tick := time.NewTicker(time.Minute)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case now := <-tick.C:
			if err := n.deleteUnusedBinaries(now); err != nil && !errors.Is(err, os.ErrNotExist) {
				n.log.Warn("could not delete unused binaries", "reason", err)
			}
		}
	}
}

func (n *Node) deleteUnusedBinaries(now time.Time) error {
	// Delete binaries only while there is a leader. Without one, the node may not know of the latest deployments.
	if v, _ := n.view(); v.ready() && v.confirmed && v.leader.ID != "" {
		return n.data.binaries().Collect(v.state.Binaries(), now.Add(-unusedBinaryAge))
	}
	return nil
}
