package bench

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"runtime/debug"

	"github.com/ramaworkshop/ramaworkshop/cluster/deploy"
	"github.com/ramaworkshop/ramaworkshop/cluster/deploy/bundle"
	"github.com/ramaworkshop/ramaworkshop/cluster/node"
	"github.com/ramaworkshop/ramaworkshop/examples"
	"github.com/ramaworkshop/ramaworkshop/examples/tpcc"
	"github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// load starts the engine with the initial data. It compacts the store after the load, as PostgreSQL gets a vacuum and a
// checkpoint. A running cluster has no command for that, so it is restarted.
func (b tpccBenchmark) load(ctx context.Context, f *Figure, c *nodeCluster, dir string) error {
	resetPeakMemory()
	if err := b.launch(ctx, c, dir); err != nil {
		return err
	}
	began := machineCPU()
	if err := tpcc.Load(ctx, c.client, b.scale); err != nil {
		return err
	}
	b.noteMemory(ctx, f, c, "load")
	loaded := machineCPU()
	err := c.close()
	*c = nodeCluster{}
	if err := errors.Join(err, compactStores(ctx, dir)); err != nil {
		return err
	}
	if began > 0 {
		f.note("loaded in %.1f CPU-seconds, compacted in %.1f", (loaded - began).Seconds(), (machineCPU() - loaded).Seconds())
	}
	if resetPeakMemory(); !b.remote {
		return b.launch(ctx, c, dir)
	}
	if err := c.start(ctx, dir, node.Config{}, 1); err != nil {
		return err
	}
	return poll(ctx, "the worker to restart", func() (bool, error) {
		_, err := c.client.Depot("Wholesale", "*rows").PartitionInfo(ctx, 0)
		return err == nil, nil
	})
}

func (b tpccBenchmark) launch(ctx context.Context, c *nodeCluster, dir string) error {
	const tasks, threads = 4, 2
	if !b.remote {
		c.client = rama.NewCluster(rama.OnDisk(dir))
		return c.client.Launch(ctx, tpcc.Wholesale, rama.Launch{Tasks: tasks, Threads: threads})
	}
	if err := c.start(ctx, dir, node.Config{}, 1); err != nil {
		return err
	}
	source := &bundle.Source{}
	for _, name := range []string{"module.go", "records.go"} {
		text, err := examples.TPCC.ReadFile("tpcc/" + name)
		if err != nil {
			return err
		}
		source.Files = append(source.Files, bundle.File{Name: name, Text: string(text)})
	}
	to := &deploy.Cluster{Opened: c.admin, Stdout: io.Discard}
	_, err := to.Launch(ctx, source, "Wholesale", deploy.Launched{Tasks: tasks, Threads: threads, Workers: 1})
	return err
}

// compactStores compacts every store below dir that has table files.
func compactStores(ctx context.Context, dir string) error {
	return filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(path) != ".sst" {
			return err
		}
		db, err := storage.Open(storage.Options{Dir: filepath.Dir(path)})
		if err == nil {
			err = errors.Join(db.Compact(ctx), db.Close())
		}
		if err != nil {
			return err
		}
		return fs.SkipDir
	})
}

// resetPeakMemory excludes earlier work from the peak memory of this process, on Linux.
func resetPeakMemory() {
	debug.FreeOSMemory()
	if f, err := os.OpenFile("/proc/self/clear_refs", os.O_WRONLY, 0); err == nil {
		_, _ = f.WriteString("5") // after a failure, the reported peak is only too high
		_ = f.Close()
	}
}

// noteMemory adds the peak memory of the engine's process to f, if the system reports it.
func (b tpccBenchmark) noteMemory(ctx context.Context, f *Figure, c *nodeCluster, phase string) {
	pid := os.Getpid()
	if b.remote {
		workers, err := c.workers(ctx, "Wholesale")
		if err != nil {
			return
		}
		pid = workers[0].pid
	}
	peak, err := peakMemory(pid)
	if binary, errBinary := fileMemory(pid); err == nil && errBinary == nil {
		f.note("peak memory during the %s: %.0f MB, and %.0f MB for the binary", phase, peak-binary, binary)
	}
}
