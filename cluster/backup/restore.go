package backup

import (
	"context"
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/engine/placement"
)

// Send restores a backup. It sends the data to the workers of a new module instance, and then tells the workers to
// start. The threads argument is the instance's number of task threads.
//
// If the transfer fails, the workers fail too. Send does not wait for the workers to start, so the caller must ask the
// conductors for the workers' status.
func Send(ctx context.Context, cluster *client.Cluster, d *Dir, m *Manifest, to *client.Place, threads int) error {
	conns, err := dial(ctx, cluster, to, client.Greeting{Module: m.Module, Restore: true})
	defer conns.close()
	if err != nil {
		return err
	}
	layout := placement.Layout{Tasks: m.Tasks, Threads: threads, Workers: len(conns)}
	err = parallel(ctx, len(conns), func(ctx context.Context, n int) error {
		owns := func(task int) bool { return layout.WorkerOfTask(task) == n }
		if err := sendTasks(ctx, conns[n], d, m, owns); err != nil {
			return fmt.Errorf("send the data of worker %d: %w", n, err)
		}
		return nil
	})
	if err != nil {
		return err
	}
	for _, c := range conns {
		// Ignore the error. A worker closes its link as soon as it has read the Start message, so c.Send can fail even
		// after a successful delivery.
		_ = c.Send(ctx, Start, nil)
	}
	for _, c := range conns {
		c.Flush(ctx)
	}
	return nil
}

// sendTasks sends backup chunks to a worker, and waits until the worker has stored them. It sends only the chunks of
// the tasks for which owns returns true.
func sendTasks(ctx context.Context, c *Conn, d *Dir, m *Manifest, owns func(task int) bool) error {
	for task, names := range m.Chunks {
		if !owns(task) {
			continue
		}
		for _, name := range names {
			file, err := d.readChunk(m.ID, name)
			if err == nil {
				err = c.send(ctx, append(chunkHeader(task, name), file...), window)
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
