package backup

import (
	"context"
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/engine/placement"
)

// Send restores a backup. It sends the data to the workers of a new module instance, and then tells the workers to
// start. The last argument is the number of task threads in the new instance.
//
// If the transfer fails, the workers fail too. Send does not wait for the workers to start. The caller must get their
// status from the conductors.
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
		// Ignore the error. A worker closes its link as soon as it has read the Start message, so c.Send can fail even
		// after a successful delivery.
		_ = c.Send(ctx, Start, nil)
	}
	for _, c := range all {
		c.Flush(ctx)
	}
	return nil
}

// sendTasks sends a worker the chunks of the tasks that it owns, and waits until the worker has stored them.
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
