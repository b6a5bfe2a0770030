package replicated

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/link"
	"github.com/ramaworkshop/ramaworkshop/cluster/worker"
	"github.com/ramaworkshop/ramaworkshop/engine/replica"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// The leader checks that all replicas have the same data. It compares one key range (a part) at a time, so that no
// store snapshot stays open for long.
//
// To compare a part (a key range), the leader commits a log entry called a checkpoint. Each replica opens a snapshot (a
// storage.Export) when it applies the checkpoint, so all snapshots show the same log position. The leader then asks
// each replica for a digest of the part.

const (
	// partBytes is the amount of data that the replicas compare per checkpoint.
	partBytes = 16 << 20
	// checkpointLimit is how long a digest request waits for the replica to apply the checkpoint. It is also how long
	// the replica keeps a snapshot open if no request arrives.
	checkpointLimit = 10 * time.Second
)

var checkpointKey = storage.GroupKey("checkpoint")

// A checkpoint is a log entry that makes the replicas compare one key range. The latest checkpoint is stored under
// checkpointKey, so that a new leader can resume the comparison after a failover.
type checkpoint struct {
	// ID identifies the comparison, or is 0 if there is nothing to compare. From is the first key of the range to
	// compare.
	ID   uint64 `json:"id,omitempty"`
	From []byte `json:"from,omitempty"`
	// Diverged lists the replicas that must stop because their data differs from the majority's.
	Diverged []uint64 `json:"diverged,omitempty"`
}

// compareState is the state that a replica keeps for checking that all replicas hold the same data.
type compareState struct {
	// partMu ensures that the leader compares only one key range at a time. It is held for the duration of comparePart.
	partMu sync.Mutex
	// undecided is set on the leader if the last comparison found that the replicas differ, and that no majority of
	// them agrees.
	undecided atomic.Bool

	exporting sync.Mutex
	export    *storage.Export // the store's snapshot at the checkpoint in the "exported" field, or nil
	exported  checkpoint
	arrived   chan struct{} // closed once the export field holds a snapshot
}

func (r *Replica) lastCheckpoint() (c checkpoint, err error) {
	b, found, err := r.db.Get(nil, checkpointKey)
	if found {
		err = json.Unmarshal(b, &c)
	}
	return c, err
}

// onCheckpoint runs after the store has applied a checkpoint entry of the log, and before any later entry.
//
// If the checkpoint lists this replica as diverged, the replica stops. A checkpoint with an ID requests a digest of the
// data, to compare the replicas. onCheckpoint then opens a snapshot (r.export), from which the digest is later
// computed. After an error, this replica provides no digest.
func (r *Replica) onCheckpoint() {
	c, err := r.lastCheckpoint()
	if slices.Contains(c.Diverged, r.cfg.ID) {
		r.fail(fmt.Errorf("%w: its data differs from that of a majority of the replicas", replica.ErrDiverged))
	}
	if err != nil || c.ID == 0 {
		return
	}
	export, err := r.db.Export()
	if err != nil {
		return
	}
	r.dropExport(0)
	r.exporting.Lock()
	defer r.exporting.Unlock()
	r.export, r.exported = export, c
	close(r.arrived)
	r.arrived = make(chan struct{})
	time.AfterFunc(checkpointLimit, func() { r.dropExport(c.ID) })
}

// dropExport closes the store snapshot that was opened for the checkpoint with the given ID. An ID of 0 matches any
// checkpoint.
func (r *Replica) dropExport(id uint64) {
	r.exporting.Lock()
	defer r.exporting.Unlock()
	if r.export != nil && (id == 0 || id == r.exported.ID) {
		r.export.Close()
		r.export = nil
	}
}

// digest waits for the checkpoint with the given ID, and returns the digest of the checkpoint's key range.
func (r *Replica) digest(ctx context.Context, id uint64) (c client.Checked) {
	ctx, cancel := context.WithTimeout(ctx, checkpointLimit)
	defer cancel()
	r.exporting.Lock()
	for r.export == nil || r.exported.ID != id {
		arrived := r.arrived
		r.exporting.Unlock()
		select {
		case <-arrived:
		case <-ctx.Done():
			return client.Checked{Error: "it is behind its leader"}
		}
		r.exporting.Lock()
	}
	export, from := r.export, r.exported.From
	r.export = nil
	r.exporting.Unlock()
	defer export.Close()
	var err error
	if c.Sum, c.Next, err = replica.Digest(export, from, partBytes); err != nil {
		c.Error = err.Error()
	}
	return c
}

// serveCheck runs the requested check of the replica's data, and sends the result over l.
func (r *Replica) serveCheck(l *link.Link, c client.Check) link.Handler {
	switch s, _ := r.driver.watch(); {
	case c.Files:
		return worker.ServeCheck(r.alive, &r.checks, l, worker.FileChecker(r.db.Scrub), nil)
	case c.Compare:
		return worker.ServeCheck(r.alive, &r.checks, l, func(ctx context.Context, step func(time.Duration)) client.Checked {
			return r.compare(ctx, s.term, nil, step)
		}, func(c client.Checked) { r.recordComparison(s.term, c) })
	}
	return worker.ServeCheck(r.alive, &r.checks, l, func(ctx context.Context, _ func(time.Duration)) client.Checked {
		return r.digest(ctx, c.Digest)
	}, nil)
}

// compareInBackground periodically compares the replicas' data until the term ends. It skips a pass if nothing has been
// written since the last complete comparison.
func (l *leader) compareInBackground(ctx context.Context) {
	defer l.undecided.Store(false)
	for compared := uint64(0); sleep(ctx, 2*l.cfg.CheckEvery); {
		last, err := l.lastCheckpoint()
		g, _ := l.watchGroup()
		if err != nil || !g.Steady || l.driver.status().Last == compared {
			continue
		}
		before := l.driver.status().Last
		parts := uint64(0)
		c := l.compare(ctx, l.term, last.From, func(worked time.Duration) {
			parts++
			throttle(ctx)(worked)
		})
		l.recordComparison(l.term, c)
		if c.Error == "" && last.From == nil && len(c.Compared) == len(g.Replicas) {
			// Remember the expected last index of the Raft log. The comparison itself has added parts+1 entries. If the
			// log still ends at this index on the next pass, no data has changed, and the pass is skipped.
			compared = before + parts + 1
		}
	}
}

// recordComparison commits the result of a completed comparison, which makes any diverged replicas stop.
func (r *Replica) recordComparison(t *term, c client.Checked) {
	if c.Error == "" {
		r.undecided.Store(c.Undecided && t.alive.Err() == nil)
		// Ignore the error. If the commit fails, the next leader repeats the comparison.
		_ = t.commitCheckpoint(checkpoint{Diverged: c.Diverged})
	}
}

func (t *term) commitCheckpoint(c checkpoint) error {
	val, _ := json.Marshal(c) // cannot fail
	b := storage.NewDetachedBatch()
	b.Set(checkpointKey, val)
	return t.propose(t.d.node.Split(b.Bytes()).Observed())
}

// compare checks that this replica and the active followers hold the same data. It starts at the key "from", and stops
// at the first difference. After each matching key range, it passes the time spent to the "step" callback.
func (r *Replica) compare(ctx context.Context, t *term, from []byte, step func(time.Duration)) (c client.Checked) {
	if t == nil {
		return client.Checked{Error: errDeposed.Error()}
	}
	voters := 1
	c.Compared = []uint64{r.cfg.ID}
	for _, f := range r.driver.status().Followers {
		if f.Voter {
			if voters++; f.Active && !f.Snapshot {
				c.Compared = append(c.Compared, f.ID)
			}
		}
	}
	for {
		digests, worked, err := r.comparePart(ctx, t, from, c.Compared)
		if err != nil {
			return client.Checked{Error: err.Error()}
		}
		c.Compared = slices.Sorted(maps.Keys(digests))
		votes := map[uint64]int{}
		for _, d := range digests {
			votes[d.Sum]++
		}
		if len(votes) > 1 {
			for _, id := range c.Compared {
				if votes[digests[id].Sum] <= voters/2 {
					c.Diverged = append(c.Diverged, id)
				}
			}
			if len(c.Diverged) == len(c.Compared) {
				c.Diverged, c.Undecided = nil, true
			}
			return c
		}
		step(worked)
		if from = digests[r.cfg.ID].Next; from == nil {
			return c
		}
	}
}

// comparePart collects each replica's digest of one key range. Replicas that do not respond are omitted. It also
// returns the time spent on the local digest.
func (r *Replica) comparePart(
	ctx context.Context, t *term, from []byte, replicas []uint64,
) (digests map[uint64]client.Checked, worked time.Duration, err error) {
	r.partMu.Lock()
	defer r.partMu.Unlock()
	id := rand.Uint64() | 1
	if err = ctx.Err(); err == nil {
		err = t.commitCheckpoint(checkpoint{ID: id, From: from})
	}
	if err != nil {
		return nil, 0, err
	}
	g, _ := r.watchGroup()
	results := make([]client.Checked, len(g.Replicas))
	var asking sync.WaitGroup
	for n, m := range g.Replicas {
		if m.ID != r.cfg.ID && slices.Contains(replicas, m.ID) {
			asking.Go(func() { results[n] = r.transport.askDigest(ctx, m, id) })
		}
	}
	began := time.Now()
	own := r.digest(ctx, id)
	worked = time.Since(began)
	if asking.Wait(); own.Error != "" {
		return nil, 0, errors.New(own.Error)
	}
	digests = map[uint64]client.Checked{r.cfg.ID: own}
	for n, c := range results {
		if c.Done && c.Error == "" {
			digests[g.Replicas[n].ID] = c
		}
	}
	return digests, worked, ctx.Err()
}
