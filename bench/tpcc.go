package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/examples/tpcc"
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
	tpccRound   = 8 * time.Second
	tpccRounds  = 5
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

// run executes transactions on the given number of concurrent clients for the duration d, or until the maintenance that
// runs beside them has finished, if that takes longer.
func (s *tpccSystem) run(ctx context.Context, clients int, d time.Duration, maintenance ...func() error) error {
	began, cpu := time.Now(), machineCPU()
	errs := make([]error, clients+len(maintenance))
	var all sync.WaitGroup
	var maintained atomic.Int64
	for i, f := range maintenance {
		all.Go(func() {
			errs[clients+i] = f()
			maintained.Add(1)
		})
	}
	done := func() bool { return time.Since(began) >= d && int(maintained.Load()) == len(maintenance) }
	for i := range clients {
		all.Go(func() {
			for more := true; more; more = errs[i] == nil && !done() {
				t := <-s.idle
				_, errs[i] = s.execute[i](ctx, t.Next())
				s.idle <- t
				s.transactions.Add(1)
			}
		})
	}
	all.Wait()
	s.elapsed += time.Since(began)
	// Background work must not slow down the system that is measured next. It counts as if it had used all processors.
	busy := machineCPU()
	settleCPU(4 * d)
	s.elapsed += (machineCPU() - busy) / time.Duration(runtime.NumCPU())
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

func (s *tpccSystem) add(round *tpccSystem) {
	s.transactions.Add(round.transactions.Load())
	s.elapsed, s.cpu = s.elapsed+round.elapsed, s.cpu+round.cpu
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
	if err := b.load(ctx, &f, c, dirs[0]); err != nil {
		return f, err
	}
	pg.settings = []string{
		"jit=off", "plan_cache_mode=force_generic_plan", "random_page_cost=1.1", "enable_seqscan=off",
		fmt.Sprintf("shared_buffers=%dMB", engine.DefaultBudget>>20),
	}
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
	checkpoint := func() error {
		_, err := pg.query(ctx, "checkpoint")
		return err
	}
	if err := b.compare(ctx, &f, ours, peer, checkpoint); err != nil {
		return f, err
	}
	b.noteMemory(ctx, &f, c, "transactions")
	return f, errors.Join(tpcc.Audit(ctx, c.client, b.scale), pg.auditTPCC(ctx))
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
func (b tpccBenchmark) compare(ctx context.Context, f *Figure, engine, pg *tpccSystem, checkpoint func() error) error {
	if err := errors.Join(engine.run(ctx, tpccClients, b.round), pg.run(ctx, tpccClients, b.round)); err != nil {
		return err
	}
	pg.reset()
	connections, best := 0, -1.0
	for n := 4; n <= tpccClients; n *= 2 {
		// Find the best number of connections for PostgreSQL. Run this project's engine in each round too, so that both
		// systems get the same time to warm their caches.
		if err := errors.Join(engine.run(ctx, tpccClients, b.round/4), pg.run(ctx, n, b.round/4)); err != nil {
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
	var total, peerTotal tpccSystem
	var ratios []float64
	for maintenance := []func() error{checkpoint}; len(ratios) < tpccRounds; maintenance = nil {
		err := errors.Join(engine.run(ctx, tpccClients, b.round), pg.run(ctx, connections, b.round, maintenance...))
		if err != nil {
			return err
		}
		total.add(engine)
		peerTotal.add(pg)
		ours, oursPerCPU := engine.reset()
		theirs, theirsPerCPU := pg.reset()
		if b.perCPU {
			ours, theirs = oursPerCPU, theirsPerCPU
		}
		ratios = append(ratios, ours/theirs)
	}
	rate, perCPU := total.reset()
	peerRate, peerPerCPU := peerTotal.reset()
	f.note("ratios of the rounds: %.2f to %.2f", slices.Min(ratios), slices.Max(ratios))
	f.Peer += fmt.Sprintf(", at its best number of connections (%d)", connections)
	if f.Value, f.PeerValue = rate, peerRate; b.perCPU {
		f.Value, f.PeerValue = perCPU, peerPerCPU
		f.note("%.0f against %.0f per second", rate, peerRate)
	} else if perCPU > 0 {
		f.note("%.0f against %.0f per CPU-second", perCPU, peerPerCPU)
	}
	return nil
}
