package worker

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/link"
	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/depot"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/remote"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/trace"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// Config configures a Worker.
type Config struct {
	Instance uint64 // the module's instance number
	// Identity identifies the module instance. This worker sends it when connecting to the module's other workers and
	// replicas, so that they can refuse a connection that is meant for another instance.
	Identity client.Identity
	// Worker is this worker's number, and Workers is the number of workers. Thread t runs in worker t % Workers.
	Worker, Workers int
	// Incarnation distinguishes this process from the worker's earlier processes. It increases each time the worker
	// restarts.
	Incarnation uint64
	// Dir is the worker's data directory.
	Dir string
	// Memory is the worker's memory budget.
	Memory Budget
	// RowCache is the result of KeepHeadroom. If it is nil, the worker has a cache of a fixed size.
	RowCache *pstate.EncodedCache
	// Term provides a replicated worker's storage for one Raft term. If Term is set, Dir is ignored.
	Term *Term
	// Provisional is set if the update that created the instance may still be rolled back. The worker then accepts
	// connections, but runs no events until client.Place shows that the update is final.
	Provisional bool
	// Pending holds the catalogs of mirrored modules that have yet to be restored, by name.
	Pending map[string][]byte
	// The Where field looks up the addresses of workers, both of this module and of other modules.
	Where client.Map
	// Dial connects to the address of a worker.
	Dial func(ctx context.Context, addr string) (link.Conn, error)
	// Print receives the output of dataflow code, and Report receives connection errors.
	Print  func(text string)
	Report func(error)
	// Warn, if set, receives the reports about NoAck appends that are delayed or lost.
	Warn func(text string)
	// Failed, if set, is called whenever an attempt to process a record or a microbatch fails. See task.Env.
	Failed func(task.FailedAttempt)
	// SaveMetadata, if set, is called once to store the result of Worker.ModuleMetadata. A later update of the module
	// is checked for compatibility against this metadata.
	SaveMetadata func(ctx context.Context, metadata []byte) error
	// Expose routes the worker's incoming connections to the given host, so that Restore can receive a backup.
	// Expose(nil) ends the routing.
	Expose func(*link.Host)
}

// Worker runs a subset of a module's task threads in one process.
type Worker struct {
	cfg    Config
	module string
	engine *engine.Cluster
	others *client.Cluster
	host   *link.Host
	peers  []*peer // indexed by worker number; nil for this worker
	part   engine.Part
	sum    uint64
	began  time.Time
	// release lets the task threads run. It is idempotent.
	release func()

	results *task.Results
	inboxes map[inboxID]*inbox // for the queues of the local threads

	outbox outbox
	// launched is closed when part is set.
	launched chan struct{}
	// allDraining is set while this worker finishes its records together with all other workers of the module.
	allDraining atomic.Bool

	mu      sync.Mutex
	clients map[*remote.Conn]*link.Link
	copies  map[*outgoingCopy]bool
	leaving bool

	options appliedOptions

	alive      context.Context
	cancel     context.CancelFunc
	goroutines sync.WaitGroup
}

// Start opens the worker's data and starts its task threads. To make the worker reachable, the caller must pass
// incoming connections to [Worker.Host].
func Start(ctx context.Context, cfg Config, m *engine.Module, l engine.Launch) (*Worker, error) {
	w := &Worker{
		cfg: cfg, module: m.Name, peers: make([]*peer, cfg.Workers), clients: map[*remote.Conn]*link.Link{},
		copies: map[*outgoingCopy]bool{}, began: time.Now(), launched: make(chan struct{}),
	}
	w.alive, w.cancel = context.WithCancel(context.Background())
	w.outbox.w, w.outbox.lanes = w, map[partitionID]*lane{}
	w.host = link.New(link.Options{
		Self: link.Peer{ID: client.WorkerID(cfg.Instance, cfg.Worker), Incarnation: cfg.Incarnation},
		Dial: cfg.Dial, Accept: w.accept, Report: cfg.Report,
	})
	w.others = client.New(cfg.Where, w.host)
	// Close w.others if ctx is canceled. This interrupts the launch below, which may be waiting for another module.
	defer context.AfterFunc(ctx, w.disconnect)()
	elsewhere := &otherModules{w: w}
	config := engine.Config{
		Dir: cfg.Dir, Seed: rand.Uint64(), Print: cfg.Print, Elsewhere: elsewhere, Transport: w.newTransport,
		First: cfg.Incarnation << 13, Failed: cfg.Failed, Epoch: depot.NewEpoch(w.began.UnixMilli(), rand.Uint64()),
	}
	hold := make(chan struct{})
	w.release = sync.OnceFunc(func() {
		if err := w.engine.MarkFinal(m.Name); err != nil {
			cfg.Report(err)
		}
		close(hold)
	})
	if cfg.Provisional {
		config.Hold = hold
	}
	cfg.Memory.setLimits(&config, w.useBudget(l.Threads), cfg.RowCache)
	var err error
	if cfg.Term != nil {
		var options []engine.Option
		options, err = w.loadOptions()
		config.Store, config.Spill, l.Options = cfg.Term.Store, cfg.Term.Spill, slices.Concat(l.Options, options)
	}
	if err == nil {
		w.engine, err = openEngine(ctx, config)
	}
	if err == nil {
		err = w.outbox.resume(m)
	}
	if err == nil {
		err = elsewhere.launch(ctx, m, l)
	}
	if err == nil {
		w.part, err = w.engine.Part(m.Name)
	}
	if err != nil {
		return nil, errors.Join(err, w.Close())
	}
	close(w.launched)
	w.sum = w.part.Program.Sum()
	w.goroutines.Go(w.watchPeers)
	if cfg.SaveMetadata != nil {
		w.goroutines.Go(w.saveMetadata)
	}
	return w, nil
}

// dirLockTimeout is how long a restarted worker waits for the old process to exit and unlock the data directory.
const dirLockTimeout = 20 * time.Second

// openEngine starts the engine. It waits while the worker's previous process still has the data directory locked. That
// can happen after an outage, when the node stops the old process and starts the new one at the same time.
func openEngine(ctx context.Context, cfg engine.Config) (*engine.Cluster, error) {
	return retryWhileLocked(ctx, func() (*engine.Cluster, error) { return engine.New(cfg) })
}

// OpenStore opens the store in the worker's data directory. It waits while the worker's previous process has the
// directory locked.
func (cfg Config) OpenStore(ctx context.Context) (*storage.DB, error) {
	return retryWhileLocked(ctx, func() (*storage.DB, error) { return storage.Open(cfg.Memory.storeOptions(cfg.Dir)) })
}

func retryWhileLocked[T any](ctx context.Context, open func() (*T, error)) (*T, error) {
	for deadline := time.Now().Add(dirLockTimeout); ; {
		c, err := open()
		if !errors.Is(err, storage.ErrInUse) || time.Now().After(deadline) {
			return c, err
		}
		select {
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		case <-time.After(20 * time.Millisecond):
		}
	}
}

// newTransport returns the transport that carries messages to the module's other workers.
func (w *Worker) newTransport(p *task.Program) task.Transport {
	t := &remote.Threads{Self: w.cfg.Worker, Conns: make([]*remote.Conn, w.cfg.Workers)}
	for i := range w.peers {
		if i != w.cfg.Worker {
			w.peers[i] = &peer{w: w, i: i}
			w.peers[i].conn = remote.NewConn(p, w.peers[i].send, w.fromPeer)
			w.peers[i].conn.OnThrottle = w.throttle
			w.peers[i].conn.NumberCallsFrom(rand.Uint64N(1 << 48))
			t.Conns[i] = w.peers[i].conn
		}
	}
	migrates := func(d task.Depot) bool { return d.Migration != nil }
	if w.cfg.Workers > 1 && slices.ContainsFunc(p.Depots, migrates) {
		return forwardingTransport{t, outboxSender{&w.outbox, w.module, p, w.others.Assume(w.module, p)}}
	}
	return t
}

// fromPeer passes a message from another worker of the module to its task.
func (w *Worker) fromPeer(m task.Message) {
	if task.Unawaited(m) {
		w.part.Send(m) // unlike Deliver, this works after the threads have stopped
	} else {
		w.part.Deliver(m)
	}
}

func (w *Worker) warn(text string) {
	if w.cfg.Warn != nil {
		w.cfg.Warn(text)
	}
}

// Part returns the part of the module that runs in this worker.
func (w *Worker) Part() engine.Part { return w.part }

// Stopped returns a channel that is closed when a disk write fails. Call Cause for the error.
func (w *Worker) Stopped() <-chan struct{} { return w.engine.Stopped() }

// Cause returns the disk error that stopped the worker.
func (w *Worker) Cause() error { return w.engine.Cause() }

// isDefunct reports whether the worker is closed or has lost its leadership. Such a worker must send nothing, not even
// errors, so that clients treat it as crashed and retry.
func (w *Worker) isDefunct() bool {
	return w.alive.Err() != nil || w.cfg.Term != nil && w.cfg.Term.Alive.Err() != nil
}

// Host returns the host that accepts links to this worker.
func (w *Worker) Host() *link.Host { return w.host }

// accept validates the greeting of an incoming link and returns the link's handler.
func (w *Worker) accept(l *link.Link, greeting []byte) (link.Handler, error) {
	var hello client.Greeting
	if err := json.Unmarshal(greeting, &hello); err != nil {
		return nil, fmt.Errorf("invalid worker handshake: %w", err)
	}
	if hello.Module != w.module || hello.Instance != w.cfg.Instance {
		return nil, fmt.Errorf("this worker runs module %s (instance %d), not module %s (instance "+
			"%d)", w.module, w.cfg.Instance,
			hello.Module, hello.Instance)
	}
	if hello.Metadata {
		w.goroutines.Go(func() { w.sendMetadata(l) })
		return discardHandler{}, nil
	}
	if hello.Busy {
		w.goroutines.Go(func() { w.sendBusy(l) })
		return discardHandler{}, nil
	}
	if hello.Check != nil {
		return ServeCheck(w.alive, &w.goroutines, l, FileChecker(w.engine.Scrub), nil), nil
	}
	if hello.Telemetry {
		w.goroutines.Go(func() { w.sendTelemetry(l) })
		return discardHandler{}, nil
	}
	if hello.Trace != nil {
		w.goroutines.Go(func() { w.sendTraces(l, *hello.Trace) })
		return discardHandler{}, nil
	}
	if hello.Profile != "" {
		ctx, cancel := context.WithCancel(w.alive)
		w.goroutines.Go(func() {
			defer cancel()
			w.sendProfile(ctx, l, hello)
		})
		return cancelHandler{cancel: cancel}, nil
	}
	if hello.Backup {
		return w.acceptBackup(l), nil
	}
	if hello.Copy != nil {
		return w.startCopy(l, hello)
	}
	if hello.Worker == nil {
		requests := newRequestHandler(w, l)
		conn := remote.NewConn(w.part.Program, func(b []byte) error {
			if w.isDefunct() {
				return nil
			}
			return l.Send(b)
		}, requests.deliver)
		w.mu.Lock()
		w.clients[conn] = l
		leaving := w.leaving
		w.mu.Unlock()
		err := l.Send(task.EncodeCatalog(nil, w.part.Program))
		if leaving && !w.serves(l) {
			conn.Hold()
		}
		return &caller{w, conn, requests}, err
	}
	i := *hello.Worker
	switch {
	case i < 0 || i >= len(w.peers) || w.peers[i] == nil:
		return nil, fmt.Errorf("unexpected connection from worker %d to worker %d (number of workers in the module: "+
			"%d)", i, w.cfg.Worker, w.cfg.Workers)
	case hello.Sum != w.sum:
		return nil, fmt.Errorf("module %s has different definitions in worker %d and worker %d, although the source code "+
			"is the same. Declare the module's objects in a fixed order. For example, do not declare them in a loop over a "+
			"Go map, because map iteration order is random", w.module, i, w.cfg.Worker)
	}
	return w.peers[i].accept(l.Peer().Incarnation, hello.Redial)
}

func (w *Worker) saveMetadata() {
	metadata, err := w.ModuleMetadata(w.alive)
	if err == nil {
		err = w.cfg.SaveMetadata(w.alive, metadata)
	}
	if err != nil && !w.isDefunct() {
		w.cfg.Report(err)
	}
}

// sendMetadata sends the module's metadata to a client that is preparing an update.
func (w *Worker) sendMetadata(l *link.Link) {
	metadata, err := w.ModuleMetadata(w.alive)
	b, err := task.EncodeAnswer(nil, task.Answered{V: metadata}, err)
	if err == nil {
		err = l.Send(b)
	}
	if err != nil {
		w.cfg.Report(err)
	}
}

// sendBusy sends a report of the blocked task threads.
func (w *Worker) sendBusy(l *link.Link) {
	b, _ := json.Marshal(w.part.Busy(client.LongTurn)) // cannot fail
	if err := l.Send(b); err != nil {
		w.cfg.Report(err)
	}
}

// sendTraces sends the trace of rec, or the latest traces if rec is the zero value.
func (w *Worker) sendTraces(l *link.Link, rec trace.Record) {
	reply := telemetry.Traced{Worker: w.cfg.Worker}
	if rec == (trace.Record{}) {
		reply.Traces = w.part.Traces.All()
	} else {
		reply.Traces = []trace.Trace{w.part.Traces.Of(rec)}
	}
	b, _ := json.Marshal(reply) // cannot fail
	if err := l.Send(b); err != nil {
		w.cfg.Report(err)
	}
}

// sendProfile sends a profile of this process.
func (w *Worker) sendProfile(ctx context.Context, l *link.Link, hello client.Greeting) {
	profile, err := telemetry.Profile(ctx, hello.Profile, hello.Lasts)
	if ctx.Err() != nil {
		return
	}
	b, err := task.EncodeAnswer(nil, task.Answered{V: profile}, err)
	if err == nil {
		err = l.Send(b)
	}
	if err != nil {
		w.cfg.Report(err)
	}
}

// discardHandler is a link handler that ignores all messages.
type discardHandler struct{}

func (discardHandler) Receive(*link.Link, [][]byte) {}
func (discardHandler) Gone(*link.Link, error)       {}

// cancelHandler ignores all messages, and cancels a request when its client has gone.
type cancelHandler struct {
	discardHandler
	cancel func()
}

// Gone implements link.Handler.
func (c cancelHandler) Gone(*link.Link, error) { c.cancel() }

// A caller is the handler for one incoming link, from a client or from another worker.
type caller struct {
	w    *Worker
	conn *remote.Conn
	// The requests handler keeps a client's requests within the worker's memory budget. It is nil if the caller is
	// another worker of the module.
	requests *requestHandler
}

// Receive implements link.Handler.
func (c *caller) Receive(l *link.Link, messages [][]byte) {
	for _, b := range messages {
		if c.requests != nil {
			c.requests.size.Store(int64(len(b)))
		}
		if err := c.conn.Receive(b); err != nil {
			l.Close()
			c.Gone(l, err)
			return
		}
	}
}

// Gone implements link.Handler.
func (c *caller) Gone(_ *link.Link, cause error) {
	c.w.mu.Lock()
	_, client := c.w.clients[c.conn]
	delete(c.w.clients, c.conn)
	c.w.mu.Unlock()
	if client {
		c.conn.Gone(cause)
	} else {
		c.conn.Lost(fmt.Errorf("%w (%w)", task.ErrLost, cause))
	}
}

// watchPeers watches the module's placement and connects to the other workers whenever they start or move.
func (w *Worker) watchPeers() {
	version := uint64(0)
	settled := false
	for w.alive.Err() == nil && !(settled && w.cfg.Workers == 1) {
		place, err := w.others.Place(w.alive, w.module, version)
		if err != nil {
			w.pause()
			continue
		}
		version = place.Version
		if place.Instance != w.cfg.Instance {
			continue
		}
		if !place.Provisional {
			w.release()
		}
		missing := func(w client.Worker) bool { return w.Address == "" }
		if !settled && !place.Provisional && !slices.ContainsFunc(place.Workers, missing) {
			if err := w.engine.Settle(w.module); err != nil {
				w.cfg.Report(err)
			}
			settled = true
		}
		for i, p := range w.peers {
			if p != nil && i < len(place.Workers) && place.Workers[i].Address != "" {
				p.setLocation(place.Workers[i])
			}
		}
	}
}

func (w *Worker) pause() {
	select {
	case <-w.alive.Done():
	case <-time.After(50 * time.Millisecond):
	}
}

// notifyPeerLost notifies every task of the module that messages to a peer may have been lost.
//
// Even tasks on other workers that already know of the peer's crash are notified, because this worker may have
// forwarded more of their events to the dead peer since then.
func (w *Worker) notifyPeerLost() {
	for t := range w.part.Program.Tasks {
		w.part.Deliver(&task.Broken{Task: t})
	}
}

// ModuleMetadata returns the running module's metadata, such as its schemas. It is used to check whether an update is
// compatible.
func (w *Worker) ModuleMetadata(ctx context.Context) ([]byte, error) {
	return w.engine.ModuleMetadata(ctx, w.module)
}
