package rama_test

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"runtime/pprof"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/internal/clustertest"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
	"github.com/ramaworkshop/ramaworkshop/internal/simtest"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// This file generates histories of one client, and clientmodel_test.go checks them. A seed determines the calls and the
// faults, but not how they interleave, so repeat a failing seed with -count.

var historiesFor = flag.Duration("for", 0, "run client histories with new seeds for this long")

func TestClientHistories(t *testing.T) {
	t.Parallel()
	first, last := simtest.Seeds(suite.Few(t, 2, suite.Size[int64](8, 200)))
	end := time.Now().Add(*historiesFor)
	seeds := make(chan int64)
	var running sync.WaitGroup
	for range 8 { // histories spend most of their time waiting
		running.Go(func() {
			for seed := range seeds {
				t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) { runClientHistory(t, seed) })
			}
		})
	}
	seed := first
	for ; seed <= last || time.Now().Before(end) && !t.Failed(); seed++ {
		seeds <- seed
	}
	close(seeds)
	running.Wait()
	t.Logf("ran %d histories", seed-first)
}

const (
	historyTasks, historyWorkers = 4, 3
	// linkStall is how long a slow link delivers nothing. It exceeds the client's and the workers' one-second limits.
	linkStall = 1300 * time.Millisecond
)

// historyDepots has a depot for each kind of partitioner. Each update changes the partitioner of *changing.
var historyDepots = []string{"*random", "*global", "*field", "*function", "*custom", "*migrated", "*changing"}

// A clientHistory is one run: several goroutines append while faults occur, and then the client is closed.
type clientHistory struct {
	t      *testing.T
	rng    *rand.Rand // for the faults; each writer has its own
	dir    string
	client *Cluster
	// admin launches and updates the module. In process, it is the client, and workers is nil.
	admin   *Cluster
	workers *clustertest.Cluster
	version int
	stalled sync.Map // maps a stalledLink to the time at which it recovers
	closing atomic.Bool
	model   clientModel

	// Each history has only some ingredients, so that one expected error does not hide another.
	refusals, endedContexts, echoes, unfinished bool
	depots                                      []string
	latency                                     time.Duration // of every frame
	stalls                                      bool
}

type stalledLink struct {
	from   int
	worker string
}

func runClientHistory(t *testing.T, seed int64) {
	rng := rand.New(rand.NewPCG(uint64(seed), 0))
	h := &clientHistory{
		t: t, rng: rng, dir: t.TempDir(),
		refusals: rng.IntN(3) == 0, endedContexts: rng.IntN(3) == 0, echoes: rng.IntN(3) == 0, unfinished: rng.IntN(6) == 0,
	}
	h.depots = historyDepots[rng.IntN(len(historyDepots)):]
	h.latency, h.stalls = time.Duration(rng.IntN(3))*time.Millisecond, rng.IntN(2) == 0
	if seed%4 == 0 {
		h.admin = NewCluster(OnDisk(h.dir))
		h.client = h.admin
	} else {
		h.admin = Joined(h.dir, historyWorkers)
		h.workers = Engine(h.admin).(*clustertest.Cluster)
		h.workers.Delay = h.delay
		if seed%8 == 7 {
			h.workers.Replication = 3
		}
		h.client = ClientOf(h.admin)
	}
	if rng.IntN(3) == 0 {
		Engine(h.client).(interface{ SetMaxBacklog(int64) }).SetMaxBacklog(20 * engine.AppendOverhead)
	}
	h.launch()
	h.mustReturn("a writer or Close", h.run)
	h.close()
	h.mustReturn("a Wait after Close", h.model.waitForAll)

	// Discard whatever is still in flight, because Close has claimed that the records have arrived.
	h.stalled.Clear()
	if h.workers == nil {
		h.admin = NewCluster(OnDisk(h.dir))
		h.launch()
	} else if h.workers.Replication < 2 {
		must(t, h.workers.WhileStopped(t.Context(), "M", func(string) error { return nil }))
	}
	defer h.admin.Close()
	h.model.check(t, h.admin)
}

// mustReturn checks the rule that no call blocks forever.
func (h *clientHistory) mustReturn(what string, f func()) {
	done := make(chan struct{})
	go func() {
		defer close(done)
		f()
	}()
	select {
	case <-done:
	case <-time.After(suite.Patience):
		_ = pprof.Lookup("goroutine").WriteTo(h.t.Output(), 1)
		h.t.Fatalf("blocked: %s has not returned", what)
	}
}

func (h *clientHistory) launch() {
	must(h.t, h.admin.Launch(h.t.Context(), h.module(), Launch{Tasks: historyTasks, Threads: historyTasks}))
}

func (h *clientHistory) module() *ModuleDef {
	keyOf := func(r map[any]any) int64 { return r["key"].(int64) } // fails for a record without a key
	custom := PartitionBy(func(r any, n int) int { return int(keyOf(r.(map[any]any))) % n })
	changing := []DepotPartitioner{HashBy("key"), custom, HashBy(keyOf)}[h.version%3]
	return Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*random", Random)
		setup.DeclareDepot("*global", Random, Global)
		setup.DeclareDepot("*field", HashBy("key"))
		setup.DeclareDepot("*function", HashBy(keyOf))
		setup.DeclareDepot("*custom", custom)
		setup.DeclareDepot("*migrated", HashBy("key"), DepotMigration("check", func(r map[any]any) any {
			r["key"] = keyOf(r)
			return r
		}))
		setup.DeclareDepot("*changing", changing)
		s := topologies.Stream("s")
		for _, depot := range historyDepots {
			s.Source(depot, "*r", Call(h.process, "*r").Out("*unfinished"), Filter("*unfinished"),
				Async(func(ctx context.Context) (any, error) {
					<-ctx.Done()
					return nil, nil
				}))
		}
	})
}

// process is the topology's Go function. It reports whether the record's processing should never finish.
func (h *clientHistory) process(r map[any]any) bool {
	if r["echo"] == true {
		echo := h.model.add(&modelRecord{depot: "*function", writer: noWriter, level: NoAck, mayFail: true})
		// A remote client waits for a worker that is stopping. That worker would exit if this call blocked its thread.
		limit := time.Hour
		if h.workers != nil {
			limit = 100 * time.Microsecond
		}
		ctx, cancel := context.WithTimeout(context.Background(), limit)
		defer cancel()
		h.model.started(echo, h.client.Depot("M", echo.depot).AppendAsync(ctx, echo.value(), NoAck))
	}
	return r["unfinished"] == true
}

func (h *clientHistory) run() {
	var stop atomic.Bool
	var writers, closers sync.WaitGroup
	for w := range 1 + h.rng.IntN(3) {
		rng := rand.New(rand.NewPCG(h.rng.Uint64(), 0))
		writers.Go(func() { h.write(w, rng, &stop) })
	}
	for range h.rng.IntN(9) {
		pauseUpTo(h.rng, 20*time.Millisecond)
		h.fault()
	}
	pauseUpTo(h.rng, 20*time.Millisecond)
	stop.Store(true)
	if h.rng.IntN(3) > 0 {
		writers.Wait()
	}
	h.closing.Store(true)
	for i := range 1 + h.rng.IntN(3) {
		delay := time.Duration(i*h.rng.IntN(2000)) * time.Microsecond
		closers.Go(func() {
			time.Sleep(delay)
			h.close()
		})
	}
	if h.rng.IntN(2) == 0 {
		h.fault()
	}
	closers.Wait()
	writers.Wait()
}

// pauseUpTo varies the timing of a history. No check depends on its length.
func pauseUpTo(rng *rand.Rand, limit time.Duration) {
	time.Sleep(time.Duration(rng.Int64N(int64(limit))))
}

func (h *clientHistory) close() { h.model.close(h.client) }

// write appends in bursts. The last one follows the request to stop, so that Close finds records in flight.
func (h *clientHistory) write(writer int, rng *rand.Rand, stop *atomic.Bool) {
	blocks := rng.IntN(3) == 0
	for burst, last := 0, false; !last; burst++ {
		pauseUpTo(rng, time.Duration(1+burst/32)*time.Millisecond)
		last = stop.Load()
		depot := h.depots[rng.IntN(len(h.depots))]
		for range 1 + rng.IntN(16) {
			r := &modelRecord{depot: depot, writer: writer, key: rng.IntN(6)}
			r.level = []Option{FullAck, AppendAck, NoAck}[rng.IntN(3)]
			r.unfinished = h.unfinished && last && !blocks && rng.IntN(4) == 0
			h.append(r, rng, blocks && rng.IntN(4) == 0)
		}
	}
}

// append makes one call. If waits is set, the caller receives its outcome.
func (h *clientHistory) append(r *modelRecord, rng *rand.Rand, waits bool) {
	v := h.model.add(r).value()
	v["echo"] = h.echoes && rng.IntN(4) == 0
	if h.refusals && rng.IntN(10) == 0 {
		r.mayFail, r.writer = true, noWriter
		v["key"] = []any{"not a number", make(chan int)}[rng.IntN(2)] // refused by a task, or by the client
	}
	limit := time.Hour
	if h.endedContexts && rng.IntN(4) == 0 {
		r.mayFail, limit = true, time.Duration(rng.IntN(4))*500*time.Microsecond
	}
	ctx, cancel := context.WithTimeout(h.t.Context(), limit)
	defer cancel()
	d := h.client.Depot("M", r.depot)
	switch {
	case !waits:
		h.model.started(r, d.AppendAsync(ctx, v, r.level))
	case rng.IntN(2) == 0:
		_, r.err = d.Append(ctx, v, r.level)
		h.model.started(r, nil)
	default:
		f := d.AppendAsync(ctx, v, r.level)
		_, r.err = f.Wait(ctx)
		h.model.started(r, f)
	}
	r.waited, r.mayFail = waits, r.mayFail || h.closing.Load()
}

func (h *clientHistory) delay(from int, address string) {
	time.Sleep(h.latency)
	worker, _, _ := strings.Cut(address, ".")
	if until, ok := h.stalled.Load(stalledLink{from, worker}); ok {
		time.Sleep(time.Until(until.(time.Time)))
	}
}

// fault injects one fault. A slow link outlasts the call, so that it overlaps the next fault.
func (h *clientHistory) fault() {
	ctx, kind, worker := h.t.Context(), h.rng.IntN(6), h.rng.IntN(historyWorkers)
	var err error
	switch {
	case h.workers == nil || kind == 0:
		h.t.Log("update")
		h.version++
		if h.workers != nil && h.rng.IntN(2) == 0 {
			var m *engine.Module
			if m, err = ramabridge.Module(h.module()); err == nil {
				err = h.workers.CrashAndUpdate(ctx, m, func() { h.t.Log("all workers crash during the update") })
			}
			break
		}
		err = h.admin.Update(ctx, h.module())
		if h.workers == nil && h.closing.Load() {
			return // the cluster may have closed first
		}
	case kind <= 2 && h.stalls:
		from := max(h.rng.IntN(2*historyWorkers)-historyWorkers, clustertest.FromClient)
		h.t.Logf("slow link from %d to worker %d", from, worker)
		h.stalled.Store(stalledLink{from, fmt.Sprint("M ", worker)}, time.Now().Add(linkStall))
	case h.workers.Replication > 1:
		h.t.Logf("failover of worker %d", worker)
		if leader := h.workers.Leader("M", worker); leader != nil {
			if err = leader.Kill(); err == nil {
				err = leader.Start(ctx)
			}
		}
	case kind == 3:
		h.t.Logf("restart of worker %d", worker)
		err = h.workers.Restart(ctx, "M", worker)
	case h.rng.IntN(4) == 0:
		h.t.Logf("broken connections to worker %d", worker)
		h.workers.Net.Break(h.workers.Addresses("M")[worker])
	default:
		h.t.Logf("crash of worker %d", worker)
		if err = h.workers.Kill("M", worker); err == nil {
			pauseUpTo(h.rng, 30*time.Millisecond)
			err = h.workers.Revive(ctx, "M", worker)
		}
	}
	if err != nil {
		h.t.Error(err)
	}
}
