package local

import (
	"cmp"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/rogpeppe/go-internal/lockedfile"

	"github.com/ramaworkshop/ramaworkshop/cluster/netfault"
	"github.com/ramaworkshop/ramaworkshop/internal/durable"
	"github.com/ramaworkshop/ramaworkshop/internal/near"
)

// Node describes a node of the local cluster and the state of its process.
type Node struct {
	Name string `json:"name"`
	// Bind, RPC and HTTP are the node's gossip, gRPC and HTTP addresses.
	Bind string `json:"bind"`
	RPC  string `json:"rpc"`
	HTTP string `json:"http"`
	// Expect is the node's bootstrap-expect setting: the number of nodes that must be present to form the cluster. It
	// is 1 for a node that is added to an existing cluster.
	Expect int `json:"bootstrap_expect"`

	// PID is 0 if the node is not running.
	PID int `json:"-"`
	// Paused is set if the node's processes are suspended.
	Paused bool `json:"-"`
	// Cut is set if the node is partitioned from the others.
	Cut bool `json:"-"`
}

// Cluster is a handle for the local cluster of a workshop folder. The cluster need not have been created yet.
type Cluster struct {
	// Command is the command that starts a node, such as "ramaworkshop serve". Flags are appended to it.
	Command []string
	// PortOffset is added to all default port numbers, so that a temporary cluster leaves the default ports free.
	PortOffset int
	// Network, if set, gives each node its own IP address. By default, all nodes listen on the loopback interface.
	Network Network
	// TLS is the configuration for connecting to nodes that use certificates. If Network is set, the nodes must use
	// certificates.
	TLS *tls.Config

	folder string
	dir    string
}

// A Network gives each node its own IP address. No other program may listen at that address, because the node uses
// fixed ports without checking that they are free.
type Network interface {
	// Host returns the node's IP address.
	Host(node string) string
	// Enter returns a wrapper command that runs a program inside the node's network. The wrapper must exec the program
	// rather than start a child process.
	Enter(node string) []string
}

// clusterFile is the content of cluster.json.
type clusterFile struct {
	// Dir is the original path of the cluster's directory. The nodes have this path in their command lines, so the path
	// identifies their processes even after the directory has been moved.
	Dir   string  `json:"dir"`
	Nodes []*Node `json:"nodes"`
	// Stopped is set from a call of Stop until the next call of Up or Start.
	Stopped bool `json:"stopped,omitempty"`
}

// At returns the cluster of a workshop folder.
func At(folder string) (*Cluster, error) {
	abs, err := filepath.Abs(folder)
	if err != nil {
		return nil, err
	}
	// Resolve symbolic links. The path must be canonical, because node processes are found by searching for it in their
	// command lines.
	if real, err := filepath.EvalSymlinks(abs); err == nil {
		abs = real
	}
	return &Cluster{folder: abs, dir: filepath.Join(abs, ".cluster")}, nil
}

// Folder returns the workshop folder.
func (c *Cluster) Folder() string { return c.folder }

func (c *Cluster) path(name string) string { return filepath.Join(c.dir, name) }

func (c *Cluster) log(node string) string { return c.path(node + ".log") }

// read loads cluster.json. It returns nil if there is no cluster.
func (c *Cluster) read() (*clusterFile, error) {
	b, err := os.ReadFile(c.path("cluster.json"))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	c.IgnoreInGit() // an earlier release may have created the cluster
	k := &clusterFile{}
	if err != nil {
		return nil, fmt.Errorf("cannot read the local cluster: %w", err)
	}
	if err := json.Unmarshal(b, k); err != nil || k.Dir == "" {
		return nil, fmt.Errorf("cannot read the local cluster: %s is damaged (%w). Repair or restore that file to keep the "+
			`cluster. If you do not need its data, "ramaworkshop cluster down" deletes it`, c.path("cluster.json"),
			cmp.Or(err, errors.New(`"dir" is missing`)))
	}
	if !sameDir(k.Dir, c.dir) {
		return nil, fmt.Errorf("%s was copied or moved from %s, and a local cluster works only in its original directory. "+
			"Use the original folder, or move this folder back. To create a new cluster here instead, rename .cluster "+
			`and run "ramaworkshop cluster up"`, c.dir, k.Dir)
	}
	return k, nil
}

// sameDir reports whether two paths lead to one directory. They can differ even without symbolic links, on a
// case-insensitive file system or with a bind mount.
func sameDir(a, b string) bool {
	x, errA := os.Stat(a)
	y, errB := os.Stat(b)
	return a == b || errA == nil && errB == nil && os.SameFile(x, y)
}

// write replaces cluster.json atomically.
func (c *Cluster) write(k *clusterFile) error {
	b, err := json.MarshalIndent(k, "", "  ")
	if err != nil {
		return err
	}
	return durable.WriteVia(c.path("cluster.json.new"), c.path("cluster.json"), b, 0o644)
}

// withLock calls fn while holding a file lock, so that only one command changes the cluster at a time. The lock file is
// outside the cluster's directory, because fn may delete that directory.
func (c *Cluster) withLock(ctx context.Context, fn func() error) error {
	lockDir := filepath.Join(c.folder, ".ramaworkshop")
	// Run without the lock if .ramaworkshop is missing. This happens if c.folder is not a workshop folder, or was
	// partly deleted.
	if _, err := os.Stat(lockDir); err != nil {
		return fn()
	}
	acquired, release := make(chan error, 1), make(chan struct{})
	defer close(release)
	go func() {
		unlock, err := lockedfile.MutexAt(filepath.Join(lockDir, "cluster.lock")).Lock()
		acquired <- err
		if err == nil {
			<-release
			unlock()
		}
	}()
	select {
	case err := <-acquired:
		if err != nil {
			return fmt.Errorf("cannot lock the cluster in %s: %w", c.folder, err)
		}
		return fn()
	case <-ctx.Done():
		return fmt.Errorf("another command is changing the cluster in %s: %w", c.folder, context.Cause(ctx))
	}
}

// Nodes returns the nodes in their current state, or nil if there is no cluster.
func (c *Cluster) Nodes() ([]*Node, error) {
	k, err := c.read()
	if k == nil || err != nil {
		return nil, err
	}
	return k.Nodes, c.refreshStatus(k)
}

// refreshStatus updates the PID, Paused and Cut fields of the nodes.
func (c *Cluster) refreshStatus(k *clusterFile) error {
	all, err := processes()
	if err != nil {
		return err
	}
	isolated := netfault.IsolatedNodes(c.path("cut"))
	for _, n := range k.Nodes {
		n.PID, n.Paused, n.Cut = 0, false, slices.Contains(isolated, n.Name)
		if p := all.node(k.Dir, n.Name); p != nil {
			n.PID, n.Paused = p.pid, p.stopped
		}
	}
	return nil
}

// Address returns the RPC address of a running node, or "" if there is no cluster.
func (c *Cluster) Address() (string, error) {
	nodes, err := c.Nodes()
	if len(nodes) == 0 || err != nil {
		return "", err
	}
	if n := preferredNode(nodes, probeTimeout); n != nil {
		return n.RPC, nil
	}
	for _, n := range nodes {
		if n.Paused {
			return "", fmt.Errorf("the cluster in %s is not responding because its nodes are paused: resume one with "+
				`"ramaworkshop cluster resume %s"`,
				c.folder, n.Name)
		}
	}
	return "", fmt.Errorf(`the cluster in %s is not running: start it with "ramaworkshop cluster up", or select another `+
		"cluster with --cluster", c.folder)
}

// probeTimeout bounds the test of whether a node listens.
const probeTimeout = 250 * time.Millisecond

// preferredNode returns a running node, or nil. It avoids nodes that are partitioned, and above all those that do not
// listen, because they are starting or shutting down.
func preferredNode(nodes []*Node, timeout time.Duration) *Node {
	var first *Node
	for _, partitioned := range []bool{false, true} {
		for _, n := range nodes {
			if n.PID == 0 || n.Paused || n.Cut != partitioned {
				continue
			}
			if conn, err := net.DialTimeout("tcp", n.RPC, timeout); err == nil {
				conn.Close()
				return n
			}
			first = cmp.Or(first, n)
		}
	}
	return first
}

// node reads the cluster file and refreshes the status of its nodes. It returns the file and the named node.
func (c *Cluster) node(name string) (*clusterFile, *Node, error) {
	k, err := c.read()
	if err != nil {
		return nil, nil, err
	}
	if k == nil {
		return nil, nil, fmt.Errorf(`%s has no cluster: start one with "ramaworkshop cluster up"`, c.folder)
	}
	var names []string
	for _, n := range k.Nodes {
		if n.Name == name {
			return k, n, c.refreshStatus(k)
		}
		names = append(names, n.Name)
	}
	if closest := near.Name(name, names); closest != "" {
		return nil, nil, fmt.Errorf("node %q not found; did you mean %s?", name, closest)
	}
	return nil, nil, fmt.Errorf("node %q not found; available nodes: %s", name, strings.Join(names, ", "))
}
