package conductor

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// Streams is the transport for Raft traffic between conductors.
type Streams interface {
	net.Listener
	// Dial connects to a member of the Raft group. The connection must fail if a different node has taken over the
	// member's address. Raft requests do not name their recipient, so the wrong node could otherwise vote in the
	// member's place.
	Dial(to meta.Member, timeout time.Duration) (net.Conn, error)
}

// Config configures a Conductor.
type Config struct {
	// ID is the conductor's randomly generated Raft ID. It must stay the same for as long as the data in DB is used.
	ID string
	// DB stores the Raft votes, log and snapshots. It may also hold other data.
	DB      *storage.DB
	Streams Streams // the Conductor closes it on shutdown
	Log     *slog.Logger
	// Election is the initial value of Raft's election and heartbeat timeouts; 0 means 500 ms. Both timeouts double
	// once a leader is known, which halves the heartbeat traffic.
	Election time.Duration
	// AddressOf returns a member's current address, or "" if it is unknown. The address may have changed since the
	// member was added.
	AddressOf func(id string) string
}

// Conductor is one member of the Raft group that replicates the cluster state.
type Conductor struct {
	cfg             Config
	raft            *raft.Raft
	trans           *raft.NetworkTransport
	opened          chan struct{} // closed when the raft field is set or Open has failed
	transportClosed chan struct{} // closed once the transport is closed

	closeOnce sync.Once
	done      chan struct{} // closed when Close has begun
	shutdown  raft.Future   // completes once Raft has shut down

	// barrierTerm is the last Raft term in which Fresh waited successfully for all earlier log entries to be applied.
	// This wait is needed only once per term.
	barrierTerm atomic.Uint64
	// heartbeats is read-locked while Raft handles a heartbeat.
	heartbeats sync.RWMutex

	mu    sync.Mutex
	state *meta.State
	// index is the log index of the last applied command. It is reset to 0 when a snapshot is restored.
	index   uint64
	changed chan struct{} // closed on the next state change
	err     error         // the error that stopped the conductor

	suspended chan struct{} // closed while the conductor is suspended; guarded by mu
}

// Errors returned by Apply and Fresh.
var (
	// ErrNotLeader means that this conductor is not the Raft leader. Use Conductor.Leader to find out where to retry.
	ErrNotLeader = errors.New("this conductor is not the leader")
	// ErrUnsure means that the command may or may not have been applied. Retrying is safe, because commands are
	// deduplicated.
	ErrUnsure = errors.New("the outcome of the command is unknown")
)

// Open starts a conductor from the Raft state in cfg.DB. A conductor without stored state is idle until Bootstrap is
// called, or until a leader adds the conductor to its Raft group.
func Open(cfg Config) (*Conductor, error) {
	cfg.Election = cmp.Or(cfg.Election, 500*time.Millisecond)
	c := &Conductor{
		cfg: cfg, state: &meta.State{}, changed: make(chan struct{}), done: make(chan struct{}), opened: make(chan struct{}),
		transportClosed: make(chan struct{}), suspended: make(chan struct{}),
	}
	defer close(c.opened)
	logger := raftLogger(cfg.Log)
	tc := &raft.NetworkTransportConfig{
		Stream: streamLayer{cfg.Streams, c}, MaxPool: 3, Timeout: 10 * time.Second, Logger: logger,
		MsgpackUseNewTimeFormat: true,
		ServerAddressProvider:   resolver{c},
		// Disable pipelining, which can deadlock in raft v1.8.0. After a failed append, the library stops reading responses
		// but may keep sending. The sender then blocks forever, which stalls that follower and Close.
		MaxRPCsInFlight: 1,
	}
	c.trans = raft.NewNetworkTransportWithConfig(tc)
	rc := raft.DefaultConfig()
	rc.LocalID = raft.ServerID(cfg.ID)
	rc.Logger = logger
	rc.HeartbeatTimeout, rc.ElectionTimeout, rc.LeaderLeaseTimeout = cfg.Election, cfg.Election, cfg.Election
	// CommitTimeout is the longest delay before an idle follower learns of a commit. A long timeout is fine, because
	// Conductor.Apply notifies the followers immediately.
	rc.CommitTimeout = 2 * cfg.Election
	rc.SnapshotInterval, rc.SnapshotThreshold, rc.TrailingLogs = time.Minute, 200, 200
	rc.NoLegacyTelemetry = true
	var err error
	c.raft, err = raft.NewRaft(rc, (*stateMachine)(c), logStore{cfg.DB}, stableStore{cfg.DB, c.transportClosed},
		newSnapshotStore(cfg.DB), trackedTransport{c.trans, &c.heartbeats})
	if err != nil {
		c.closeTransport()
		return nil, fmt.Errorf("start conductor: %w", cmp.Or(c.Err(), err))
	}
	go c.watch(2 * cfg.Election)
	return c, nil
}

// trackedTransport lets Close wait for heartbeats. Raft handles them on the transport's goroutines, which its shutdown
// does not wait for, and a heartbeat with a new term writes to the DB.
type trackedTransport struct {
	*raft.NetworkTransport
	heartbeats *sync.RWMutex
}

// SetHeartbeatHandler implements raft.Transport.
func (t trackedTransport) SetHeartbeatHandler(handle func(raft.RPC)) {
	t.NetworkTransport.SetHeartbeatHandler(func(rpc raft.RPC) {
		t.heartbeats.RLock()
		defer t.heartbeats.RUnlock()
		handle(rpc)
	})
}

// watch runs in its own goroutine, and stops the conductor if the disk fails. Once a leader is known, watch also raises
// Raft's election timeout to the given value, which reduces the heartbeat traffic.
func (c *Conductor) watch(electionTimeout time.Duration) {
	ticker := time.NewTicker(electionTimeout / 20)
	defer ticker.Stop()
	for {
		select {
		case <-c.cfg.DB.Stopped():
			c.stop(c.cfg.DB.Err())
			return
		case <-c.done:
			return
		case <-ticker.C:
			if c.Leader().ID == "" {
				continue
			}
			ticker.Stop()
			rc := c.raft.ReloadableConfig()
			rc.HeartbeatTimeout, rc.ElectionTimeout = electionTimeout, electionTimeout
			if err := c.raft.ReloadConfig(rc); err != nil {
				c.cfg.Log.Warn("could not increase the election timeout", "reason", err)
			}
		}
	}
}

// closeTransport closes the transport, so that the conductor sends no more messages.
func (c *Conductor) closeTransport() {
	c.trans.CloseStreams()
	c.trans.Close()
	close(c.transportClosed)
}

// stop shuts the conductor down because of an error, which Err then returns.
func (c *Conductor) stop(cause error) {
	c.mu.Lock()
	c.err = cause
	c.mu.Unlock()
	if <-c.opened; c.raft == nil {
		return
	}
	c.cfg.Log.Error("this node's conductor has stopped; other conductors are not affected", "reason", cause)
	c.close()
}

func (c *Conductor) close() {
	c.closeOnce.Do(func() {
		close(c.done)
		c.closeTransport()
		c.shutdown = c.raft.Shutdown()
	})
}

// Close stops the conductor and waits until it no longer uses the DB. It is idempotent.
func (c *Conductor) Close() error {
	c.close()
	c.heartbeats.Lock() // Raft ignores the heartbeats that arrive from now on
	defer c.heartbeats.Unlock()
	return c.shutdown.Error()
}

// Err returns the error that stopped the conductor, or nil.
func (c *Conductor) Err() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.err
}

// State returns this conductor's local state, which may be stale. See Fresh.
func (c *Conductor) State() *meta.State {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.state
}

// Newer waits until the local state's version exceeds the given version, and returns that state.
func (c *Conductor) Newer(ctx context.Context, version uint64) (*meta.State, error) {
	for {
		c.mu.Lock()
		s, changed, err := c.state, c.changed, c.err
		c.mu.Unlock()
		if s.Version > version {
			return s, nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		case <-c.done:
			return nil, errors.Join(errors.New("this node's conductor has stopped"), err)
		}
	}
}

// Fresh returns a state that includes every acknowledged command (a linearizable read). It works only on the leader.
//
// The first call in each Raft term costs a write to the log. Later calls cost only a round of heartbeats.
func (c *Conductor) Fresh(ctx context.Context) (*meta.State, error) {
	term := c.raft.CurrentTerm()
	confirm := lazyFuture(func() raft.Future {
		if c.barrierTerm.Load() == term {
			return c.raft.VerifyLeader()
		}
		return c.raft.Barrier(enqueueTimeout(ctx))
	})
	if err := c.wait(ctx, confirm); err != nil {
		return nil, err
	}
	if c.raft.CurrentTerm() != term {
		return nil, ErrNotLeader
	}
	c.barrierTerm.Store(term)
	return c.State(), nil
}

// Apply commits a command. It works only on the leader. If it returns ErrUnsure, the same command can safely be
// retried, even on a new leader.
func (c *Conductor) Apply(ctx context.Context, cmd meta.Command) (meta.Answer, error) {
	b, err := cmd.Encode()
	if err != nil {
		return meta.Answer{}, err
	}
	var f raft.ApplyFuture
	if err := c.wait(ctx, lazyFuture(func() raft.Future {
		f = c.raft.Apply(b, enqueueTimeout(ctx))
		return f
	})); err != nil {
		return meta.Answer{}, err
	}
	// Append a no-op entry so that followers apply the command promptly. Followers learn of a commit only with the next
	// append.
	c.raft.Barrier(c.cfg.Election)
	r, ok := f.Response().(result)
	if !ok {
		return meta.Answer{}, fmt.Errorf("%w: %w", ErrUnsure, c.Err())
	}
	return r.answer, r.err
}

// enqueueTimeout returns how long to wait for Raft to enqueue a command.
func enqueueTimeout(ctx context.Context) time.Duration {
	if deadline, ok := ctx.Deadline(); ok {
		return max(time.Until(deadline), time.Millisecond)
	}
	return 10 * time.Second
}

// lazyFuture is a raft.Future that does not submit its operation until Error is called. This way, a timeout on the
// future also covers the submission, which can block on a slow disk.
type lazyFuture func() raft.Future

// Error implements raft.Future.
func (r lazyFuture) Error() error { return r().Error() }

// wait waits for a Raft operation to complete. It gives up if the conductor shuts down, because Raft may then never
// complete the operation.
func (c *Conductor) wait(ctx context.Context, f raft.Future) error {
	suspended := c.suspension()
	if isClosed(suspended) {
		return fmt.Errorf("%w: %w", ErrNotLeader, errSuspended)
	}
	answer := make(chan error, 1)
	go func() { answer <- f.Error() }()
	select {
	case err := <-answer:
		switch {
		case err == nil:
			return nil
		case errors.Is(err, raft.ErrNotLeader), errors.Is(err, raft.ErrRaftShutdown),
			errors.Is(err, raft.ErrLeadershipTransferInProgress):
			return fmt.Errorf("%w: %w", ErrNotLeader, err)
		}
		return fmt.Errorf("%w: %w", ErrUnsure, err)
	case <-ctx.Done():
		return fmt.Errorf("%w: %w", ErrUnsure, context.Cause(ctx))
	case <-suspended:
		return fmt.Errorf("%w: %w", ErrUnsure, errSuspended)
	case <-c.done:
		return fmt.Errorf("%w: this node's conductor has stopped", ErrUnsure)
	}
}

// Progress returns this conductor's position in the Raft log.
func (c *Conductor) Progress() meta.Progress {
	p := meta.Progress{ID: c.cfg.ID, Leads: c.Leads(), Applied: c.raft.AppliedIndex(), Voters: c.Members()}
	c.mu.Lock()
	p.Version, p.StateIndex = c.state.Version, c.index
	c.mu.Unlock()
	p.Entries = c.raft.LastIndex() // read last, so that it is never less than Applied
	p.Members = len(p.Voters)
	p.Member = slices.ContainsFunc(p.Voters, func(m meta.Member) bool { return m.ID == c.cfg.ID })
	if lastContact := c.raft.LastContact(); !p.Leads && !lastContact.IsZero() {
		p.Silent = time.Since(lastContact)
	}
	return p
}
