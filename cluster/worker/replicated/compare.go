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
	"github.com/ramaworkshop/ramaworkshop/internal/sleep"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// The leader checks that all replicas have the same data. It compares one key range (a part) at a time, so that no
// store snapshot stays open for long.
//
// To compare a part, the leader commits a log entry called a checkpoint. Each replica opens a snapshot (a
// storage.Export) when it applies the checkpoint, so all snapshots show the same log position. The leader then asks
// each replica for a digest of the part.

const (
	// partBytes is the amount of data that the replicas compare per checkpoint.
	partBytes = 16 << 20
	// checkpointTimeout is the longest allowed gap between a checkpoint and the leader's request for its digest. A
	// replica can receive the two in either order.
	checkpointTimeout = 10 * time.Second
)

var checkpointKey = storage.GroupKey("checkpoint")

// A checkpoint is a Raft log entry that tells the replicas to check that they hold the same data in one key range. The
// latest checkpoint is stored under checkpointKey, so that a new leader knows where to resume checking.
type checkpoint struct {
	// ID identifies the comparison, and From is the first key to compare. ID is 0 if the checkpoint only announces the
	// Diverged list.
	ID   uint64 `json:"id,omitempty"`
	From []byte `json:"from,omitempty"`
	// Diverged lists the replicas that must stop because their data differs from the majority's.
	Diverged []uint64 `json:"diverged,omitempty"`
}

// compareState is the state that a replica keeps for checking that all replicas hold the same data.
type compareState struct {
	// partMu ensures that the leader compares only one key range at a time. It is held for the duration of comparePart.
	partMu sync.Mutex
	// noMajority is set on the leader if, in the last comparison, no majority of the replicas agreed on the data.
	noMajority atomic.Bool

	exportMu         sync.Mutex
	export           *storage.Export // the store's snapshot at exportCheckpoint, or nil
	exportCheckpoint checkpoint
	exportReady      chan struct{} // closed and replaced whenever a new snapshot is opened
}

func (r *Replica) lastCheckpoint() (c checkpoint, err error) {
	b, found, err := r.db.Get(nil, checkpointKey)
	if found {
		err = json.Unmarshal(b, &c)
	}
	return c, err
}

// onCheckpoint takes a snapshot of this replica's data for a comparison. It runs before the next log entry is applied,
// so all replicas capture the same log position. If the snapshot fails, the replica is left out of the comparison.
//
// onCheckpoint also stops the replica if the checkpoint lists it as diverged.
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
	r.exportMu.Lock()
	defer r.exportMu.Unlock()
	r.export, r.exportCheckpoint = export, c
	close(r.exportReady)
	r.exportReady = make(chan struct{})
	time.AfterFunc(checkpointTimeout, func() { r.dropExport(c.ID) })
}

// dropExport closes the store snapshot that was opened for the checkpoint with the given ID. An ID of 0 matches any
// checkpoint.
func (r *Replica) dropExport(id uint64) {
	r.exportMu.Lock()
	defer r.exportMu.Unlock()
	if r.export != nil && (id == 0 || id == r.exportCheckpoint.ID) {
		r.export.Close()
		r.export = nil
	}
}

// digest hashes a range of this replica's data, for comparison with the other replicas. All replicas must hash their
// data as of the same log entry, called a checkpoint. So digest first waits for the checkpoint with the given ID.
func (r *Replica) digest(ctx context.Context, id uint64) (c client.Checked) {
	ctx, cancel := context.WithTimeout(ctx, checkpointTimeout)
	defer cancel()
	r.exportMu.Lock()
	for r.export == nil || r.exportCheckpoint.ID != id {
		ready := r.exportReady
		r.exportMu.Unlock()
		select {
		case <-ready:
		case <-ctx.Done():
			return client.Checked{Error: "it is behind its leader"}
		}
		r.exportMu.Lock()
	}
	export, from := r.export, r.exportCheckpoint.From
	r.export = nil
	r.exportMu.Unlock()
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
	defer l.noMajority.Store(false)
	for idleIndex := uint64(0); sleep.For(ctx, 2*l.cfg.CheckEvery); {
		last, err := l.lastCheckpoint()
		g, _ := l.watchGroup()
		if err != nil || !g.Steady || l.driver.status().Last == idleIndex {
			continue
		}
		before := l.driver.status().Last
		parts := uint64(0)
		c := l.compare(ctx, l.term, last.From, func(elapsed time.Duration) {
			parts++
			throttle(ctx)(elapsed)
		})
		l.recordComparison(l.term, c)
		if c.Error == "" && last.From == nil && len(c.Compared) == len(g.Replicas) {
			// Skip further comparisons until the Raft log grows past idleIndex. The parts+1 entries written by this
			// comparison do not count as growth.
			idleIndex = before + parts + 1
		}
	}
}

// recordComparison writes the result of comparing the replicas' data to the Raft log. The log entry lists any replicas
// whose data has diverged, and those replicas then stop.
func (r *Replica) recordComparison(t *term, c client.Checked) {
	if c.Error == "" {
		r.noMajority.Store(c.Undecided && t.alive.Err() == nil)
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

// compare checks that this replica and the active followers hold the same data. It compares one key range at a time,
// starting at startKey, and stops at the first range that differs. After each matching range, it calls progress with
// the time spent.
func (r *Replica) compare(
	ctx context.Context, t *term, startKey []byte, progress func(time.Duration),
) (c client.Checked) {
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
		digests, elapsed, err := r.comparePart(ctx, t, startKey, c.Compared)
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
		progress(elapsed)
		if startKey = digests[r.cfg.ID].Next; startKey == nil {
			return c
		}
	}
}

// comparePart asks the replicas for a digest of the key range that starts at the given key. It returns the digests by
// replica ID, omitting replicas that do not respond. It also returns how long this replica's own digest took.
func (r *Replica) comparePart(
	ctx context.Context, t *term, from []byte, replicas []uint64,
) (digests map[uint64]client.Checked, elapsed time.Duration, err error) {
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
	var wg sync.WaitGroup
	for n, m := range g.Replicas {
		if m.ID != r.cfg.ID && slices.Contains(replicas, m.ID) {
			wg.Go(func() { results[n] = r.transport.requestDigest(ctx, m, id) })
		}
	}
	began := time.Now()
	own := r.digest(ctx, id)
	elapsed = time.Since(began)
	if wg.Wait(); own.Error != "" {
		return nil, 0, errors.New(own.Error)
	}
	digests = map[uint64]client.Checked{r.cfg.ID: own}
	for n, c := range results {
		if c.Done && c.Error == "" {
			digests[g.Replicas[n].ID] = c
		}
	}
	return digests, elapsed, ctx.Err()
}
