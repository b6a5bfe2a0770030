package bench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"runtime"
	"sync"
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// appendInMemory measures appends with full ack, one hop and one increment, against a plain loop
// that commits the same batches to Pebble in memory.
func appendInMemory(ctx context.Context) (Figure, error) {
	return appendFigure(ctx, Figure{
		Name: "append-memory", What: "appends/s with full ack, one hop, one increment, in memory, 64 clients",
		Peer: "a loop that commits the same batches to Pebble in memory", AtLeast: 0.60,
	}, words, 200_000, false)
}

// appendOnDisk is appendInMemory on disk, with a sync before every ack.
func appendOnDisk(ctx context.Context) (Figure, error) {
	return appendFigure(ctx, Figure{
		Name: "append-disk", What: "appends/s with full ack, one hop, one increment, on disk, a sync before " +
			"every ack, 64 clients",
		Peer: "a single writer that commits the same batches to Pebble, syncing each one", AtLeast: 0.60,
	}, words, 20_000, true)
}

// twoHopsInMemory is appendInMemory with two hops.
func twoHopsInMemory(ctx context.Context) (Figure, error) {
	return appendFigure(ctx, Figure{
		Name: "two-hops", What: "appends/s with full ack, two hops, two increments, in memory, 64 clients",
		Peer: "a loop that commits the same batches to Pebble in memory", AtLeast: 0.50,
	}, twoHops, 200_000, false)
}

// appendFigure interleaves rounds of the engine and of the plain loop, and takes medians.
func appendFigure(ctx context.Context, f Figure, m *ModuleDef, n int, disk bool) (Figure, error) {
	var tmp []string
	defer func() {
		for _, d := range tmp {
			os.RemoveAll(d)
		}
	}()
	dir := func() (string, error) {
		if !disk {
			return "", nil
		}
		d, err := os.MkdirTemp("", "ramaworkshop-bench-")
		tmp = append(tmp, d)
		return d, err
	}
	opts := func() ([]ClusterOption, error) {
		d, err := dir()
		if d == "" {
			return nil, err
		}
		return []ClusterOption{OnDisk(d)}, err
	}
	rec, err := recorded(func(tap ClusterOption) error {
		o, err := opts()
		if err == nil {
			_, err = appendAll(ctx, m, n, append(o, tap)...)
		}
		return err
	})
	if err != nil {
		return f, err
	}
	var ours, raw, ratios []float64
	for range 5 {
		o, err := opts()
		if err != nil {
			return f, err
		}
		took, err := appendAll(ctx, m, n, o...)
		if err != nil {
			return f, err
		}
		ours = append(ours, float64(n)/took.Seconds())
		d, err := dir()
		if err != nil {
			return f, err
		}
		runtime.GC()
		if took, err = replay(d, rec); err != nil {
			return f, err
		}
		raw = append(raw, float64(n)/took.Seconds())
		ratios = append(ratios, ours[len(ours)-1]/raw[len(raw)-1])
	}
	f.Value, f.Unit, f.PeerValue, f.Ratio = median(ours), "/s", median(raw), median(ratios)
	f.Note = fmt.Sprintf("batches of %.1f writes", float64(rec.writes)/float64(rec.batches))
	return f, nil
}

// launch measures the launch of a module of 16 tasks, and the memory that it keeps, against its empty store.
func launch(ctx context.Context) (Figure, error) {
	const memoryAtMost = 2 // times the baseline's
	f := Figure{
		Name: "launch", What: "starting an in-process cluster and launching a module with 16 tasks, in memory",
		Unit: "ms", RatioAtMost: 4, Peer: "opening an empty Pebble store in memory",
	}
	var ours, peer []float64
	err := f.alternateRounds(1, 15, opening(&ours, func() (io.Closer, error) {
		c := NewCluster()
		if err := c.Launch(ctx, words, Launch{Tasks: 16, Threads: 2}); err != nil {
			return nil, errors.Join(err, c.Close())
		}
		return c, nil
	}), opening(&peer, func() (io.Closer, error) { return storage.Open(storage.Options{}) }))
	if err != nil {
		return f, err
	}
	f.note("Go heap %.2f MB, the baseline's %.2f MB", median(ours), median(peer))
	if median(ours) > memoryAtMost*median(peer) {
		f.miss("the heap is more than %d times the baseline's", memoryAtMost)
	}
	return f, nil
}

// opening returns a round that times open in milliseconds, and appends the growth of the live heap, in MB, to sizes.
func opening(sizes *[]float64, open func() (io.Closer, error)) func() (float64, error) {
	heap := func() float64 {
		var m runtime.MemStats
		runtime.GC() // pooled and finalized objects of the previous round survive one collection
		runtime.GC()
		runtime.ReadMemStats(&m)
		return float64(m.HeapAlloc) / (1 << 20)
	}
	return func() (float64, error) {
		before := heap()
		start := time.Now()
		opened, err := open()
		if err != nil {
			return 0, err
		}
		took := millis(start)
		*sizes = append(*sizes, heap()-before)
		return took, opened.Close()
	}
}

// bounce sends each record from task to task.
var bounce = Module("Bounce", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*in", Random)
	topologies.Stream("bounce").Source("*in", "*n",
		Loop(In("*i", "*n"),
			DirectPartition(ops.Mod("*i", 2)),
			If(ops.IsPos("*i"), Continue(ops.Dec("*i"))).Else(Emit())),
	)
})

// hop measures a hop between two task threads under load, against a hand-off between two goroutines.
func hop(ctx context.Context) (Figure, error) {
	f := Figure{
		Name: "hop", What: "elapsed time per hop between two task threads, 64 records in flight", Unit: "ns",
		RatioAtMost: 20, Peer: "two goroutines that pass 64 counters back and forth over Go channels",
	}
	c := NewCluster()
	defer c.Close()
	if err := c.Launch(ctx, bounce, Launch{Tasks: 2, Threads: 2}); err != nil {
		return f, err
	}
	const each = 2000
	perHop := func(run func() error) func() (float64, error) {
		return func() (float64, error) {
			start := time.Now()
			err := run()
			return float64(time.Since(start).Nanoseconds()) / (each * clients), err
		}
	}
	err := f.alternate(perHop(func() error {
		var wg sync.WaitGroup
		errs := make([]error, clients)
		for i := range clients {
			wg.Go(func() { _, errs[i] = c.Depot("Bounce", "*in").Append(ctx, each) })
		}
		wg.Wait()
		return errors.Join(errs...)
	}), perHop(func() error {
		bounceOnChannels(each)
		return nil
	}))
	return f, err
}

// bounceOnChannels is the module bounce in plain Go, with one counter for each client.
func bounceOnChannels(hops int) {
	inboxes := [2]chan int{make(chan int, clients), make(chan int, clients)}
	var inFlight sync.WaitGroup
	inFlight.Add(clients)
	for _, inbox := range inboxes {
		defer close(inbox)
		go func() {
			for n := range inbox {
				if n == 0 {
					inFlight.Done()
				} else {
					inboxes[(n-1)%2] <- n - 1
				}
			}
		}()
	}
	for range clients {
		inboxes[hops%2] <- hops
	}
	inFlight.Wait()
}

// step measures a built-in statement: an addition that binds a variable.
func step(context.Context) (Figure, error) {
	f := Figure{
		Name: "step", What: "one dataflow step with built-in operations: add, bind, continue", Unit: "ns",
		RatioAtMost: 4,
		Peer:        "the same addition of boxed values in a Go loop",
	}
	const n = 1000
	var body []Stmt
	for range n {
		body = append(body, ops.Plus("*x", 1).Out("*x"))
	}
	fn := RamaFn("steps", In("*x"), append(body, Emit("*x"))...)
	var ours, peer []float64
	for range 7 {
		start := time.Now()
		for range 500 {
			if _, err := fn.Invoke(1 << 20); err != nil {
				return f, err
			}
		}
		ours = append(ours, float64(time.Since(start).Nanoseconds())/(500*n))
		start = time.Now()
		var v any = int64(1 << 20)
		for range 500 * n {
			v = v.(int64) + 1
		}
		sink = v
		peer = append(peer, float64(time.Since(start).Nanoseconds())/(500*n))
	}
	f.Value, f.PeerValue = median(ours), median(peer)
	return f, nil
}

var sink any
