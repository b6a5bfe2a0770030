package bench

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/deploy"
	"github.com/ramaworkshop/ramaworkshop/cluster/node"
)

const archiveSource = `package archive

import . "github.com/ramaworkshop/ramaworkshop/rama"

var Archive = Module("Archive", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*documents", Random)
})
`

// replicaLogMB is the maximum size of a replica's log, in MB, once the other replicas have caught up.
const replicaLogMB = 80

// trimDisk returns a benchmark that fills a depot, trims 99% of the records, and measures each node's disk usage. The
// space must be freed without any further writes.
func trimDisk(count, replication int) func(context.Context) (Figure, error) {
	return func(ctx context.Context) (f Figure, err error) {
		const tasks = 16
		data := float64(count*documentBytes) / (1 << 20)
		f = Figure{
			Name: "trim-disk", Unit: "MB", Peer: "the same before trimming",
			What: fmt.Sprintf("disk space of the largest node after a depot of %.0f MB at replication factor %d is "+
				"trimmed to 1%%, without further writes", data, replication),
		}
		dir, err := os.MkdirTemp("", "ramaworkshop-bench-")
		if err != nil {
			return f, err
		}
		c := &nodeCluster{}
		defer func() { err = errors.Join(err, c.close(), os.RemoveAll(dir)) }()
		if err := c.start(ctx, dir, node.Config{}, replication); err != nil {
			return f, err
		}
		layout := deploy.Launched{Tasks: tasks, Threads: 2, Workers: 1, Replication: replication}
		if err := c.launch(ctx, archiveSource, "Archive", layout); err != nil {
			return f, err
		}
		if err := appendDocuments(ctx, c.client.Depot("Archive", "*documents"), "", 0, count); err != nil {
			return f, err
		}
		if f.PeerValue, err = maxDiskUsage(dir, replication); err != nil {
			return f, err
		}
		target := data/10 + 2
		if replication > 1 {
			target += min(replicaLogMB, 1.05*data)
		}
		f.RatioAtMost = target / f.PeerValue
		began := time.Now()
		if err := errors.Join(
			c.admin.SetOption(ctx, "Archive", "*documents", "depot.max.entries.per.partition", int64(count/tasks/100)),
			c.admin.SetOption(ctx, "Archive", "*documents", "depot.trim.delay.seconds", 0.1),
		); err != nil {
			return f, err
		}
		var measureErr error
		// Ignore the error. After a timeout, f.Value is still above the target, so the benchmark fails anyway.
		_ = poll(ctx, "the disk space to be freed", func() (bool, error) {
			f.Value, measureErr = maxDiskUsage(dir, replication)
			return f.Value <= target, measureErr
		})
		f.note("after %v", time.Since(began).Round(time.Second))
		for before := f.PeerValue; measureErr == nil && f.Value < before && sleep(ctx, time.Second) == nil; {
			before = f.Value // measure again until the disk usage stops shrinking
			f.Value, measureErr = maxDiskUsage(dir, replication)
		}
		if replication > 1 {
			f.note("includes up to %d MB of replica log", replicaLogMB)
		}
		return f, errors.Join(measureErr, ctx.Err())
	}
}

// maxDiskUsage returns the highest disk usage of any node, in MB.
func maxDiskUsage(dir string, nodes int) (float64, error) {
	largest := int64(0)
	for i := range nodes {
		size := int64(0)
		err := filepath.Walk(filepath.Join(dir, nodeName(i)), func(_ string, info fs.FileInfo, err error) error {
			if err == nil && !info.IsDir() {
				size += info.Size()
			} else if errors.Is(err, fs.ErrNotExist) { // deleted during the walk
				return nil
			}
			return err
		})
		if err != nil {
			return 0, err
		}
		largest = max(largest, size)
	}
	return float64(largest) / (1 << 20), nil
}
