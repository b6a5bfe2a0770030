package replicated

import (
	"context"
	"fmt"
	"path/filepath"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/internal/sleep"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

const (
	// defaultCheckEvery is the default of Config.CheckEvery.
	defaultCheckEvery = 30 * time.Second
	// diskCheckFactor times Config.CheckEvery is the interval between the checks that bypass the page cache.
	diskCheckFactor = 120
	// restFactor is the ratio of sleep time to work time in a background check.
	restFactor = 100
)

// throttle returns a callback that slows down a background check. After each step of the check, the callback sleeps for
// restFactor times the step's duration.
func throttle(ctx context.Context) func(time.Duration) {
	return func(elapsed time.Duration) { sleep.For(ctx, restFactor*elapsed) }
}

// scrub verifies the store's files periodically, until it finds damage.
func (r *Replica) scrub() {
	for lastFromDisk := time.Now(); sleep.For(r.alive, r.cfg.CheckEvery) && r.db.Damage() == nil; {
		scrub := r.db.ScrubCached
		if time.Since(lastFromDisk) > diskCheckFactor*r.cfg.CheckEvery {
			scrub, lastFromDisk = r.db.Scrub, time.Now()
		}
		// The error can be ignored. watchStore reports damage, and the next pass retries after any other error.
		_, _ = scrub(r.alive, throttle(r.alive))
	}
}

// watchStore reports changes in the replica's health, and stops the replica if the store becomes unwritable. A corrupt
// file does not stop the replica, because the group may need the replica's vote until a replacement has joined.
func (r *Replica) watchStore() {
	check := time.NewTicker(time.Second)
	defer check.Stop()
	for reported := (meta.Health{}); r.alive.Err() == nil; {
		select {
		case <-r.db.Stopped():
			r.fail(r.db.Err())
		case <-check.C:
			if h := r.health(); h != reported {
				if reported = h; r.cfg.Health != nil {
					r.cfg.Health(h)
				}
				r.mu.Lock()
				r.wakeWatchers() // wake handOverWhenImpaired, in case this replica is the leader
				r.mu.Unlock()
			}
		case <-r.alive.Done():
		}
	}
}

func (r *Replica) health() meta.Health {
	switch err := r.db.Damage(); {
	case err != nil:
		return meta.Health{Damaged: true, Reason: err.Error()}
	case r.db.Torn():
		return meta.Health{Reason: fmt.Sprintf("the last write to its log is incomplete or damaged, so it votes only when "+
			"all replicas are running. If one is lost permanently, stop this node, copy the replica's directory, "+
			"delete %s and start the node",
			filepath.Join(r.cfg.Worker.Dir, storage.SyncedFile))}
	case r.noMajority.Load():
		return meta.Health{Reason: `the replicas have different data, and no majority agrees: run "ramaworkshop verify"`}
	}
	return meta.Health{}
}
