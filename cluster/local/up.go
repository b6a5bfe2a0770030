package local

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/netfault"
	"github.com/ramaworkshop/ramaworkshop/internal/privatedir"
	"github.com/ramaworkshop/ramaworkshop/internal/protocol"
	"github.com/ramaworkshop/ramaworkshop/internal/redact"
)

const (
	// The constant Most is the maximum number of nodes in a local cluster.
	Most = 9
	// maxBootstrapNodes is the maximum number of nodes that bootstrap the cluster as conductors.
	maxBootstrapNodes = 5
	// startupTimeout is the time limit for the nodes to form a cluster.
	startupTimeout = 60 * time.Second
)

// startedNode is a node that this process has started.
type startedNode struct {
	*Node
	exited    chan struct{}
	logOffset int64 // the size of the log file when the node was started
}

// Up creates a cluster of count nodes, or starts the missing nodes of an existing cluster. If count is 0, an existing
// cluster keeps its size and a new cluster gets 3 nodes. A new cluster that fails to start is removed.
//
// Up returns all nodes, and the names of the nodes that it started.
func (c *Cluster) Up(ctx context.Context, count int) (nodes []*Node, started []string, err error) {
	if err := checkPlatform(); err != nil {
		return nil, nil, err
	}
	if count < 0 || count > Most {
		return nil, nil, fmt.Errorf("--nodes %d: a local cluster must have 1 to %d nodes", count, Most)
	}
	err = c.withLock(ctx, func() error {
		k, err := c.read()
		if err != nil {
			return err
		}
		fresh := k == nil
		if fresh {
			if k, err = c.createDir(ctx); err != nil {
				return err
			}
			if count == 0 {
				count = 3
			}
		}
		for i := len(k.Nodes); i < count; i++ {
			n := &Node{Name: fmt.Sprint("node", i+1), Expect: 1}
			if fresh {
				n.Expect = min(count, maxBootstrapNodes)
			}
			k.Nodes = append(k.Nodes, n)
		}
		nodes = k.Nodes
		started, err = c.startNodes(ctx, k, nodes)
		if err != nil && fresh {
			err = errors.Join(err, c.destroy(context.WithoutCancel(ctx), kill))
		}
		return err
	})
	return nodes, started, err
}

// createDir creates the directory of a new cluster. It first kills any nodes left over from an earlier cluster whose
// directory was deleted.
func (c *Cluster) createDir(ctx context.Context) (*clusterFile, error) {
	if err := stopAll(ctx, c.dir, kill); err != nil {
		return nil, err
	}
	entries, err := os.ReadDir(c.dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	// Refuse a directory that is not empty. Ignore the files that a crash can leave behind.
	isForeign := func(e fs.DirEntry) bool { return e.Name() != "cluster.json.new" && e.Name() != ignoreFile }
	if slices.ContainsFunc(entries, isForeign) {
		return nil, fmt.Errorf("cannot create the cluster in %s because the directory contains other files: move those "+
			"files elsewhere", c.dir)
	}
	if err := os.MkdirAll(c.dir, 0o755); err != nil {
		return nil, err
	}
	k := &clusterFile{Dir: c.dir}
	err = c.write(k)
	c.IgnoreInGit()
	return k, err
}

// startNodes starts the given nodes, and waits until they have joined the cluster. It skips nodes that are already
// running, and returns the names of the nodes that it started.
func (c *Cluster) startNodes(ctx context.Context, k *clusterFile, nodes []*Node) (started []string, err error) {
	if err := c.refreshStatus(k); err != nil {
		return nil, err
	}
	if err := c.checkProtocol(ctx, k.Nodes); err != nil {
		return nil, err
	}
	if err := checkOwner(c.dir); err != nil {
		return nil, err
	}
	if err := privatedir.Restrict(c.dir); err != nil { // the nodes' logs can quote records
		return nil, err
	}
	if err := os.MkdirAll(c.path("cut"), 0o755); err != nil {
		return nil, err
	}
	if k.Stopped { // also if Stop has failed, and no node needs to be started
		k.Stopped = false
		if err := c.write(k); err != nil {
			return nil, err
		}
	}
	var stopped []*Node
	for _, n := range nodes {
		if n.PID == 0 {
			stopped = append(stopped, n)
			started = append(started, n.Name)
		}
	}
	ctx, cancel := context.WithTimeoutCause(ctx, startupTimeout, fmt.Errorf("timed out after %v", startupTimeout))
	defer cancel()
	var all []*startedNode
	for pending := stopped; len(pending) > 0; {
		for _, n := range pending {
			if err := c.assignPorts(n, k.Nodes); err != nil {
				return nil, err
			}
		}
		// Write cluster.json before starting the nodes, so that they can be found and stopped even if this command is
		// interrupted.
		if err := c.write(k); err != nil {
			return nil, err
		}
		for _, n := range pending {
			s, err := c.start(n, k)
			if err != nil {
				return nil, err
			}
			all = append(all, s)
		}
		pending = nil
		if err := c.awaitJoined(ctx, k.Nodes, all); err != nil {
			var exitErr *exitedError
			if !errors.As(err, &exitErr) ||
				!strings.Contains(exitErr.output, "is already in use, possibly by another node") {
				return nil, err
			}
			pending = []*Node{exitErr.node} // retry this node, because another program took its port
			all = slices.DeleteFunc(all, func(s *startedNode) bool { return s.Node == exitErr.node })
		}
	}
	return started, c.recordRestarts(started)
}

// requestTimeout limits a request to a node while other nodes are being started.
const requestTimeout = 2 * time.Second

// checkProtocol returns an error if a running node would refuse the nodes that this program starts.
func (c *Cluster) checkProtocol(ctx context.Context, nodes []*Node) error {
	running := preferredNode(nodes, probeTimeout)
	if running == nil {
		return nil
	}
	client, err := api.Dial(running.RPC, c.TLS)
	if err != nil {
		return err
	}
	defer client.Close()
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	if _, err := client.Nodes(ctx); errors.Is(err, protocol.ErrMismatch) {
		return err
	}
	return nil // awaitJoined reports other errors, if they last
}

// start starts a node as a detached process, which keeps running after this command exits.
func (c *Cluster) start(n *Node, k *clusterFile) (*startedNode, error) {
	log, err := os.OpenFile(c.log(n.Name), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return nil, err
	}
	defer log.Close()
	st, err := log.Stat()
	if err != nil {
		return nil, err
	}
	args := slices.Concat(c.Command, nodeArgs(k.Dir, n.Name))
	if c.Network != nil {
		args = slices.Concat(c.Network.Enter(n.Name), args)
	}
	args = append(args, "--bind="+n.Bind, "--rpc="+n.RPC, "--http="+n.HTTP, fmt.Sprint("--bootstrap-expect=", n.Expect))
	// Allow compiled modules. This is safe because only the owner of the cluster's files can deploy such a module.
	args = append(args, "--allow-native")
	var others []string
	for _, o := range k.Nodes {
		if o != n && o.Bind != "" {
			others = append(others, o.Bind)
		}
	}
	if len(others) > 0 {
		args = append(args, "--join="+strings.Join(others, ","))
	}
	cmd := exec.Command(args[0], args[1:]...)
	cmd.Dir = c.folder
	cmd.Stdout, cmd.Stderr = log, log
	// Do not pass RAMAWORKSHOP_* variables on to the node, except for secrets (RAMAWORKSHOP_SECRET_*).
	cmd.Env = slices.DeleteFunc(os.Environ(), func(v string) bool {
		return strings.HasPrefix(v, "RAMAWORKSHOP_") && !strings.HasPrefix(v, redact.Prefix)
	})
	cmd.Env = append(cmd.Env, netfault.Variable+"="+n.Name+"="+c.path("cut"))
	detach(cmd)
	if err := cmd.Start(); err != nil {
		return nil, fmt.Errorf("cannot start %s: %w", n.Name, err)
	}
	n.PID = cmd.Process.Pid
	s := &startedNode{Node: n, exited: make(chan struct{}), logOffset: st.Size()}
	go func() {
		_ = cmd.Wait() // ignore the exit status; the node's log explains the exit
		close(s.exited)
	}()
	return s, nil
}

// exitedError reports that a node exited during startup.
type exitedError struct {
	node   *Node
	output string
}

func (e *exitedError) Error() string {
	return fmt.Sprintf("%s exited during startup. Its output was:\n%s", e.node.Name, e.output)
}

// awaitJoined waits until the running nodes have discovered each other and, if there are enough for a quorum, elected a
// leader. A node that is cut off from the others (Node.Cut) only has to answer requests.
func (c *Cluster) awaitJoined(ctx context.Context, nodes []*Node, started []*startedNode) error {
	var running, joined []*Node
	for _, n := range nodes {
		if n.PID != 0 && !n.Paused {
			running = append(running, n)
			if !n.Cut {
				joined = append(joined, n)
			}
		}
	}
	for _, n := range running {
		others := joined
		if n.Cut {
			others = nil
		}
		client, err := api.Dial(n.RPC, c.TLS)
		if err != nil {
			return err
		}
		defer client.Close()
		for reason := "it is not responding"; reason != ""; {
			for _, s := range started {
				select {
				case <-s.exited:
					return &exitedError{s.Node, c.logTail(s.Name, s.logOffset)}
				default:
				}
			}
			reason = c.notJoinedReason(ctx, client, others, 2*len(others) > len(nodes))
			select {
			case <-ctx.Done():
				return fmt.Errorf("%s did not become ready: %s (%w). Its log ends with:\n%s", n.Name, reason,
					context.Cause(ctx), c.logTail(n.Name, 0))
			case <-time.After(20 * time.Millisecond):
			}
		}
	}
	return nil
}

// notJoinedReason returns why a node has not joined the cluster yet, or "" if it has. A node has joined when it sees
// all the others as alive. If needLeader is set, it must also see a leader.
func (c *Cluster) notJoinedReason(ctx context.Context, client *api.Client, others []*Node, needLeader bool) string {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	seen, err := client.Nodes(ctx)
	if err != nil {
		return err.Error()
	}
	for _, n := range others {
		if !slices.ContainsFunc(seen, func(s api.Node) bool {
			return s.Name == n.Name && s.Address == n.RPC && s.State == api.NodeAlive
		}) {
			return "it has not discovered " + n.Name
		}
	}
	if needLeader && !slices.ContainsFunc(seen, func(s api.Node) bool { return s.Leader }) {
		return "the cluster has no leader"
	}
	return ""
}
