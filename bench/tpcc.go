package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/deploy"
	"github.com/ramaworkshop/ramaworkshop/cluster/deploy/bundle"
	"github.com/ramaworkshop/ramaworkshop/cluster/node"
	"github.com/ramaworkshop/ramaworkshop/examples"
	"github.com/ramaworkshop/ramaworkshop/examples/tpcc"
	"github.com/ramaworkshop/ramaworkshop/rama"
)

// tpccBenchmark compares examples/tpcc with the same application in PostgreSQL. It uses the engine's default options
// and the default GOGC.
type tpccBenchmark struct {
	name    string
	scale   tpcc.Scale
	remote  bool // whether the module runs in a separate worker process
	perCPU  bool // report transactions per CPU-second, not per second
	atLeast float64
	round   time.Duration
}

const (
	tpccClients = 64
	tpccRound   = 3 * time.Second
)

// tpccSystem is one side of the TPC-C comparison: a populated database and its clients.
type tpccSystem struct {
	execute []func(context.Context, any) (int64, error) // execute[i] runs a transaction on client i
	// idle is a pool of terminals, which generate transactions. Each terminal is tied to one warehouse. Clients use the
	// terminals in turn, so that every warehouse gets traffic.
	idle chan *tpcc.Terminal

	// These fields are totals since the last call to reset.
	transactions atomic.Int64
	elapsed, cpu time.Duration
}

func newTPCCSystem(scale tpcc.Scale) *tpccSystem {
	s := &tpccSystem{idle: make(chan *tpcc.Terminal, max(10*scale.Warehouses, 2*tpccClients))}
	for id := range cap(s.idle) {
		s.idle <- scale.Terminal(int64(id))
	}
	return s
}

// run executes transactions on the given number of concurrent clients for the duration d.
func (s *tpccSystem) run(ctx context.Context, clients int, d time.Duration) error {
	began, cpu := time.Now(), machineCPU()
	errs := make([]error, clients)
	var all sync.WaitGroup
	for i := range clients {
		all.Go(func() {
			for more := true; more; more = errs[i] == nil && time.Since(began) < d {
				t := <-s.idle
				_, errs[i] = s.execute[i](ctx, t.Next())
				s.idle <- t
				s.transactions.Add(1)
			}
		})
	}
	all.Wait()
	s.elapsed += time.Since(began)
	// Wait for background flushes and compactions to finish, so that they do not slow down the system that is measured
	// next.
	settleCPU(d)
	s.cpu += machineCPU() - cpu
	return cmp.Or(errs...)
}

// settleCPU waits until the machine is almost idle or the time limit has passed.
func settleCPU(limit time.Duration) {
	const interval = 100 * time.Millisecond
	for range limit / interval {
		before := machineCPU()
		if time.Sleep(interval); machineCPU()-before < interval/4 {
			return
		}
	}
}

// reset returns the transactions per second and per CPU-second, and clears the totals.
func (s *tpccSystem) reset() (perSecond, perCPU float64) {
	n := float64(s.transactions.Swap(0))
	perSecond = n / s.elapsed.Seconds()
	if s.cpu > 0 {
		perCPU = n / s.cpu.Seconds()
	}
	s.elapsed, s.cpu = 0, 0
	return perSecond, perCPU
}

func (b tpccBenchmark) measure(ctx context.Context) (f Figure, err error) {
	per, where := "second", "in process"
	if b.perCPU {
		per = "CPU-second"
	}
	if b.remote {
		where = "over TCP"
	}
	f = Figure{
		Name: b.name, Unit: "/s", AtLeast: b.atLeast, Peer: "PostgreSQL with stored functions and synchronous commit",
		What: fmt.Sprintf("transactions per %s of a mix derived from TPC-C, %d warehouses, on disk, %d clients %s", per,
			b.scale.Warehouses, tpccClients, where),
	}
	pg := findPostgres()
	if pg == nil || b.perCPU && machineCPU() == 0 {
		f.Skipped = "this benchmark needs PostgreSQL, and Linux to measure CPU time"
		return f, nil
	}
	var dirs [2]string
	for i := range dirs {
		if dirs[i], err = os.MkdirTemp("", "ramaworkshop-bench-"); err != nil {
			return f, err
		}
		defer os.RemoveAll(dirs[i])
	}
	c := &nodeCluster{}
	defer func() { err = errors.Join(err, c.close(), pg.stop()) }()
	if err := b.launch(ctx, c, dirs[0]); err != nil {
		return f, err
	}
	cpu := machineCPU()
	if err := tpcc.Load(ctx, c.client, b.scale); err != nil {
		return f, err
	}
	if settleCPU(10 * b.round); cpu > 0 {
		f.note("loaded in %.1f CPU-seconds", (machineCPU() - cpu).Seconds())
	}
	pg.settings = []string{"jit=off", "plan_cache_mode=force_generic_plan", "random_page_cost=1.1", "enable_seqscan=off"}
	if err := pg.startWith(ctx, dirs[1], ""); err != nil {
		return f, err
	}
	if err := pg.loadTPCC(ctx, b.scale); err != nil {
		return f, err
	}
	ours, peer := newTPCCSystem(b.scale), newTPCCSystem(b.scale)
	for range tpccClients {
		conn, err := pg.connectTPCC(ctx)
		if err != nil {
			return f, err
		}
		defer conn.close()
		peer.execute = append(peer.execute, conn.execute)
		ours.execute = append(ours.execute, func(ctx context.Context, tx any) (int64, error) {
			return tpcc.Execute(ctx, c.client, tx)
		})
	}
	if err := checkSameResults(ctx, ours, peer); err != nil {
		return f, err
	}
	if err := b.compare(ctx, &f, ours, peer); err != nil {
		return f, err
	}
	return f, errors.Join(tpcc.Audit(ctx, c.client, b.scale), pg.auditTPCC(ctx))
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

// checkSameResults checks that both systems return the same results for a sequence of transactions.
func checkSameResults(ctx context.Context, ours, peer *tpccSystem) error {
	for range 500 {
		t := <-ours.idle
		tx := t.Next()
		ours.idle <- t
		got, err := ours.execute[0](ctx, tx)
		want, peerErr := peer.execute[0](ctx, tx)
		if err := errors.Join(err, peerErr); err != nil {
			return err
		}
		if got != want {
			return fmt.Errorf("%T%+[1]v returned %d, but %d in PostgreSQL", tx, got, want)
		}
	}
	return nil
}

// compare measures the engine and PostgreSQL in alternating rounds. First, it warms up both systems and finds
// PostgreSQL's best number of connections.
//
// The result is the average over all rounds. A median would hide the rounds that compactions slow down.
func (b tpccBenchmark) compare(ctx context.Context, f *Figure, engine, pg *tpccSystem) error {
	if err := errors.Join(engine.run(ctx, tpccClients, b.round), pg.run(ctx, tpccClients, b.round)); err != nil {
		return err
	}
	pg.reset()
	connections, best := 0, -1.0
	for n := 4; n <= tpccClients; n *= 2 {
		// Find the best number of connections for PostgreSQL. Run this project's engine in each round too, so that both
		// systems get the same time to warm their caches.
		if err := errors.Join(engine.run(ctx, tpccClients, b.round/2), pg.run(ctx, n, b.round/2)); err != nil {
			return err
		}
		rate, perCPU := pg.reset()
		if b.perCPU {
			rate = perCPU
		}
		if rate > best {
			connections, best = n, rate
		}
	}
	engine.reset()
	for range 5 {
		if err := errors.Join(engine.run(ctx, tpccClients, b.round), pg.run(ctx, connections, b.round)); err != nil {
			return err
		}
	}
	rate, perCPU := engine.reset()
	peerRate, peerPerCPU := pg.reset()
	f.Peer += fmt.Sprintf(", at its best number of connections (%d)", connections)
	if f.Value, f.PeerValue = rate, peerRate; b.perCPU {
		f.Value, f.PeerValue = perCPU, peerPerCPU
		f.note("%.0f against %.0f per second", rate, peerRate)
	} else if perCPU > 0 {
		f.note("%.0f against %.0f per CPU-second", perCPU, peerPerCPU)
	}
	return nil
}
