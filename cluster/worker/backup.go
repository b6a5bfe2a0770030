package worker

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/backup"
	"github.com/ramaworkshop/ramaworkshop/cluster/link"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// freezeLimit is how long a backup may block the worker's writes.
const freezeLimit = time.Second

// acceptBackup serves a client that is taking a backup.
func (w *Worker) acceptBackup(l *link.Link) link.Handler {
	c := backup.Accept(l)
	w.goroutines.Go(func() {
		err := w.backUp(w.alive, c)
		if err != nil && w.alive.Err() != nil {
			err = errors.New("the worker has stopped or lost its leadership")
		}
		c.Close(err)
	})
	return c
}

func (w *Worker) backUp(ctx context.Context, c *backup.Conn) error {
	if err := c.Send(ctx, backup.Hello, nil); err != nil {
		return err
	}
	if err := c.Expect(ctx, backup.Freeze); err != nil {
		return err
	}
	store := w.engine.Store()
	thaw := sync.OnceFunc(store.Freeze())
	defer thaw()
	limit := time.AfterFunc(freezeLimit, thaw)
	defer limit.Stop()
	export, err := store.Export()
	if err != nil {
		return err
	}
	defer export.Close()
	if err := c.Send(ctx, backup.Frozen, nil); err != nil {
		return err
	}
	if err := c.Expect(ctx, backup.Resume); err != nil {
		return err
	}
	// Confirm that this replica is still the leader. If another replica has taken over, the export may be missing the
	// latest writes.
	if err := store.Confirm(); err != nil {
		return err
	}
	if !limit.Stop() {
		return fmt.Errorf("the workers did not all pause within %v", freezeLimit)
	}
	thaw()
	w.outbox.warnOfBackup()
	if err := c.Send(ctx, backup.Resumed, nil); err != nil {
		return err
	}
	return w.sendChunks(ctx, c, export)
}

// sendChunks splits the exported data of this worker's tasks into backup chunks, and sends them over c.
func (w *Worker) sendChunks(ctx context.Context, c *backup.Conn, export *storage.Export) error {
	have := map[backup.Hash]bool{}
	_, err := c.Each(ctx, backup.Have, func(name []byte) error {
		if len(name) == len(backup.Hash{}) {
			have[backup.Hash(name)] = true
		}
		return nil
	})
	if err != nil {
		return err
	}
	chunker := backup.Chunker{Emit: func(task int, entries []byte) error { return c.SendChunk(ctx, task, entries, have) }}
	program := w.part.Program
	layout := program.Layout(w.cfg.Workers)
	var mirrors []backup.MirrorOffset
	_, readErr := export.Next(func(key, val []byte) bool {
		module, task, _, ok := storage.TaskOf(key)
		if !ok || module != program.ID || layout.WorkerOfTask(task) != w.cfg.Worker {
			return true
		}
		if mirror, partition, offset := program.MirrorOffset(key, val); mirror != nil {
			mirrors = append(mirrors, backup.MirrorOffset{
				Module: mirror.Module, Depot: mirror.Object, Partition: partition, Offset: offset,
			})
		}
		err = chunker.Add(key, val)
		return err == nil
	})
	if err = errors.Join(err, readErr); err == nil {
		err = chunker.Flush()
	}
	if err != nil {
		return err
	}
	done, _ := json.Marshal(mirrors) // cannot fail
	if err := c.Send(ctx, backup.Done, done); err != nil {
		return err
	}
	c.Flush(ctx)
	return nil
}
