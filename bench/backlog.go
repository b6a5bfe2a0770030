package bench

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

const (
	// recordCost is how long each write of a backlog keeps a processor busy.
	recordCost = 2 * time.Millisecond
	// The pauses between reads cycle through this many whole milliseconds, from 0. With a fixed pause, each read would
	// arrive at the same point of a turn, and the longest wait would be missed.
	readPauses = 20
	// maxReadMillis is the target for the longest wait: about the longest delay that a person does not notice.
	maxReadMillis = 100

	backlogPeer = "PostgreSQL with the same writes pipelined on one connection, and reads on another"
)

// backlogSize configures the benchmarks that read a counter while a backlog of writes increments it.
type backlogSize struct{ records, rounds int }

var fullBacklog = backlogSize{records: 3000, rounds: 3}

func (s backlogSize) stream(ctx context.Context) (Figure, error) {
	f := Figure{
		Name: "backlog-stream", What: "longest wait of a select during a stream topology's backlog",
		Unit: "ms", AtMost: maxReadMillis, Peer: backlogPeer,
	}
	return s.measure(ctx, f, backlogEngine{})
}

func (s backlogSize) microbatch(ctx context.Context) (Figure, error) {
	f := Figure{
		Name: "backlog-microbatch", What: "longest wait of a select during a microbatch topology's backlog",
		Unit: "ms", AtMost: maxReadMillis, Peer: backlogPeer,
	}
	return s.measure(ctx, f, backlogEngine{microbatch: true})
}

func (s backlogSize) query(ctx context.Context) (Figure, error) {
	f := Figure{
		Name: "backlog-query", What: "longest wait of a query of all tasks during a stream topology's backlog",
		Unit: "ms", AtMost: maxReadMillis, Peer: backlogPeer,
	}
	return s.measure(ctx, f, backlogEngine{query: true})
}

// measure alternates between the engine and PostgreSQL. The result is the longest wait in any round.
func (s backlogSize) measure(ctx context.Context, f Figure, e backlogEngine) (Figure, error) {
	f.What += fmt.Sprintf(" of %d records of %v each, on one task thread, on disk", s.records, recordCost)
	ours, peer := backlogRounds{records: s.records}, backlogRounds{records: s.records}
	pg := findPostgres()
	for range s.rounds {
		if err := e.backlogRound(ctx, &ours); err != nil {
			return f, err
		}
		if pg == nil {
			continue
		}
		if err := pg.backlogRound(ctx, &peer); err != nil {
			return f, fmt.Errorf("PostgreSQL: %w", err)
		}
	}
	f.Value = slices.Max(ours.waits)
	f.note("%s", ours.summary())
	if pg == nil {
		f.skipPeer(noPostgres)
		return f, nil
	}
	f.PeerValue = slices.Max(peer.waits)
	f.note("PostgreSQL: %s", peer.summary())
	return f, nil
}

// backlogRounds collects the measurements of one system.
type backlogRounds struct {
	records  int       // writes per round
	waits    []float64 // latency of each read, in milliseconds
	backlogs []float64 // duration of each round's writes, in seconds
}

func (r *backlogRounds) summary() string {
	return fmt.Sprintf("backlog %.2f s (%.2f to %.2f), %d reads per round, median wait %.1f ms", median(r.backlogs),
		slices.Min(r.backlogs), slices.Max(r.backlogs), len(r.waits)/len(r.backlogs), median(r.waits))
}

// run measures one round. It calls write, which returns when all writes are visible, and reads the counter meanwhile.
func (r *backlogRounds) run(write func() error, read func() (int64, error)) error {
	var writeErr error
	written := make(chan struct{}) // closed by the writer
	go func() {
		defer close(written)
		start := time.Now()
		writeErr = write()
		r.backlogs = append(r.backlogs, time.Since(start).Seconds())
	}()
	count, readErr := r.readUntil(written, read)
	<-written
	if err := errors.Join(writeErr, readErr); err != nil {
		return err
	}
	if count != int64(r.records) {
		return fmt.Errorf("the final count is %d, want %d", count, r.records)
	}
	return nil
}

// readUntil reads the counter repeatedly, and returns the result of the first read that starts after written is closed.
func (r *backlogRounds) readUntil(written <-chan struct{}, read func() (int64, error)) (int64, error) {
	var previous int64
	for final := false; !final; {
		select {
		case <-written:
			final = true
		case <-time.After(time.Duration(len(r.waits)%readPauses) * time.Millisecond):
		}
		start := time.Now()
		count, err := read()
		if err != nil {
			return 0, err
		}
		r.waits = append(r.waits, time.Since(start).Seconds()*1000)
		if count < previous {
			return 0, fmt.Errorf("the count went backward from %d to %d", previous, count)
		}
		previous = count
	}
	return previous, nil
}

// backlogEngine selects the engine's workload. The zero value writes with a stream topology and reads with selects.
type backlogEngine struct {
	microbatch bool // write with a microbatch topology
	query      bool // read with a query topology
}

// spin keeps the task thread busy for recordCost, and returns its argument.
func spin(record int64) int64 {
	for start := time.Now(); time.Since(start) < recordCost; {
	}
	return record
}

func (e backlogEngine) module() *ModuleDef {
	return Module("Backlog", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*in", Random)
		work := Call(spin, "*record").Out("*done")
		increment := LocalTransform("$$counts", Key("all"), NilToVal(0), Term(ops.Inc))
		if e.microbatch {
			// The default delay before the first microbatch would count as part of the backlog's duration.
			setup.SetOption("count", "topology.microbatch.poll.new.data.frequency.millis", 0)
			mb := topologies.Microbatch("count")
			mb.DeclarePState("$$counts", MapSchema(String, Long))
			mb.Source("*in", "%mb", Invoke("%mb").Out("*record"), work, HashPartition("all"), increment)
		} else {
			s := topologies.Stream("count")
			s.DeclarePState("$$counts", MapSchema(String, Long))
			s.Source("*in", "*record", work, HashPartition("all"), increment)
		}
		topologies.Query("total", In(), "*total",
			AllPartition(), LocalSelect("$$counts", Key("all"), NilToVal(0)).Out("*count"),
			OriginPartition(), aggs.Sum("*count").Out("*total"))
	})
}

// backlogRound runs one round on a new cluster.
func (e backlogEngine) backlogRound(ctx context.Context, r *backlogRounds) (err error) {
	dir, err := os.MkdirTemp("", "ramaworkshop-bench-")
	if err != nil {
		return err
	}
	c := NewCluster(OnDisk(dir))
	defer func() { err = errors.Join(err, c.Close(), os.RemoveAll(dir)) }()
	if err := c.Launch(ctx, e.module(), Launch{Tasks: 4, Threads: 1}); err != nil {
		return err
	}
	return r.run(
		func() error { return e.write(ctx, c, r.records) },
		func() (int64, error) { return e.read(ctx, c) })
}

// write appends all records at once, and waits until the topology has processed them.
func (e backlogEngine) write(ctx context.Context, c *Cluster, records int) error {
	depot := c.Depot("Backlog", "*in")
	appends := make([]*Future, records)
	for i := range appends {
		appends[i] = depot.AppendAsync(ctx, i)
	}
	for _, a := range appends {
		if _, err := a.Wait(ctx); err != nil {
			return err
		}
	}
	if e.microbatch {
		return c.WaitForMicrobatch(ctx, "Backlog", "count", records)
	}
	return nil
}

func (e backlogEngine) read(ctx context.Context, c *Cluster) (count int64, err error) {
	var v any
	if e.query {
		v, err = c.Query("Backlog", "total").Invoke(ctx)
	} else {
		v, err = c.PState("Backlog", "$$counts").SelectOne(ctx, Key("all"), NilToVal(0))
	}
	count, isNumber := v.(int64)
	if err == nil && !isNumber {
		err = fmt.Errorf("the count is %v, want a number", v)
	}
	return count, err
}
