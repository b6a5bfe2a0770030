package replicated

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/link"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/worker"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/replica"
	"github.com/ramaworkshop/ramaworkshop/internal/durable"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// Config configures a replica.
type Config struct {
	ID uint64
	// Worker configures the worker that runs while this replica is the leader.
	//
	// Its Dir and Incarnation fields describe the replica itself. The worker gets its own incarnation in each Raft
	// term.
	Worker worker.Config
	Module *engine.Module
	Launch engine.Launch
	// Fill, if set, loads the initial data of a new replica group, from a backup or from another instance. It writes
	// the data through cfg.Term. When Fill calls onPrepared, the leader reports the state meta.Prepared. The Worker
	// starts after Fill has returned and the Run channel has been closed.
	Fill func(ctx context.Context, cfg worker.Config, onPrepared func()) error
	Run  <-chan struct{}
	// Leads is called whenever the replica's leadership changes. It must not block.
	Leads func(meta.Leadership)
	// Started, if set, is called after each Worker starts. It returns a cleanup function, which is called when that
	// Worker stops.
	Started func(*worker.Worker) (cleanup func())
	// Each group has a replica that should normally lead (see meta.Preferred). Rebalance is how long that replica must
	// stay caught up before it gets the leadership back. For worker n, the default is 30 + 5*n seconds, so that a
	// module's leaders move one at a time.
	Rebalance time.Duration
	// Health, if set, is called whenever the health of the running replica changes.
	Health func(meta.Health)
	// CheckEvery is the pause between background checks of this replica's files. The leader also compares the data of
	// all replicas, with a pause of 2*CheckEvery.
	CheckEvery time.Duration
	// KeepLog is how many bytes of applied log entries are kept for replicas that fall behind (see replica.Config).
	KeepLog int64
}

// Group is the part of the cluster state that concerns one worker's replicas.
type Group struct {
	Replicas []meta.Replica
	// Steady is set if the module's state is Running, so no launch, update or scaling is in progress.
	Steady bool
	// Copying is set while a scaling operation copies data into or out of the group. The operation fails if the leader
	// changes during the copy.
	Copying bool
	// Provisional is the value for worker.Config.Provisional.
	Provisional bool
	// Abandoned reports whether the scaling operation that created the given instance is known to have failed.
	Abandoned func(instance uint64) bool
	// Options are the module's dynamic options.
	Options []engine.Option
	// Impaired lists the nodes that have disk or network faults, according to this replica's node.
	Impaired meta.Impairments
}

// Replica is one running member of a worker's replica group.
type Replica struct {
	cfg       Config
	db        *storage.DB
	driver    *driver
	transport *transport
	server    link.Switch
	// reset is the meta.Reset that this replica applied at startup, if any. A Reset rebuilds the replica group after a
	// loss of quorum.
	reset meta.Reset

	// Both contexts are canceled when the replica fails or is closed. leadCtx is also canceled by Leave.
	alive, leadCtx context.Context
	fail           context.CancelCauseFunc
	leave          context.CancelFunc
	// peersStay is true if the rest of the group keeps running while this replica stops (see Leave).
	//
	// stuckErr is sched.ErrEndless if a Worker has a stuck thread.
	//
	// leadDone is closed when the replica will run no more Workers.
	peersStay bool
	stuckErr  error
	leadDone  chan struct{}
	// leaderGone is canceled when the leader disconnects during a shutdown. If the whole group is stopping, a follower
	// waits for this before it exits.
	leaderGone context.Context
	// leavers has the IDs of the replicas that have reported their shutdown as its keys.
	leavers sync.Map
	// newLeaver is signaled after an ID has been added to leavers.
	newLeaver  chan struct{}
	leaderLeft context.CancelFunc
	closeOnce  sync.Once

	// The checks field tracks the background goroutines that scan the store for damage and compare the replicas' data.
	checks sync.WaitGroup
	compareState

	mu           sync.Mutex
	group        Group
	groupChanged chan struct{} // closed when the group or the replica's health changes
}

// ErrStorage means that a replica cannot use its disk. The other replicas are not affected.
var ErrStorage = errors.New("cannot write the replica's data")

// ErrReset means that the replica has stopped so that it can restart as the only voter of a rebuilt Raft group.
var ErrReset = errors.New(meta.RestartsToRebuild)

var (
	errClosed = errors.New("the replica is closed")

	openedKey  = storage.ReplicaKey("opened")
	damagedKey = storage.ReplicaKey("damaged")
)

// Start opens a replica's directory and joins its group. An error that matches replica.ErrDamaged means that the
// replica has to be replaced.
func Start(ctx context.Context, cfg Config, g Group) (*Replica, error) {
	at := slices.IndexFunc(g.Replicas, func(r meta.Replica) bool { return r.ID == cfg.ID })
	if at < 0 {
		return nil, fmt.Errorf("replica %d is no longer a member of worker %d", cfg.ID, cfg.Worker.Worker)
	}
	db, err := cfg.Worker.OpenStore(ctx)
	if errors.Is(err, storage.ErrCorrupt) {
		// Do not wrap the storage error, because its message suggests remedies that are not safe for a replica.
		return nil, fmt.Errorf("%w: in %s, %s", replica.ErrDamaged, cfg.Worker.Dir, storage.Corruption(err))
	} else if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrStorage, err)
	}
	cfg.CheckEvery = cmp.Or(cfg.CheckEvery, defaultCheckEvery)
	r := &Replica{cfg: cfg, db: db, leadDone: make(chan struct{}), groupChanged: make(chan struct{})}
	r.exportReady, r.newLeaver = make(chan struct{}), make(chan struct{}, 1)
	began := time.Now()
	var node *replica.Node
	if r.reset, err = g.Replicas[at].Reset, r.claim(g.Replicas[at].Opened); err == nil && r.reset.Term != 0 {
		err = replica.Reset(db, r.reset.Generation, r.reset.Term)
	}
	if err == nil {
		node, err = replica.Open(replica.Config{
			DB: db, Rand: rand.New(rand.NewPCG(rand.Uint64(), 0)), Preferred: meta.Preferred(g.Replicas) == cfg.ID,
			KeepLog: cfg.KeepLog, Coalesce: true, Observe: r.onCheckpoint,
		}, 0)
	}
	if err != nil {
		if err = r.preferDiskError(err); errors.Is(err, storage.ErrCorrupt) && !errors.Is(err, replica.ErrDamaged) {
			err = fmt.Errorf("%w: %w", replica.ErrDamaged, err)
		}
		_ = db.Close() // ignore an error from Close, because err is returned
		return nil, err
	}
	r.alive, r.fail = context.WithCancelCause(context.Background())
	r.leadCtx, r.leave = context.WithCancel(r.alive)
	r.leaderGone, r.leaderLeft = context.WithCancel(r.alive)
	r.transport = newTransport(r)
	r.server.Main, r.server.Guest = r.transport.host, client.WorkerID(cfg.Worker.Instance, cfg.Worker.Worker)
	r.driver = &driver{began: began, send: r.transport.send, fail: r.fail, alive: r.alive}
	r.driver.start(node)
	r.SetGroup(g)
	go r.lead()
	go r.watchStore()
	r.checks.Go(r.scrub)
	return r, nil
}

// claim checks that the store belongs to this replica and has not lost data.
//
// lastIncarnation is the replica's latest incarnation according to the conductors, or 0 for a new replica. A store that
// records an earlier incarnation is rejected as outdated.
func (r *Replica) claim(lastIncarnation uint64) error {
	dir := r.cfg.Worker.Dir
	id, err := replica.StoredID(r.db)
	if err != nil {
		return err
	}
	last, _, err := r.db.Get(nil, openedKey)
	if err != nil {
		return err
	}
	reason, damaged, err := r.db.Get(nil, damagedKey)
	switch incarnation, _ := binary.Uvarint(last); {
	case err != nil:
		return err
	case damaged:
		return fmt.Errorf("%w%s", replica.ErrDamaged, bytes.TrimPrefix(reason, []byte(replica.ErrDamaged.Error())))
	case id == 0 && lastIncarnation > 0:
		return fmt.Errorf("%w: it is missing from %s", replica.ErrDamaged, dir)
	case id != 0 && id != r.cfg.ID:
		return fmt.Errorf("%w: %s contains the data of replica %d", replica.ErrDamaged, dir, id)
	case incarnation < lastIncarnation:
		return fmt.Errorf("%w: %s is an old copy", replica.ErrDamaged, dir)
	case id == 0:
		var voters []uint64
		if r.cfg.ID == meta.FirstReplica {
			voters = []uint64{r.cfg.ID}
		}
		if err := replica.Init(r.db, r.cfg.ID, voters); err != nil {
			return err
		}
	}
	return r.put(openedKey, binary.AppendUvarint(nil, r.cfg.Worker.Incarnation))
}

func (r *Replica) put(key, val []byte) error {
	b := r.db.NewBatch()
	defer b.Close()
	b.Set(key, val)
	return r.db.Apply(b)
}

// preferDiskError returns an ErrStorage with the disk's error if the disk has failed. Otherwise it returns err.
func (r *Replica) preferDiskError(err error) error {
	if cause := r.db.Cause(); cause != nil {
		return fmt.Errorf("%w: %w", ErrStorage, cause)
	}
	return err
}

// Server returns the server for connections to the replica and to its Worker.
func (r *Replica) Server() link.Server { return &r.server }

// Failed returns a channel that is closed when the replica stops. Call Err for the reason.
func (r *Replica) Failed() <-chan struct{} { return r.alive.Done() }

// Err returns why the replica has stopped.
func (r *Replica) Err() error { return r.preferDiskError(context.Cause(r.alive)) }

// SetGroup notifies the replica that its group has changed.
func (r *Replica) SetGroup(g Group) {
	r.mu.Lock()
	r.group = g
	r.wakeWatchers()
	r.mu.Unlock()
	r.transport.connect(g.Replicas)
	if slices.ContainsFunc(g.Replicas, func(m meta.Replica) bool {
		return m.ID == r.cfg.ID && m.Reset.Generation > r.reset.Generation
	}) {
		r.fail(ErrReset)
		return
	}

	members := replica.Members{Generation: meta.Generation(g.Replicas)}
	for _, m := range g.Replicas {
		if m.Leaving {
			continue
		}
		// Do not change the Raft membership until the metadata records that every replica has opened its store. Without
		// that record, a replica that joined and then lost its store would look like a new one, and nobody would notice
		// the loss.
		if m.Opened == 0 {
			members = replica.Members{}
			break
		}
		members.IDs = append(members.IDs, m.ID)
	}
	r.driver.do(func(n *replica.Node, now int64) {
		n.SetMembers(now, members)
		n.SetPatient(now, g.Copying)
	})
}

// wakeWatchers notifies the callers of watchGroup. The caller must hold r.mu.
func (r *Replica) wakeWatchers() {
	close(r.groupChanged)
	r.groupChanged = make(chan struct{})
}

func (r *Replica) watchGroup() (Group, <-chan struct{}) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.group, r.groupChanged
}

const (
	// handOverTimeout is how long a leader that is shutting down waits for a new leader to take over.
	handOverTimeout = time.Second
	// stopSkew is how far apart two nodes can begin to shut down if an operator stops them together.
	stopSkew = 500 * time.Millisecond
	// leaderExitTimeout is how long a follower waits during shutdown for its leader to finish. The timeout must be less
	// than the 20 seconds that the supervisor allows for a shutdown.
	leaderExitTimeout = worker.FlushTimeout + 4*time.Second
)

// Leave finishes the work in progress and closes the replica. If it returns sched.ErrEndless, the process must exit.
//
// If peersStay is true, only this replica is stopping, so a leader hands over to another replica.
//
// If peersStay is false, the whole group is stopping. A follower waits for the leader to exit first, because the leader
// needs a quorum to finish its work.
func (r *Replica) Leave(ctx context.Context, peersStay bool) error {
	r.driver.do(func(n *replica.Node, _ int64) { n.Retire() })
	r.peersStay = peersStay
	r.leave()
	if peersStay { // otherwise, every follower waits for its leader anyway
		r.transport.notify(noticeLeaving)
	}
	select {
	case <-r.leadDone:
	case <-ctx.Done():
		return context.Cause(ctx)
	}
	if r.stuckErr != nil {
		return r.stuckErr
	}
	switch s, _ := r.driver.watch(); {
	case s.leader == r.cfg.ID && peersStay:
		r.driver.do(func(n *replica.Node, now int64) { n.HandOver(now, 0) })
		waitCtx, cancel := context.WithTimeout(r.alive, handOverTimeout)
		defer cancel()
		// Ignore a timeout, because the handover is best effort.
		_, _ = r.driver.await(waitCtx, func(s raftState) bool { return s.leader != 0 && s.leader != r.cfg.ID })
	case s.leader != r.cfg.ID && (!peersStay || r.leavesToo(s.leader)):
		waitCtx, cancel := context.WithTimeout(r.leaderGone, leaderExitTimeout)
		defer cancel()
		// Wait for the leader to exit. If the leader is stuck, the wait times out, and this replica closes anyway.
		_, _ = r.driver.await(waitCtx, func(now raftState) bool {
			return now.leader == 0 || peersStay && now.leader != s.leader
		})
	}
	return r.Close()
}

// leavesToo reports whether the leader stops its Worker together with this replica, as when a whole cluster stops. The
// leader then needs its quorum to store the last appends.
func (r *Replica) leavesToo(leader uint64) bool {
	for end := time.Now().Add(stopSkew); leader != 0 && time.Now().Before(end); time.Sleep(time.Millisecond) {
		if _, leaving := r.leavers.Load(leader); leaving {
			return true
		}
	}
	return false
}

// Close stops the replica immediately and keeps its data. It is idempotent.
func (r *Replica) Close() (err error) {
	r.closeOnce.Do(func() {
		r.fail(errClosed)
		<-r.leadDone
		r.transport.close()
		r.checks.Wait()
		r.driver.close()
		r.dropExport(0)
		if cause := context.Cause(r.alive); errors.Is(cause, replica.ErrDamaged) {
			// A damaged replica must not vote. It might not notice the damage again after a restart, so leave a marker
			// in the store.
			err = r.put(damagedKey, []byte(cause.Error()))
			if errors.Is(cause, replica.ErrDiverged) {
				err = errors.Join(err, durable.WriteFile(filepath.Join(r.cfg.Worker.Dir, meta.DivergedFile),
					[]byte(cause.Error()+"\n"), 0o644))
			}
		}
		// Close the store only if no thread is stuck. A stuck thread may still be reading from the store.
		if r.stuckErr == nil {
			err = errors.Join(err, r.db.Close())
		}
	})
	return err
}
