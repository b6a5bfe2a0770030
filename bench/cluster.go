package bench

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/deploy"
	"github.com/ramaworkshop/ramaworkshop/cluster/node"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// wordsSource is the source code of a word-count module. It is a copy of twoHops that can be deployed to a cluster.
const wordsSource = `package words

import (
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

var Words = Module("Words", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*words", Random)
	s := topologies.Stream("count")
	s.DeclarePState("$$counts", MapSchema(String, Long))
	s.DeclarePState("$$reached", MapSchema(Long, Long))
	s.Source("*words", Keys("*text"),
		HashPartition("*text"),
		LocalTransform("$$counts", Key("*text"), NilToVal(0), Term(ops.Inc)),
		LocalSelect("$$counts", Key("*text")).Out("*n"),
		HashPartition("*n"),
		LocalTransform("$$reached", Key("*n"), NilToVal(0), Term(ops.Inc)),
	)
})
`

// WorkerArg is the command-line argument that starts this program as a worker process. It must be the only argument.
const WorkerArg = "cluster-worker"

// deployWords starts a node in this process and deploys the Words module to it. The workers run as separate processes.
// The results are a client and a cleanup function.
func deployWords(ctx context.Context, workers int) (*Cluster, func() error, error) {
	c, _, cleanup, err := deployWordsWith(ctx, node.Config{}, workers)
	return c, cleanup, err
}

// deployWordsWith starts an in-process node with the configuration cfg, and deploys the Words module to that node. The
// results are a client, the node and a cleanup function.
func deployWordsWith(ctx context.Context, cfg node.Config, workers int) (*Cluster, *node.Node, func() error, error) {
	dir, err := os.MkdirTemp("", "ramaworkshop-bench-")
	if err != nil {
		return nil, nil, func() error { return nil }, err
	}
	c := &nodeCluster{}
	cleanup := func() error { return errors.Join(c.close(), os.RemoveAll(dir)) }
	if err := c.start(ctx, dir, cfg, 1); err != nil {
		return nil, nil, cleanup, err
	}
	err = c.launch(ctx, wordsSource, "Words", deploy.Launched{Tasks: 8, Threads: 4, Workers: workers})
	return c.client, c.nodes[0], cleanup, err
}

// fromOutside returns a benchmark of appends to a module that runs in separate worker processes and stores its data on
// disk. The baseline is the same module in this process.
func fromOutside(workers int, atLeast float64) func(ctx context.Context) (Figure, error) {
	return func(ctx context.Context) (f Figure, err error) {
		f = Figure{
			Name: fmt.Sprintf("cluster-%d", workers), Unit: "/s", AtLeast: atLeast,
			What: fmt.Sprintf("appends/s with full ack, two hops, on disk, 1,024 in flight, from an external client to a "+
				"%d-worker module",
				workers),
			Peer: "the same module in the same process as its clients",
		}
		remoteCluster, cleanup, err := deployWords(ctx, workers)
		defer func() { err = errors.Join(err, cleanup()) }()
		if err != nil {
			return f, err
		}
		dir, err := os.MkdirTemp("", "ramaworkshop-bench-")
		if err != nil {
			return f, err
		}
		defer os.RemoveAll(dir)
		localCluster := NewCluster(OnDisk(dir))
		defer localCluster.Close()
		if err := localCluster.Launch(ctx, twoHops, Launch{Tasks: 8, Threads: 4}); err != nil {
			return f, err
		}
		err = f.alternate(
			func() (float64, error) { return flood(ctx, remoteCluster, 40_000) },
			func() (float64, error) { return flood(ctx, localCluster, 40_000) })
		return f, err
	}
}

// flood appends n records, 1,024 at a time, and returns the appends per second.
func flood(ctx context.Context, c *Cluster, n int) (float64, error) {
	return floodDepot(ctx, c.Depot("Words", "*words"), n)
}

// floodDepot appends n records to the depot d from 1,024 goroutines, and returns the appends per second.
func floodDepot(ctx context.Context, d *Depot, n int) (float64, error) {
	var next atomic.Int64
	var running sync.WaitGroup
	errs := make(chan error, 1)
	start := time.Now()
	for range 1024 {
		running.Go(func() {
			for i := next.Add(1); i <= int64(n); i = next.Add(1) {
				if _, err := d.Append(ctx, word{fmt.Sprint("word-", i%1000)}); err != nil {
					select {
					case errs <- err:
					default:
					}
					return
				}
			}
		})
	}
	running.Wait()
	select {
	case err := <-errs:
		return 0, err
	default:
		return float64(n) / time.Since(start).Seconds(), nil
	}
}
