package node

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/peer"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/certs"
	"github.com/ramaworkshop/ramaworkshop/cluster/conductor"
	"github.com/ramaworkshop/ramaworkshop/cluster/link"
	"github.com/ramaworkshop/ramaworkshop/cluster/supervisor"
)

// Node is a running node.
type Node struct {
	cfg     Config
	log     *slog.Logger
	folder  *folder
	members *members
	address string // of its gRPC port, as others reach it
	page    string // the URL of its HTTP port
	clock   *clock

	server    *grpc.Server
	streams   *streams
	conductor *conductor.Conductor   // nil without that role
	current   atomic.Bool            // the conductor has caught up since it was started
	leaves    atomic.Bool            // the node is ending: others change the conductors
	workers   *supervisor.Supervisor // nil without that role
	secure    *tls.Config            // how it reaches others; nil without certificates
	web       *tls.Config            // how browsers reach it; nil where that is without TLS
	asks      asClient
	stopHTTP  func()                          // refuses new HTTP requests and waits for the running ones; nil without an HTTP port
	known     atomic.Pointer[conductor.State] // the last that its workers have followed

	ctx    context.Context // of everything that runs in the background
	cancel context.CancelCauseFunc
	tasks  sync.WaitGroup
	poke   chan struct{} // something has changed that tend may care for
	moved  chan struct{} // the same for monitor

	closing  sync.Once
	closeErr error

	mu    sync.Mutex
	peers map[string]*api.Client
}

// Open starts a node, which runs until Close. Whom it is to join may come later.
func Open(cfg Config) (*Node, error) {
	if err := cfg.check(); err != nil {
		return nil, err
	}
	n := &Node{cfg: cfg, log: cfg.Log, clock: newClock(), peers: map[string]*api.Client{}, poke: make(chan struct{}, 1)}
	n.moved = make(chan struct{}, 1)
	n.ctx, n.cancel = context.WithCancelCause(context.Background())
	if err := n.open(); err != nil {
		n.stop()
		return nil, err
	}
	return n, nil
}

// open starts what the node consists of. After an error stop ends what there is.
func (n *Node) open() (err error) {
	cfg := &n.cfg
	options := append(link.ServerOptions(), grpc.MaxRecvMsgSize(api.MaxMessage), grpc.MaxSendMsgSize(api.MaxMessage),
		grpc.WaitForHandlers(true)) // they use the folder
	if cfg.TLSDir != "" {
		server, out, err := certs.Node(cfg.TLSDir)
		if err != nil {
			return err
		}
		n.secure = out
		options = append(options, grpc.Creds(credentials.NewTLS(server)))
		if cfg.https {
			n.web = certs.Web(server)
		}
	}
	key, err := certs.Gossip(cfg.TLSDir, cfg.Encrypt)
	if err != nil {
		return err
	}
	n.server = grpc.NewServer(options...)
	var listener, page net.Listener
	defer func() {
		for _, l := range []net.Listener{listener, page} {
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
	// A port that is taken is told before a folder that is in use: whoever starts a second node sees how to.
	if !anyPort(cfg.RPC) {
		if listener, err = listen("--rpc", cfg.RPC); err != nil {
			return err
		}
	}
	if cfg.HTTP != "" {
		if page, err = listen("--http", cfg.HTTP); err != nil {
			return err
		}
	}
	if n.folder, err = openFolder(cfg.Data, cfg.Name); err != nil {
		return err
	}
	was := n.folder.who()
	cfg.Bind = again(cfg.Bind, was.Bind)
	if listener == nil {
		if listener, err = listen("--rpc", again(cfg.RPC, was.RPC)); err != nil {
			return err
		}
	}
	n.address = listener.Addr().String()
	if n.members, err = openMembers(cfg, n.folder.who(), n.address, key); err != nil {
		return err
	}
	if host, port, _ := net.SplitHostPort(n.address); net.ParseIP(host).IsUnspecified() {
		own, _, _ := net.SplitHostPort(n.members.gossip()) // which Serf has found
		n.address = net.JoinHostPort(own, port)
		n.members.set(tagRPC, n.address)
	}
	err = n.folder.change(func(i *identity) { i.Bind, i.RPC = n.members.gossip(), listener.Addr().String() })
	if err != nil {
		return err
	}
	n.streams = newStreams(n, n.address)
	if cfg.has(RoleConductor) {
		n.conductor, err = conductor.Open(conductor.Config{
			ID: n.folder.who().ID, DB: n.folder.db, Streams: n.streams, Log: n.log, Election: cfg.Election,
			AddressOf: n.members.addressOf,
		})
		if err != nil {
			return err
		}
	}
	if cfg.has(RoleSupervisor) {
		n.workers = supervisor.New(supervisor.Config{
			Command: cfg.Worker, Log: n.log, Incarnation: n.folder.incarnation,
		})
		n.run(n.follow)
		n.run(n.monitor)
	}
	api.Register(n.server, n, n.mayCall)
	n.streams.register(n.server)
	n.tasks.Go(func() { n.server.Serve(listener) })
	if page != nil {
		n.serveHTTP(page)
	}
	n.run(n.watchMembers)
	n.run(n.join)
	n.run(n.tend)
	return nil
}

func anyPort(address string) bool { return strings.HasSuffix(address, ":0") }

// again is an address with the port that it had before, where any port will do and that one is free.
func again(address, before string) string {
	host, _, _ := net.SplitHostPort(address)
	_, port, err := net.SplitHostPort(before)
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

// fail ends the node because of an error, which Failed tells.
func (n *Node) fail(err error) { n.cancel(err) }

// Failed is closed when the node cannot go on, or is closed; Err says why.
func (n *Node) Failed() <-chan struct{} { return n.ctx.Done() }

// Err returns why the node cannot go on, nil while it can.
func (n *Node) Err() error {
	if err := context.Cause(n.ctx); err != nil && !errors.Is(err, context.Canceled) {
		return err
	}
	return nil
}

// Address is where its questions are answered, Gossip where other nodes find it.
func (n *Node) Address() string { return n.address }

// Gossip is the address for --join of other nodes.
func (n *Node) Gossip() string { return n.members.gossip() }

// HTTP is where its pages are, as in http://127.0.0.1:8888, "" without any.
func (n *Node) HTTP() string { return n.page }

// Data is the folder of its data.
func (n *Node) Data() string { return n.folder.dir }

const patience = 5 * time.Second

// Close lets the workers finish, hands over what the node leads, tells the others, and ends. It may be called twice.
func (n *Node) Close() error {
	n.closing.Do(func() {
		n.leaves.Store(true)
		n.members.set(tagLeaving, "yes")
		if n.stopHTTP != nil {
			n.stopHTTP()
		}
		if n.workers != nil {
			n.workers.Close()
		}
		if n.conductor != nil && n.Err() == nil {
			if err := n.resign(); err != nil {
				n.log.Warn("the other conductors may wait for this one", "reason", err)
			}
		}
		n.closeErr = n.members.leave()
		n.stop()
	})
	return n.closeErr
}

// resign has this conductor removed, so that the others need not wait for it. When all end, nobody is removed: they
// come back as they were.
func (n *Node) resign() error {
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	for n.isMember() && n.othersStay() {
		var err error
		if n.conductor.Leads() {
			err = n.conductor.HandOver(ctx)
		} else if _, err = n.Leave(ctx, &api.Leaver{ID: n.folder.who().ID}); err == nil {
			return nil
		}
		if ctx.Err() != nil {
			return err
		}
		time.Sleep(50 * time.Millisecond)
	}
	return nil
}

// othersStay reports whether there are other conductors that do not end, too.
func (n *Node) othersStay() bool {
	return slices.ContainsFunc(n.conductor.Members(), func(m conductor.Member) bool {
		return m.ID != n.folder.who().ID && n.isAlive(m.ID)
	})
}

// stop ends everything that runs, whatever there is.
func (n *Node) stop() {
	n.cancel(nil)
	n.asks.close()
	if n.workers != nil {
		n.workers.Close()
	}
	if n.conductor != nil {
		n.conductor.Close()
	}
	if n.streams != nil {
		n.streams.Close()
	}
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
	if n.folder != nil {
		n.closeErr = cmp.Or(n.closeErr, n.folder.db.Close())
	}
}

var errEnded = errors.New("this node has ended")

// peer returns a client of another node.
func (n *Node) peer(address string) (*api.Client, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.peers == nil {
		return nil, errEnded
	}
	if c := n.peers[address]; c != nil {
		return c, nil
	}
	c, err := api.Dial(address, n.secure, n.sign()...)
	if err == nil {
		n.peers[address] = c
	}
	return c, err
}

// onlyNodes are the calls that clients may not make.
const onlyNodes = "Vouch Leave " + raftService

// mayCall refuses nodes of other clusters, and clients what only nodes may do. Without certificates everybody on this
// machine is let in.
func (n *Node) mayCall(ctx context.Context, method string) error {
	if err := n.isOurs(ctx); err != nil {
		return err
	}
	if n.secure == nil || !strings.Contains(onlyNodes, method) {
		return nil
	}
	if p, ok := peer.FromContext(ctx); ok {
		if t, ok := p.AuthInfo.(credentials.TLSInfo); ok && certs.IsNode(t.State.PeerCertificates[0]) {
			return nil
		}
	}
	return fmt.Errorf("only nodes may call %s", method)
}
