package node

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"log/slog"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/certs"
	"github.com/ramaworkshop/ramaworkshop/cluster/conductor"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/sameuser"
	"github.com/ramaworkshop/ramaworkshop/cluster/supervisor"
	"github.com/ramaworkshop/ramaworkshop/cluster/worker"
)

// Node is a running node.
type Node struct {
	cfg          Config
	log          *slog.Logger
	data         *dataDir
	members      *members
	address      string // the advertised gRPC address
	localAddress string // the gRPC address that local workers use
	workerHost   string // the host that the node's workers listen on
	httpURL      string // the URL of the node's HTTP server
	clock        *clock

	server *grpc.Server
	// localConductor is the node's conductor, and raftService carries its traffic. conductorMu is held while the
	// conductor is opened or closed.
	localConductor atomic.Pointer[conductor.Conductor]
	raftService    *conductor.Service
	conductorMu    sync.Mutex

	views         views
	workerReports atomic.Pointer[[]meta.Report] // the current states of the node's workers
	shuttingDown  atomic.Bool                   // set when Close is called
	workers       *supervisor.Supervisor
	clientTLS     *tls.Config // for outgoing connections; nil without TLS
	httpTLS       *tls.Config // for the HTTP server; nil without TLS
	ownClient     lazyClient
	restClient    lazyClient
	stopHTTP      func() // drains the HTTP server; nil if HTTP is disabled
	problems      problemLog
	lastState     atomic.Pointer[meta.State] // the latest cluster state that the node has acted on

	admitMu  sync.Mutex    // held by the leader while it checks and applies a deployment
	fetchSem chan struct{} // a semaphore, held while a binary is fetched

	ctx          context.Context // canceled to stop all background goroutines
	cancel       context.CancelCauseFunc
	tasks        sync.WaitGroup
	wakeCh       chan struct{} // wakes the membership loop
	stateChanged chan struct{} // wakes reportMetrics

	closeOnce sync.Once
	closeErr  error

	mu    sync.Mutex
	peers map[string]*api.Client
}

// Open starts a node, which runs until Close. The nodes in cfg.Join do not have to be running yet.
func Open(cfg Config) (*Node, error) {
	if err := cfg.check(); err != nil {
		return nil, err
	}
	n := &Node{
		cfg: cfg, log: cfg.Log, clock: newClock(), peers: map[string]*api.Client{}, wakeCh: make(chan struct{}, 1),
	}
	n.stateChanged, n.fetchSem = make(chan struct{}, 1), make(chan struct{}, 1)
	n.ctx, n.cancel = context.WithCancelCause(context.Background())
	if err := n.open(); err != nil {
		n.stop()
		return nil, err
	}
	return n, nil
}

// open starts the node's components. If it fails, Node.stop cleans up the components that had already started.
func (n *Node) open() (err error) {
	cfg := &n.cfg
	// Make Stop wait for the handlers, because they use the data directory.
	options := append(api.ServerOptions(), grpc.WaitForHandlers(true))
	var serverTLS *tls.Config
	if cfg.TLSDir != "" {
		if serverTLS, n.clientTLS, err = certs.Node(cfg.TLSDir); err != nil {
			return err
		}
		if cfg.https {
			n.httpTLS = certs.Web(serverTLS)
		}
	}
	var key []byte
	if cfg.TLSDir != "" || cfg.Encrypt != "" {
		if key, err = certs.Gossip(cfg.TLSDir, cfg.Encrypt); err != nil {
			return err
		}
	}
	n.server = grpc.NewServer(append(options, grpc.Creds(sameuser.Credentials(serverTLS)))...)
	var listener, httpListener net.Listener
	defer func() {
		for _, l := range []net.Listener{listener, httpListener} {
			if err != nil && l != nil {
				l.Close()
			}
		}
	}()
	listen := func(flag, address string) (net.Listener, error) {
		l, err := net.Listen("tcp", address)
		if err != nil {
			return nil, explainBind(flag, address, err)
		}
		return l, nil
	}
	// Open the ports before the data directory. If a user starts a second node with the same flags, both steps would
	// fail. The port error is more helpful, because it explains how to run a second node.
	if !anyPort(cfg.RPC) {
		if listener, err = listen("--rpc", cfg.RPC); err != nil {
			return err
		}
	}
	if cfg.HTTP != "" {
		if httpListener, err = listen("--http", cfg.HTTP); err != nil {
			return err
		}
	}
	if n.data, err = openDataDir(cfg.Data, cfg.Name, n.log); err != nil {
		return err
	}
	n.raftService = &conductor.Service{
		DB: n.data.db, Authorize: n.authorizeCall, Dial: n.dialMember, Isolated: cfg.isIsolated,
	}
	if err := n.data.restrictAccess(); err != nil {
		return err
	}
	if key == nil {
		if key, err = certs.NodeGossip(n.data.dir); err != nil {
			return err
		}
	}
	if err := n.data.detectCopy(); err != nil {
		return err
	}
	saved, err := n.data.savedState()
	if err != nil {
		return err
	}
	n.views.update(func(v *view) { v.state, v.resumed = saved, saved != nil })
	n.workerReports.Store(new([]meta.Report))
	prev := n.data.identity()
	cfg.Bind = withPreviousPort(cfg.Bind, prev.Bind)
	if listener == nil {
		if listener, err = listen("--rpc", withPreviousPort(cfg.RPC, prev.RPC)); err != nil {
			return err
		}
	}
	if cfg.TLSDir == "" {
		if err := sameuser.CheckSystem(listener); err != nil {
			return err
		}
	}
	n.address = cfg.advertised(listener.Addr().String())
	if n.members, err = openMembers(cfg, n.data.identity(), n.address, key, n.removedNodes); err != nil {
		return err
	}
	if host, port, _ := net.SplitHostPort(n.address); net.ParseIP(host).IsUnspecified() {
		own, _, _ := net.SplitHostPort(n.members.gossipAddress()) // the host that Serf chose
		n.address = net.JoinHostPort(own, port)
		n.members.setTag(tagRPC, n.address)
	}
	n.localAddress = n.address
	if cfg.Advertise != "" {
		// Local workers use the listen address, because the advertised host may not be an address of this machine.
		n.localAddress = listener.Addr().String()
	}
	var port string
	if n.workerHost, port, _ = net.SplitHostPort(n.localAddress); net.ParseIP(n.workerHost).IsUnspecified() {
		n.localAddress = net.JoinHostPort("127.0.0.1", port)
	}
	err = n.data.updateIdentity(func(i *identity) {
		i.Bind, i.RPC = n.members.gossipAddress(), listener.Addr().String()
	})
	if err != nil {
		return err
	}
	if err := n.openConductor(); err != nil {
		return err
	}
	n.workers = supervisor.New(supervisor.Config{
		Command: cfg.Worker, Log: n.log, Incarnation: n.data.nextIncarnation, FreezeLimit: cfg.WorkerTimeout,
		Env: worker.AllocatorEnv(),
	})
	n.run(n.reconcile)
	n.run(n.collectBinaries)
	n.run(n.watchStore)
	n.run(n.watchProblems)
	if cfg.hasRole(RoleSupervisor) {
		n.run(n.reportMetrics)
	}
	api.Register(n.server, n, n.authorizeCall)
	n.raftService.Register(n.server)
	n.tasks.Go(func() { n.server.Serve(listener) })
	if httpListener != nil {
		n.serveHTTP(httpListener)
	}
	if cfg.TLSDir != "" {
		n.run(func(ctx context.Context) { certs.Watch(ctx, cfg.TLSDir, cfg.https, n.log) })
	}
	n.run(n.watchMembers)
	n.run(n.join)
	n.run(n.maintain)
	n.run(n.trackView)
	return nil
}

func anyPort(address string) bool { return strings.HasSuffix(address, ":0") }

// withPreviousPort lets a node keep its port across restarts. If address allows any port (":0"), the result uses the
// previous port, provided that it is still free.
func withPreviousPort(address, previous string) string {
	host, _, _ := net.SplitHostPort(address)
	_, port, err := net.SplitHostPort(previous)
	if err != nil || !anyPort(address) {
		return address
	}
	l, err := net.Listen("tcp", net.JoinHostPort(host, port))
	if err != nil {
		return address
	}
	l.Close()
	return net.JoinHostPort(host, port)
}

func (n *Node) run(task func(ctx context.Context)) { n.tasks.Go(func() { task(n.ctx) }) }

// fail stops the node with a fatal error, which Err then returns.
func (n *Node) fail(err error) { n.cancel(err) }

// Failed returns a channel that is closed when the node stops. Err then returns the fatal error, or nil after a normal
// Close.
func (n *Node) Failed() <-chan struct{} { return n.ctx.Done() }

// Err returns the node's fatal error, or nil.
func (n *Node) Err() error {
	if err := context.Cause(n.ctx); err != nil && !errors.Is(err, context.Canceled) {
		return err
	}
	return nil
}

// Address returns the node's advertised gRPC address.
func (n *Node) Address() string { return n.address }

// Gossip returns the address that other nodes pass to --join.
func (n *Node) Gossip() string { return n.members.gossipAddress() }

// HTTP returns the URL of the node's HTTP server, such as http://127.0.0.1:8888, or "" if it has none.
func (n *Node) HTTP() string { return n.httpURL }

// Data returns the node's data directory.
func (n *Node) Data() string { return n.data.dir }

const requestTimeout = 5 * time.Second

// Close shuts the node down gracefully: it stops the workers, transfers leadership and notifies the other nodes. It
// is idempotent.
func (n *Node) Close() error {
	n.closeOnce.Do(func() {
		n.shuttingDown.Store(true)
		n.members.setTag(tagLeaving, "yes")
		if n.stopHTTP != nil {
			n.stopHTTP()
		}
		n.workers.Close()
		if n.Err() == nil {
			if err := n.handOver(); err != nil {
				n.log.Warn("could not transfer leadership; the other conductors will hold an election", "reason", err)
			}
		}
		n.closeErr = n.members.leave()
		n.stop()
	})
	return n.closeErr
}

// stop stops all components that have been started.
func (n *Node) stop() {
	n.cancel(nil)
	n.restClient.close()
	n.ownClient.close()
	if n.workers != nil {
		n.workers.Close()
	}
	n.closeConductor()
	if n.server != nil {
		n.server.Stop()
	}
	n.mu.Lock()
	for _, p := range n.peers {
		p.Close()
	}
	n.peers = nil
	n.mu.Unlock()
	if n.members != nil {
		n.members.close()
	}
	n.tasks.Wait()
	if n.data != nil {
		n.closeErr = cmp.Or(n.closeErr, n.data.db.Close())
	}
}
