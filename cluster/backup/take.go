package backup

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/engine"
)

// Summary describes a completed backup. The byte counts cover the compressed chunks and, for a compiled module, its
// binary.
type Summary struct {
	Module string    `json:"module"`
	ID     string    `json:"id"`
	Time   time.Time `json:"time"`
	Chunks int       `json:"chunks"`
	Bytes  int64     `json:"bytes"`
	// NewChunks and NewBytes are like Chunks and Bytes, but exclude the chunks that were reused from an earlier backup.
	NewChunks int64 `json:"new_chunks"`
	NewBytes  int64 `json:"new_bytes"`
}

const (
	maxAttempts = 5
	// workerTimeout limits how long a backup attempt waits for all of the module's workers to be running.
	workerTimeout = 30 * time.Second
)

// backupJob is a backup in progress.
type backupJob struct {
	cluster  *client.Cluster
	dir      *Dir
	manifest *Manifest
	// stored lists the intact chunks that are already in the backup directory. stored[task][hash] is the size of a
	// chunk's file.
	stored              []map[Hash]int
	newChunks, newBytes atomic.Int64
}

// Take backs up a running module instance to d. The manifest m must already describe the instance and contain the
// module's metadata. Take fills in the remaining fields.
func Take(ctx context.Context, cluster *client.Cluster, d *Dir, m *Manifest) (*Summary, error) {
	if err := d.Create(); err != nil {
		return nil, err
	}
	t := &backupJob{cluster: cluster, dir: d, manifest: m}
	if err := t.findStored(ctx); err != nil {
		return nil, err
	}
	for n := 1; ; n++ {
		err := t.attempt(ctx)
		if err == nil {
			break
		} else if errors.As(err, new(permanentError)) || ctx.Err() != nil {
			return nil, err
		} else if n == maxAttempts {
			return nil, fmt.Errorf("%d attempts failed, the last one with: %w", n, err)
		}
		pause := 100 * time.Millisecond << n
		// Add jitter to the retry delay. Concurrent backups of a module block each other, so they must not retry in
		// lockstep.
		select {
		case <-time.After(pause + rand.N(pause)):
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		}
	}
	if err := d.commit(m); err != nil {
		return nil, fmt.Errorf("cannot write the manifest: %w", err)
	}
	s := &Summary{Module: m.Module, ID: m.ID, Time: m.Time, NewChunks: t.newChunks.Load(), NewBytes: t.newBytes.Load()}
	for task, names := range m.Chunks {
		for _, name := range names {
			s.Chunks++
			s.Bytes += int64(t.stored[task][name])
		}
	}
	return s, nil
}

// findStored finds the chunks that the backup directory already has, so that they are not transferred again. It fills
// t.stored with the intact chunks of the latest readable backup.
func (t *backupJob) findStored(ctx context.Context) error {
	ids, err := t.dir.IDs()
	if err != nil {
		return err
	}
	previous := &Manifest{}
	for _, id := range slices.Backward(ids) {
		if m, err := t.dir.Manifest(id); err == nil {
			previous = m
			break
		}
	}
	t.stored = make([]map[Hash]int, t.manifest.Tasks)
	return parallel(ctx, len(t.stored), func(ctx context.Context, task int) error {
		t.stored[task] = map[Hash]int{}
		for i := 0; task < previous.Tasks && i < len(previous.Chunks[task]) && ctx.Err() == nil; i++ {
			name := previous.Chunks[task][i]
			if file, err := t.dir.readChunk(previous.ID, name); err == nil {
				t.stored[task][name] = len(file)
			}
		}
		return nil
	})
}

func (t *backupJob) attempt(ctx context.Context) error {
	m := t.manifest
	place, err := t.awaitWorkers(ctx)
	if err != nil {
		return permanentError{err}
	}
	conns, err := dial(ctx, t.cluster, place, client.Greeting{Module: m.Module, Backup: true})
	defer conns.close()
	if err == nil {
		err = conns.snapshot(ctx)
	}
	if err != nil {
		return err
	}
	m.Time, m.Chunks = time.Now().UTC(), make([][]Hash, m.Tasks)
	mirrors := make([][]MirrorOffset, len(conns))
	err = parallel(ctx, len(conns), func(ctx context.Context, n int) (err error) {
		if mirrors[n], err = t.receive(ctx, n, conns[n]); err != nil {
			return fmt.Errorf("copy the data of worker %d: %w", n, err)
		}
		return nil
	})
	m.Mirrors = slices.Concat(mirrors...)
	return err
}

// awaitWorkers waits until all workers of the instance are running, and returns their addresses.
func (t *backupJob) awaitWorkers(ctx context.Context) (*client.Place, error) {
	waitCtx, cancel := context.WithTimeout(ctx, workerTimeout)
	defer cancel()
	stoppedWorker := 0
	for version := uint64(0); ; {
		place, err := t.cluster.Place(waitCtx, t.manifest.Module, version)
		switch {
		case err != nil && ctx.Err() == nil && waitCtx.Err() != nil && !errors.Is(err, engine.ErrModuleNotFound):
			return nil, fmt.Errorf(`worker %d is not running: retry when "ramaworkshop status %s" shows that all workers `+
				"are running", stoppedWorker, t.manifest.Module)
		case err != nil:
			return nil, err
		case place.Instance != t.manifest.Instance:
			return nil, errors.New("the module was updated or scaled during the backup: retry the command")
		}
		stoppedWorker = slices.IndexFunc(place.Workers, func(w client.Worker) bool { return w.Address == "" })
		if version = place.Version; stoppedWorker < 0 {
			return place, nil
		}
	}
}

// snapshot makes all workers capture their data at the same instant, by freezing them all and then resuming them. It
// fails if any worker did not stay frozen in between.
func (conns workerConns) snapshot(ctx context.Context) error {
	ctx, cancel := context.WithTimeoutCause(ctx, replyTimeout, errNoReply)
	defer cancel()
	for _, step := range []struct{ request, reply Kind }{{Freeze, Frozen}, {Resume, Resumed}} {
		for n, c := range conns {
			if err := c.Send(ctx, step.request, nil); err != nil {
				return fmt.Errorf("pause worker %d: %w", n, err)
			}
		}
		for n, c := range conns {
			if err := c.Expect(ctx, step.reply); err != nil {
				return fmt.Errorf("pause worker %d: %w", n, err)
			}
		}
	}
	return nil
}

// receive fetches one worker's chunks and stores the new ones in the backup directory. The result says how far the
// worker's topologies have read in the depots of other modules.
func (t *backupJob) receive(ctx context.Context, worker int, c *Conn) (mirrors []MirrorOffset, err error) {
	m := t.manifest
	owns := func(task int) bool { return task < m.Tasks && m.Layout().WorkerOfTask(task) == worker }
	for task, stored := range t.stored {
		if !owns(task) {
			continue
		}
		for name := range stored {
			if err := c.Send(ctx, Have, name[:]); err != nil {
				return nil, err
			}
		}
	}
	if err := c.Send(ctx, Done, nil); err != nil {
		return nil, err
	}
	done, err := c.Each(ctx, Chunk, func(body []byte) error {
		r, err := ParseChunk(body)
		switch {
		case err != nil:
			return err
		case !owns(r.Task) || len(r.File) == 0 && t.stored[r.Task][r.Name] == 0:
			return unexpected(Chunk)
		case len(r.File) > 0:
			if err := t.dir.writeChunk(r.Name, r.File); err != nil {
				return permanentError{err}
			}
			t.stored[r.Task][r.Name] = len(r.File)
			t.newChunks.Add(1)
			t.newBytes.Add(int64(len(r.File)))
		}
		m.Chunks[r.Task] = append(m.Chunks[r.Task], r.Name)
		return nil
	})
	if err == nil {
		err = json.Unmarshal(done, &mirrors)
	}
	return mirrors, err
}
