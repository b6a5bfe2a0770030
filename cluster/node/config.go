package node

import (
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/worker"
)

// The roles of nodes.
const (
	RoleConductor  = "conductor"
	RoleSupervisor = "supervisor"
)

// Config configures a node. The defaults are for a single node that listens on free loopback ports.
type Config struct {
	Name string // unique in the cluster
	Data string // the data directory
	// Bind is the gossip address, and RPC is the gRPC address.
	Bind, RPC string
	// Advertise is the host name or IP address that other machines use to reach this node and its workers. Leave it
	// empty if other machines can use the host in Bind and RPC. A host name is resolved only once.
	Advertise string
	// WorkerPorts is the port range for workers, in the form FROM-TO. If it is empty, workers use any free port.
	WorkerPorts string
	ports       [2]int
	// HTTP is the address of the HTTP server, or "" for none. The server uses TLS if the address is reachable from
	// other machines or starts with "https://".
	HTTP  string
	https bool
	// HTTPPrefix is where a reverse proxy serves the HTTP routes: a path such as /rama, or a full URL such as
	// https://ops.example.org/rama. It is "" if there is no prefix.
	HTTPPrefix string
	// Join lists gossip addresses of other nodes. The node retries them until one responds.
	Join []string
	// Expect is the number of conductors that bootstrap the cluster together. If it is 1 and Join is set, the node
	// waits to be added to an existing cluster.
	Expect int
	Roles  []string
	// Encrypt is the gossip encryption key in base64. TLSDir is a directory of certificates, created by package certs.
	// If Encrypt is empty, the gossip key is read from TLSDir, or else from the data directory.
	Encrypt, TLSDir string
	Log             *slog.Logger
	// Worker is the command line that starts a worker process.
	Worker []string
	// AllowNative lets the node store and execute the binaries of compiled modules.
	AllowNative bool

	// Election is the Raft election timeout (default 500 ms). ReplaceAfter is how long a conductor may be down before
	// another node replaces it (default 5 minutes).
	Election, ReplaceAfter time.Duration
	// Report is the interval at which worker metrics are sent to the monitoring module (default 10 seconds).
	Report time.Duration
	// WorkerTimeout is how long a worker may be unresponsive before it is restarted. Zero means 30 seconds, and a
	// negative value disables these restarts.
	WorkerTimeout time.Duration
	// WorkerMemory is the memory budget of each worker process in bytes; 0 means worker.DefaultBudget.
	WorkerMemory int64

	// isolated is a test hook that reports whether the node is partitioned from all others.
	isolated func() bool
	// beforeProbe is a test hook that can delay each probe of the disk.
	beforeProbe func()
}

func (c *Config) isIsolated() bool { return c.isolated != nil && c.isolated() }

// check fills in the defaults and validates the Config.
func (c *Config) check() error {
	if c.Bind == "" {
		c.Bind = "127.0.0.1:0"
	}
	if c.RPC == "" {
		c.RPC = "127.0.0.1:0"
	}
	if c.Expect == 0 {
		c.Expect = 1
	}
	if len(c.Roles) == 0 {
		c.Roles = []string{RoleConductor, RoleSupervisor}
	}
	if c.ReplaceAfter == 0 {
		c.ReplaceAfter = 5 * time.Minute
	}
	if c.Report == 0 {
		c.Report = 10 * time.Second
	}
	if c.Log == nil {
		c.Log = slog.New(slog.DiscardHandler)
	}
	var errs []error
	if err := c.checkHTTPPrefix(); err != nil {
		errs = append(errs, err)
	}
	if c.Name == "" || len(c.Name) > 100 || strings.ContainsFunc(c.Name, func(r rune) bool {
		return r != '-' && r != '.' && r != '_' && (r < '0' || r > '9') && (r < 'a' || r > 'z') && (r < 'A' || r > 'Z')
	}) {
		errs = append(errs, fmt.Errorf("--name %q: a node name must be 1 to 100 letters, digits, hyphens, underscores or "+
			"periods, such as node1",
			c.Name))
	}
	for _, r := range c.Roles {
		if r != RoleConductor && r != RoleSupervisor {
			errs = append(errs, fmt.Errorf("--roles: unknown role %q; expected %s or %s", r, RoleConductor, RoleSupervisor))
		}
	}
	if c.Expect < 1 || c.Expect > maxConductors {
		errs = append(errs, fmt.Errorf("--bootstrap-expect %d: the number of conductors must be from 1 to %d", c.Expect,
			maxConductors))
	}
	if c.WorkerMemory != 0 && c.WorkerMemory < worker.MinBudget.Bytes() {
		errs = append(errs, fmt.Errorf("--worker-memory %dMB: a worker needs a memory budget of at least %dMB",
			c.WorkerMemory>>20, worker.MinBudget>>20))
	}
	c.HTTP, c.https = strings.CutPrefix(c.HTTP, "https://")
	exposed := ""
	for _, a := range []struct{ flag, address string }{{"--bind", c.Bind}, {"--rpc", c.RPC}, {"--http", c.HTTP}} {
		if a.address == "" { // HTTP is disabled
			continue
		}
		switch local, err := isLocal(a.address); {
		case err != nil:
			errs = append(errs, fmt.Errorf("%s %s: %w", a.flag, a.address, err))
		case !local:
			exposed = a.flag + " " + a.address
			c.https = c.https || a.flag == "--http"
		}
	}
	if c.https && exposed == "" && c.TLSDir == "" {
		errs = append(errs, fmt.Errorf(`--http https://%s requires a certificate: create one with "ramaworkshop tls init `+
			`--tls-dir tls", and start the node with --tls-dir tls`, c.HTTP))
	}
	for _, j := range c.Join {
		if _, _, err := net.SplitHostPort(j); err != nil {
			errs = append(errs, fmt.Errorf("--join %s: expected another node's gossip address as HOST:PORT, such as "+
				"10.0.0.1:7946",
				j))
		}
	}
	if exposed != "" && c.TLSDir == "" {
		errs = append(errs, fmt.Errorf("%s is reachable from other machines and requires certificates. Without "+
			`certificates, a node can authenticate only the users of its own machine. Run "ramaworkshop tls init --tls-dir `+
			`tls" once to create the certificates and a gossip key. Then copy the tls directory to each node, and start the `+
			"nodes with --tls-dir tls", exposed))
	}
	if len(errs) == 0 {
		errs = append(errs, c.checkAdvertised(), c.checkPorts())
	}
	return errors.Join(errs...)
}

// checkAdvertised rejects combinations of c.Bind, c.RPC and c.Advertise that would leave this node unreachable for
// other nodes. It also resolves a host name in c.Advertise to its IP address.
func (c *Config) checkAdvertised() error {
	localGossip, _ := isLocal(c.Bind)
	localRPC, _ := isLocal(c.RPC)
	host, _, _ := net.SplitHostPort(c.Bind)
	_, port, _ := net.SplitHostPort(c.RPC)
	switch ip := net.ParseIP(host); {
	case localRPC && !localGossip:
		return fmt.Errorf("--bind %s is reachable from other machines, but --rpc %s is not. Other nodes need both "+
			"addresses: add --rpc %s", c.Bind, c.RPC, net.JoinHostPort(host, port))
	case c.Advertise == "" && ip.IsUnspecified() && ip.To4() == nil:
		// Refuse only the IPv6 wildcard. For the IPv4 wildcard 0.0.0.0, Serf finds a private address to advertise.
		return fmt.Errorf("--bind %s: cannot determine the address to advertise to other nodes; add --advertise HOST", c.Bind)
	case c.Advertise == "":
		return nil
	}
	if _, _, err := net.SplitHostPort(c.Advertise); err == nil {
		return fmt.Errorf("--advertise %s: specify the host without a port; the ports come from --bind and --rpc",
			c.Advertise)
	}
	to, err := net.ResolveIPAddr("ip", strings.Trim(c.Advertise, "[]"))
	switch {
	case err != nil:
		return fmt.Errorf("--advertise %s: cannot resolve the host name: %w", c.Advertise, err)
	case to.IP == nil || to.IP.IsUnspecified():
		return fmt.Errorf("--advertise %s: other nodes cannot connect to this address; specify an address of this "+
			"machine", c.Advertise)
	case localGossip && !to.IP.IsLoopback():
		return fmt.Errorf("--advertise %s: the node accepts only local connections (--bind %s). To listen on all "+
			"addresses, use --bind 0.0.0.0:7946 --rpc 0.0.0.0:1973", c.Advertise, c.Bind)
	}
	c.Advertise = to.IP.String()
	return nil
}

func (c *Config) checkPorts() error {
	if c.WorkerPorts == "" {
		return nil
	}
	from, to, isRange := strings.Cut(c.WorkerPorts, "-")
	if !isRange {
		to = from
	}
	first, errFirst := strconv.ParseUint(strings.TrimSpace(from), 10, 16)
	last, errLast := strconv.ParseUint(strings.TrimSpace(to), 10, 16)
	if errFirst != nil || errLast != nil || first == 0 || first > last {
		return fmt.Errorf("--worker-ports %s: expected a range FROM-TO of ports between 1 and 65535, with the lower port "+
			"first, such as 20000-20099", c.WorkerPorts)
	}
	c.ports = [2]int{int(first), int(last)}
	return nil
}

// advertised converts a listen address to the address that other nodes should dial.
func (c *Config) advertised(address string) string {
	_, port, err := net.SplitHostPort(address)
	if err != nil || c.Advertise == "" {
		return address
	}
	return net.JoinHostPort(c.Advertise, port)
}

// isLocal reports whether address is a loopback address.
func isLocal(address string) (bool, error) {
	host, _, err := net.SplitHostPort(address)
	if err != nil {
		return false, errors.New("expected HOST:PORT, such as 127.0.0.1:0 (port 0 selects a free port)")
	}
	if host == "localhost" {
		return true, nil
	}
	if host == "" {
		return false, nil
	}
	ip, err := netip.ParseAddr(host)
	if err != nil {
		return false, errors.New("the host must be localhost or an IP address of this machine")
	}
	return ip.IsLoopback(), nil
}

func (c *Config) hasRole(role string) bool { return slices.Contains(c.Roles, role) }
