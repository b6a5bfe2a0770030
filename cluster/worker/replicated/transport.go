package replicated

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/link"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/engine/replica"
)

// transport manages a replica's network links: those to the other replicas, and those from clients that subscribe to
// leader announcements.
type transport struct {
	r    *Replica
	host *link.Host

	mu          sync.Mutex
	routes      map[route]*outgoing
	subscribers map[*link.Link]bool
	announced   []byte
}

// route identifies one of the two links to another replica. Log entries and snapshots use the bulk link, so that they
// do not delay heartbeats on the other link.
type route struct {
	replica uint64
	bulk    bool
}

type outgoing struct {
	t *transport
	route
	address string
	link    *link.Link
}

const (
	// maxQueuedBytes limits the unacknowledged bytes on a link. At the limit, new messages are dropped. That is safe,
	// because Raft retransmits them.
	maxQueuedBytes = 16 << 20
	// redialDelay is the delay before reconnecting to a replica.
	redialDelay = 100 * time.Millisecond
)

func newTransport(r *Replica) *transport {
	cfg := r.cfg.Worker
	t := &transport{r: r, routes: map[route]*outgoing{}, subscribers: map[*link.Link]bool{}}
	t.host = link.New(link.Options{
		Self: link.Peer{ID: client.ReplicaID(cfg.Instance, cfg.Worker, r.cfg.ID), Incarnation: cfg.Incarnation},
		Dial: cfg.Dial, Accept: t.accept, Report: cfg.Report, Batched: true,
	})
	return t
}

// connect opens links to the other replicas. It closes the links to replicas that have been removed or have changed
// their address.
func (t *transport) connect(replicas []meta.Replica) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for to, o := range t.routes {
		if !slices.ContainsFunc(replicas, func(r meta.Replica) bool { return r.ID == to.replica && r.Address == o.address }) {
			o.link.Close()
			delete(t.routes, to)
		}
	}
	for _, r := range replicas {
		for _, to := range []route{{r.ID, false}, {r.ID, true}} {
			if r.ID != t.r.cfg.ID && r.Address != "" && t.routes[to] == nil {
				t.routes[to] = &outgoing{t: t, route: to, address: r.Address}
				t.routes[to].dial()
			}
		}
	}
}

// dial opens the link. The caller must hold o.t.mu.
func (o *outgoing) dial() {
	cfg := &o.t.r.cfg
	hello, _ := json.Marshal(client.Greeting{ // cannot fail
		Module: cfg.Module.Name, Instance: cfg.Worker.Instance, Replica: cfg.ID,
		Identity: cfg.Worker.Identity,
	})
	o.link = o.t.host.Dial(o.address, client.ReplicaID(cfg.Worker.Instance, cfg.Worker.Worker, o.replica), hello, o)
}

// Receive implements link.Handler. It does nothing, because this link is used only for sending. The other replica
// responds over separate links.
func (*outgoing) Receive(*link.Link, [][]byte) {}

// Gone implements link.Handler.
func (o *outgoing) Gone(*link.Link, error) {
	time.AfterFunc(redialDelay, func() {
		o.t.mu.Lock()
		defer o.t.mu.Unlock()
		if o.t.routes[o.route] == o {
			o.dial()
		}
	})
}

// send sends a Raft message. It drops the message and returns false if the link is disconnected or its queue is full.
func (t *transport) send(m replica.Message) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	o := t.routes[route{m.To, m.Bulk}]
	return o != nil && o.link.Connected() && o.link.Waiting() < maxQueuedBytes && o.link.Send(m.Data) == nil
}

// A notice is a message between replicas that is shorter than any Raft message.
const (
	noticeLeaving = "l" // the sender is shutting down, or is a leader that stops its Worker
	noticeStopped = "s" // the leader's Worker has stopped, and its replica keeps running
)

// notify sends a notice to the other replicas.
func (t *transport) notify(notice string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for to, o := range t.routes {
		if !to.bulk {
			_ = o.link.Send([]byte(notice)) // it fails only if the replica is gone
		}
	}
}

// requestDigest asks another replica for a digest of its data as of the given checkpoint. The digest covers only the
// checkpoint's key range.
func (t *transport) requestDigest(ctx context.Context, to meta.Replica, checkpoint uint64) client.Checked {
	cfg := &t.r.cfg
	return client.AskCheck(ctx, t.host, to.Address, client.ReplicaID(cfg.Worker.Instance, cfg.Worker.Worker, to.ID),
		client.Greeting{
			Module: cfg.Module.Name, Instance: cfg.Worker.Instance, Identity: cfg.Worker.Identity,
			Check: &client.Check{Digest: checkpoint},
		})
}

// announce sends an announcement to all subscribers, and saves it for clients that subscribe later.
func (t *transport) announce(a client.Announcement) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.announced, _ = json.Marshal(a) // cannot fail
	for l := range t.subscribers {
		_ = l.Send(t.announced) // it fails only if the subscriber is gone
	}
}

func (t *transport) accept(l *link.Link, greeting []byte) (link.Handler, error) {
	var hello client.Greeting
	switch err := json.Unmarshal(greeting, &hello); {
	case err != nil:
		return nil, fmt.Errorf("invalid replica handshake: %w", err)
	case hello.Module != t.r.cfg.Module.Name:
		return nil, fmt.Errorf("this replica belongs to module %s, not %s", t.r.cfg.Module.Name, hello.Module)
	case hello.Check != nil:
		return t.r.serveCheck(l, *hello.Check), nil
	case hello.Telemetry:
		return subscriber{t}, t.sendUsage(l)
	// The caller is another replica. client.Identity.Admit has already checked that the caller has a node certificate.
	case hello.Replica != 0:
		t.r.leavers.Delete(hello.Replica) // it may have restarted
		return incoming{t.r, hello.Replica}, nil
	case !hello.Subscribe:
		return nil, errors.New("invalid replica handshake: it contains no request for a replica")
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.subscribers[l] = true; t.announced != nil {
		return subscriber{t}, l.Send(t.announced)
	}
	return subscriber{t}, nil
}

type subscriber struct{ t *transport }

// Receive implements link.Handler.
func (subscriber) Receive(*link.Link, [][]byte) {}

// Gone implements link.Handler.
func (s subscriber) Gone(l *link.Link, _ error) {
	s.t.mu.Lock()
	defer s.t.mu.Unlock()
	delete(s.t.subscribers, l)
}

// incoming is the handler of a link from another replica.
type incoming struct {
	r    *Replica
	from uint64
}

// Receive implements link.Handler.
func (in incoming) Receive(l *link.Link, messages [][]byte) {
	var err error
	in.r.driver.do(func(n *replica.Node, now int64) {
		for i := 0; i < len(messages) && err == nil; i++ {
			switch string(messages[i]) {
			case noticeLeaving:
				in.r.leavers.Store(in.from, true)
				select {
				case in.r.newLeaver <- struct{}{}:
				default:
				}
			case noticeStopped:
				in.r.leavers.Delete(in.from)
				if in.r.leadCtx.Err() != nil {
					in.r.leaderLeft()
				}
			default:
				err = n.Step(now, messages[i])
			}
		}
	})
	if err != nil {
		in.r.cfg.Worker.Report(fmt.Errorf("replica %d: %w", in.from, err))
		l.Close()
	}
}

// TryReceive implements link.Immediate.
func (in incoming) TryReceive(l *link.Link, message []byte) bool {
	in.Receive(l, [][]byte{message})
	return true
}

// Gone implements link.Handler.
func (in incoming) Gone(_ *link.Link, cause error) {
	if s, _ := in.r.driver.watch(); errors.Is(cause, link.ErrClosed) && s.leader == in.from &&
		in.r.leadCtx.Err() != nil {
		in.r.leaderLeft()
	}
}

func (t *transport) close() {
	t.connect(nil)
	t.host.Close()
}
