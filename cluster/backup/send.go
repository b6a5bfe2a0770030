package backup

import (
	"context"
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/engine/placement"
)

// Send transfers a backup to the workers of a new instance with the given number of threads, and tells them to start.
// After an error, the workers fail. The caller learns from the conductors whether they have started.
func Send(ctx context.Context, cluster *client.Cluster, d *Dir, m *Manifest, to *client.Place, threads int) error {
	all, err := dial(ctx, cluster, to, client.Greeting{Module: m.Module, Restore: true})
	defer all.close()
	if err != nil {
		return err
	}
	layout := placement.Layout{Tasks: m.Tasks, Threads: threads, Workers: len(all)}
	err = parallel(ctx, len(all), func(ctx context.Context, n int) error {
		if err := sendTasks(ctx, all[n], d, m, func(task int) bool { return layout.WorkerOfTask(task) == n }); err != nil {
			return fmt.Errorf("send the data of worker %d: %w", n, err)
		}
		return nil
	})
	if err != nil {
		return err
	}
	for _, c := range all {
		_ = c.Send(ctx, Start, nil) // a worker closes its link as soon as it has read this
	}
	for _, c := range all {
		c.Flush(ctx)
	}
	return nil
}

// sendTasks returns when a worker has stored the chunks of its tasks.
func sendTasks(ctx context.Context, c *Conn, d *Dir, m *Manifest, owns func(task int) bool) error {
	for task, names := range m.Chunks {
		if !owns(task) {
			continue
		}
		for _, name := range names {
			file, err := d.readChunk(m.ID, name)
			if err == nil {
				err = c.send(ctx, append(chunkMessage(task, name), file...), window)
			}
			if err != nil {
				return err
			}
		}
	}
	if err := c.Send(ctx, Done, nil); err != nil {
		return err
	}
	return c.Expect(ctx, Done)
}
