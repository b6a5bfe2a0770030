package worker

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/backup"
	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/link"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

const (
	// These timeouts limit how long a worker waits for the client that restores a backup.
	restoreConnectTimeout   = time.Minute
	restoreReconnectTimeout = 15 * time.Second
)

// restoredKey is written to the store when a restore is complete.
var restoredKey = storage.MetaKey("restored")

// Restore waits for a client to send a backup, and writes the data to the worker's store. It calls onReady once the
// client can connect through cfg.Expose. It returns at once if an earlier process has already completed the restore.
//
// If Restore fails, the worker must not be started.
func Restore(ctx context.Context, cfg Config, onReady func()) error {
	if done, err := cfg.isRestored(ctx); done || err != nil {
		return err
	}
	db, err := cfg.emptyStore()
	if err != nil {
		return err
	}
	return errors.Join(awaitBackup(ctx, cfg, db, onReady), db.Close())
}

func (cfg Config) isRestored(ctx context.Context) (bool, error) {
	if cfg.Term != nil {
		// A replicated worker gets only one attempt at a restore, so no earlier process can have completed it.
		return false, nil
	}
	db, err := cfg.OpenStore(ctx)
	if err != nil {
		return false, err
	}
	_, done, err := db.Get(nil, restoredKey)
	return done, errors.Join(err, db.Close())
}

// awaitBackup waits for the client that is restoring a backup, and writes that client's data to db. It calls onReady as
// soon as the client can connect. Only one client is accepted.
func awaitBackup(ctx context.Context, cfg Config, db *storage.DB, onReady func()) error {
	accepted := make(chan *backup.Conn, 1)
	var taken atomic.Bool
	host := link.New(link.Options{
		Self: link.Peer{ID: client.WorkerID(cfg.Instance, cfg.Worker), Incarnation: cfg.Incarnation},
		Lost: restoreReconnectTimeout, Report: cfg.Report,
		Accept: func(l *link.Link, greeting []byte) (link.Handler, error) {
			var hi client.Greeting
			if json.Unmarshal(greeting, &hi) != nil || !hi.Restore || taken.Swap(true) {
				return nil, errors.New("the worker is being restored from a backup")
			}
			c := backup.Accept(l)
			accepted <- c
			return c, nil
		},
	})
	defer host.Close()
	cfg.Expose(host)
	defer cfg.Expose(nil)
	onReady()
	select {
	case c := <-accepted:
		err := receiveBackup(ctx, c, db)
		if c.Close(err); errors.Is(err, link.ErrClosed) || errors.Is(err, link.ErrLost) {
			return errors.New("the restore command disconnected before the restore was complete: run it again")
		}
		return err
	case <-time.After(restoreConnectTimeout):
		return fmt.Errorf("the restore command did not connect within %v: run it again", restoreConnectTimeout)
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

func receiveBackup(ctx context.Context, c *backup.Conn, db *storage.DB) error {
	if err := c.Send(ctx, backup.Hello, nil); err != nil {
		return err
	}
	b := db.NewBatch()
	defer b.Close()
	_, err := c.Each(ctx, backup.Chunk, func(body []byte) error {
		chunk, err := backup.ParseChunk(body)
		if err == nil {
			err = backup.Entries(chunk.Entries, b.Set)
		}
		if err == nil {
			err = db.Apply(b)
		}
		return err
	})
	if err == nil {
		err = c.Send(ctx, backup.Done, nil)
	}
	if err == nil {
		err = c.Expect(ctx, backup.Start)
	}
	if err != nil {
		return err
	}
	b.Set(restoredKey, nil)
	return db.Apply(b)
}
