package replicated

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry"
	"github.com/ramaworkshop/ramaworkshop/cluster/worker"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/internal/sleep"
)

// The replica group stores a few numbers in its replicated state, under these keys.
const (
	// lastInstanceKey records the newest module instance that has used this group's data.
	lastInstanceKey = "instance"
	// fillStateKey records the progress of Config.Fill, which loads a new group's initial data. The value is fillBegun,
	// fillDone, or 0 if Fill has never run.
	fillStateKey = "fill"

	fillBegun, fillDone = 1, 2
)

// A replica closes its Worker when it loses the leadership. closeTimeout is how long it waits for the Worker's threads
// to stop.
const closeTimeout = 10 * time.Second

// lead runs a Worker for each term in which the replica is the leader.
func (r *Replica) lead() {
	defer close(r.leadDone)
	for last := uint64(0); ; {
		s, err := r.driver.await(r.leadCtx, func(s raftState) bool { return s.term != nil && s.term.number > last })
		if err != nil {
			return
		}
		last = s.term.number
		l := &leader{Replica: r, term: s.term}
		err = l.run()
		if errors.Is(err, sched.ErrEndless) {
			r.stuckErr = err
		} else if err == nil || s.term.alive.Err() != nil || r.leadCtx.Err() != nil {
			continue
		} else if r.db.Damage() != nil && !l.filling.Load() {
			// This replica's store is damaged. Transfer the leadership but keep running, because the next leader may
			// need this replica's vote.
			r.cfg.Worker.Report(fmt.Errorf("cannot lead: %w", err))
			sleep.For(s.term.alive, time.Second) // give the followers time to catch up
			l.transfer(0)
			continue
		}
		r.fail(err)
	}
}

// leader is the extra state that a replica keeps while it leads its group. It lasts for one Raft term.
type leader struct {
	*Replica
	term   *term
	config worker.Config
	// filling is set while Config.Fill copies data into the group. The leadership must not move during that time,
	// because another leader could not resume the copy.
	filling atomic.Bool

	reportMu sync.Mutex
	reported meta.Leadership
}

// report sends the leader's current status to the Config.Leads callback, if the status has changed. Pass "" to keep the
// worker state from the previous report.
func (l *leader) report(state meta.WorkerState) {
	l.reportMu.Lock()
	defer l.reportMu.Unlock()
	s, _ := l.driver.watch()
	next := meta.Leadership{Term: l.term.number, State: cmp.Or(state, l.reported.State), Settled: s.settled}
	if next != l.reported && l.term.alive.Err() == nil {
		l.reported = next
		l.cfg.Leads(next)
	}
}

func (l *leader) run() error {
	// Cancel the startup when the term ends or the replica is asked to leave.
	ctx, cancel := context.WithCancel(l.term.alive)
	defer cancel()
	defer context.AfterFunc(l.leadCtx, cancel)()
	store := l.db.Through(l.term)
	context.AfterFunc(l.term.alive, func() { store.Stop(errDeposed) })
	l.config = l.cfg.Worker
	l.config.Expose = l.server.SetGuest
	l.config.Incarnation = meta.LeaderIncarnation(l.config.Instance, l.term.number)
	l.config.Term = &worker.Term{Store: store, Spill: l.db, Alive: l.term.alive, Group: l.describe}

	defer l.cfg.Leads(meta.Leadership{})
	// Do not pass ctx, which is canceled when a shutdown begins. An impaired leader must still hand over then, or its
	// stuck work would block the shutdown.
	go l.handOverWhenImpaired(l.term.alive)
	l.report(meta.Starting)
	if err := l.prepare(ctx); err != nil {
		return err
	}
	g, _ := l.watchGroup()
	launch := l.cfg.Launch
	launch.Options, l.config.Provisional = g.Options, g.Provisional
	w, err := worker.Start(ctx, l.config, l.cfg.Module, launch)
	if err != nil {
		return err
	}
	if l.cfg.Started != nil {
		defer l.cfg.Started(w)()
	}
	l.server.SetGuest(w.Host())
	defer l.server.SetGuest(nil)
	l.transport.announce(client.Announcement{Incarnation: l.config.Incarnation, Serving: true})
	l.report(meta.Serving)
	l.checks.Go(func() { l.compareInBackground(ctx) })
	return l.serve(w)
}

// prepare runs before the Worker starts. It records which module instance uses the group's data, and loads any initial
// data.
//
// It blocks if scaling has already copied the data to other workers, because the old copy must not be served.
func (l *leader) prepare(ctx context.Context) error {
	shared, instance := l.config.Term, l.config.Instance
	last, err := shared.Number(lastInstanceKey)
	switch {
	case err != nil:
		return err
	case last > instance:
		// Refuse to start, because the newer instance may have migrated the data to a form that this instance cannot
		// read.
		return fmt.Errorf("the worker's data was last used by instance %d, which is newer than instance %d", last, instance)
	case last == 0:
		_, err = l.driver.await(ctx, func(s raftState) bool { return s.settled != 0 })
	}
	if err == nil && last < instance {
		err = shared.SetNumber(lastInstanceKey, instance)
	}
	if err == nil {
		err = l.fill(ctx)
	}
	if err == nil {
		err = l.waitWhileSealed(ctx)
	}
	return err
}

// fill calls Config.Fill to copy the initial data into a new replica group. A copy cannot be resumed, so fill fails if
// an earlier leader began one and did not finish it.
func (l *leader) fill(ctx context.Context) error {
	shared := l.config.Term
	state, err := shared.Number(fillStateKey)
	switch {
	case err != nil:
		return err
	case state == fillBegun:
		return errors.New("the worker's leader changed while its data was being copied")
	case l.cfg.Fill == nil:
		return nil
	case state != fillDone:
		l.filling.Store(true)
		if err := shared.SetNumber(fillStateKey, fillBegun); err != nil {
			return err
		}
		if err := l.cfg.Fill(ctx, l.config, func() { l.report(meta.Prepared) }); err != nil {
			return fmt.Errorf("copy data: %w", err)
		}
		if err := shared.SetNumber(fillStateKey, fillDone); err != nil {
			return err
		}
		l.filling.Store(false)
	}
	select {
	case <-l.cfg.Run:
		return nil
	default:
		l.report(meta.Copied)
	}
	select {
	case <-l.cfg.Run:
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// waitWhileSealed blocks while the data is sealed, or until ctx ends. Sealed data has been copied by a scaling
// operation, so it must not change. If the scaling is abandoned, waitWhileSealed removes the seal.
func (l *leader) waitWhileSealed(ctx context.Context) error {
	successor, err := l.config.Term.Number(worker.Seal)
	for err == nil && successor != 0 {
		g, changed := l.watchGroup()
		if g.Abandoned(successor) {
			return l.config.Term.SetNumber(worker.Seal, 0)
		}
		select {
		case <-changed:
		case <-ctx.Done():
			err = context.Cause(ctx)
		}
	}
	return err
}

// serve runs the Worker until the Raft term ends, this replica shuts down, or leadership is handed over to another
// replica.
func (l *leader) serve(w *worker.Worker) error {
	defer l.transport.announce(client.Announcement{Incarnation: l.config.Incarnation})
	wait := cmp.Or(l.cfg.Rebalance, time.Duration(30+5*l.config.Worker)*time.Second)
	check := time.NewTicker(wait / 30)
	defer check.Stop()
	for currentSince := time.Now(); ; {
		s, changed := l.driver.watch()
		l.report("")
		if s.unwanted && s.term == l.term {
			return l.handOver(w, 0)
		}
		select {
		case <-changed:
		case <-l.newLeaver:
			if w.UsesOutbox() && l.losesQuorum() {
				return l.stopWithQuorum(w)
			}
		case <-check.C:
			if to := l.preferred(); to == 0 {
				currentSince = time.Now()
			} else if time.Since(currentSince) > wait {
				return l.handOver(w, to)
			}
		case <-l.term.alive.Done():
			return closeDeposed(w.Close)
		case <-l.leadCtx.Done():
			if l.alive.Err() != nil {
				return closeDeposed(w.Close)
			}
			return w.Leave(l.term.alive, l.peersStay)
		}
	}
}

// closeDeposed closes the Worker after its replica has lost the leadership. It returns sched.ErrEndless if a thread is
// stuck. The only way to stop that thread is to exit the process.
func closeDeposed(closeWorker func() error) error {
	closed := make(chan struct{})
	go func() {
		_ = closeWorker() // an error is expected, because the Worker's last writes cannot be stored
		close(closed)
	}()
	select {
	case <-closed:
		return nil
	case <-time.After(closeTimeout):
		return fmt.Errorf("the replica lost its leadership, and %w", sched.ErrEndless)
	}
}

func (l *leader) describe() *telemetry.Group {
	s := l.driver.status()
	g := &telemetry.Group{Term: s.Term, Leader: s.ID, Last: s.Last, Commit: s.Commit, Followers: []telemetry.Follower{}}
	for _, f := range s.Followers {
		g.Followers = append(g.Followers, telemetry.Follower{
			ID: f.ID, Voter: f.Voter, Lag: s.Commit - min(f.Match, s.Commit), Active: f.Active, Current: f.Current,
			Snapshot: f.Snapshot,
		})
	}
	return g
}
