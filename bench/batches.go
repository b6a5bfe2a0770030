package bench

import (
	"context"
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// These constants set the size of the word-count input. The input resembles natural text: a few words are frequent, and
// most are rare.
const (
	lineWords = 100
	textLines = 100_000
	perBatch  = 4_000 // lines per microbatch, across 4 tasks
)

func randomLines(lines int) []string {
	rng := rand.New(rand.NewPCG(1, 2))
	zipf := rand.NewZipf(rng, 1.1, 2, 100_000)
	out := make([]string, lines)
	for i := range out {
		var b strings.Builder
		for range lineWords {
			fmt.Fprintf(&b, "word%d ", zipf.Uint64())
		}
		out[i] = b.String()
	}
	return out
}

// wordCount is a module that counts words with a microbatch topology. Each record is a line of text.
var wordCount = Module("Words", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*lines", Random)
	mb := topologies.Microbatch("words")
	mb.DeclarePState("$$counts", MapSchema(String, Long))
	mb.Source("*lines", "%mb", Batch(
		Invoke("%mb").Out("*line"),
		ops.Explode(Call(strings.Fields, "*line")).Out("*word"),
		HashPartition("*word"),
		Compound("$$counts", M{"*word": aggs.Count()}),
	))
})

// microbatchWords measures how fast a microbatch topology counts words. The input is already in the depot when the
// measurement starts. The baseline is a plain Go program that counts the same words.
func microbatchWords(ctx context.Context) (Figure, error) {
	f := Figure{
		Name: "batch-words", What: "words/s counted exactly once by a microbatch topology, on disk, 10 million words",
		Unit: "/s", AtLeast: 0.8,
		Peer: "a Go program that counts words in a map and writes each batch to Pebble with one sync",
	}
	lines := randomLines(textLines)
	err := f.alternateRounds(0, 3,
		func() (float64, error) { return countInModule(ctx, lines) },
		func() (float64, error) { return countPlain(lines) })
	return f, err
}

func countInModule(ctx context.Context, lines []string) (float64, error) {
	dir, err := os.MkdirTemp("", "ramaworkshop-bench-")
	if err != nil {
		return 0, err
	}
	defer os.RemoveAll(dir)
	c := NewCluster(OnDisk(dir))
	defer c.Close()
	if err := c.Launch(ctx, wordCount, Launch{Tasks: 4, Threads: 2}); err != nil {
		return 0, err
	}
	if err := c.PauseMicrobatch(ctx, "Words", "words"); err != nil {
		return 0, err
	}
	if err := appendLines(ctx, c.Depot("Words", "*lines"), lines); err != nil {
		return 0, err
	}
	start := time.Now()
	if err := c.ResumeMicrobatch(ctx, "Words", "words"); err != nil {
		return 0, err
	}
	if err := c.WaitForMicrobatch(ctx, "Words", "words", len(lines)); err != nil {
		return 0, err
	}
	took := time.Since(start)
	return float64(len(lines)*lineWords) / took.Seconds(), checkCount(ctx, c, lines, "word1")
}

// checkCount compares the stored count of a word with its occurrences in the lines.
func checkCount(ctx context.Context, c *Cluster, lines []string, word string) error {
	want := 0
	for _, l := range lines {
		want += strings.Count(l, word+" ")
	}
	got, err := c.PState("Words", "$$counts").SelectOne(ctx, Key(word))
	if err == nil && !Equal(got, want) {
		err = fmt.Errorf("the count of %s is %v, want %d", word, got, want)
	}
	return err
}

func appendLines(ctx context.Context, d *Depot, lines []string) error {
	var pending []*Future
	for i, l := range lines {
		pending = append(pending, d.AppendAsync(ctx, l, AppendAck))
		if len(pending) == 1000 || i == len(lines)-1 {
			for _, f := range pending {
				if _, err := f.Wait(ctx); err != nil {
					return err
				}
			}
			pending = pending[:0]
		}
	}
	return nil
}

func countPlain(lines []string) (float64, error) {
	dir, err := os.MkdirTemp("", "ramaworkshop-bench-")
	if err != nil {
		return 0, err
	}
	defer os.RemoveAll(dir)
	db, err := storage.Open(storage.Options{Dir: dir})
	if err != nil {
		return 0, err
	}
	defer db.Close()
	start := time.Now()
	all := map[string]uint64{}
	for at := 0; at < len(lines); at += perBatch {
		changed := map[string]bool{}
		for _, l := range lines[at:min(at+perBatch, len(lines))] {
			for _, w := range strings.Fields(l) {
				all[w]++
				changed[w] = true
			}
		}
		b := db.NewBatch()
		for w := range changed {
			b.Set([]byte(w), binary.BigEndian.AppendUint64(nil, all[w]))
		}
		if err := db.Apply(b); err != nil {
			return 0, err
		}
		b.Close()
	}
	return float64(len(lines)*lineWords) / time.Since(start).Seconds(), nil
}

// sumModule returns a module that adds up the numbers in a depot. The statements in body must write the total to the
// global PState $$sum.
func sumModule(body ...Stmt) *ModuleDef {
	return Module("Sums", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*in", Random)
		// Do not pause between microbatches to wait for new records. With small inputs, the default pause would
		// dominate the measured time.
		setup.SetOption("mb", "topology.microbatch.poll.new.data.frequency.millis", 0)
		mb := topologies.Microbatch("mb")
		mb.DeclarePState("$$sum", Long, Global)
		mb.Source("*in", "%mb", body...)
	})
}

// twoPhase counts the messages between tasks when numbers are summed with two-phase aggregation. The baseline sends
// every number to one task instead.
func twoPhase(ctx context.Context) (Figure, error) {
	f := Figure{
		Name: "two-phase", What: "messages sent between tasks when a Batch sums 10,000 numbers on 64 tasks (two-phase " +
			"aggregation)",
		Unit: "messages", Peer: "the same sum with every number sent to one task", RatioAtMost: 0.1,
	}
	var err error
	f.Value, err = countHops(ctx,
		sumModule(Batch(Invoke("%mb").Out("*n"), GlobalPartition(), aggs.Sum("*n").Into("$$sum"))))
	if err != nil {
		return f, err
	}
	f.PeerValue, err = countHops(ctx,
		sumModule(Invoke("%mb").Out("*n"), GlobalPartition(), aggs.Sum("*n").Into("$$sum")))
	return f, err
}

func countHops(ctx context.Context, m *ModuleDef) (float64, error) {
	env := runenv.Get()
	rec := env
	rec.Journal = journal.NewRecorder(200_000, nil)
	runenv.Set(rec)
	c := NewCluster()
	runenv.Set(env)
	defer c.Close()
	if err := c.Launch(ctx, m, Launch{Tasks: 64, Threads: 2}); err != nil {
		return 0, err
	}
	if err := c.PauseMicrobatch(ctx, "Sums", "mb"); err != nil {
		return 0, err
	}
	const n = 10_000
	for i := range n {
		if _, err := c.Depot("Sums", "*in").Append(ctx, i, AppendAck); err != nil {
			return 0, err
		}
	}
	if err := c.ResumeMicrobatch(ctx, "Sums", "mb"); err != nil {
		return 0, err
	}
	if err := c.WaitForMicrobatch(ctx, "Sums", "mb", n); err != nil {
		return 0, err
	}
	sum, err := c.PState("Sums", "$$sum").SelectOne(ctx, Stay)
	if err != nil || !Equal(sum, n*(n-1)/2) {
		return 0, fmt.Errorf("got sum %v: %w", sum, err)
	}
	hops := 0
	for _, e := range rec.Journal.Entries() {
		if e.Kind == journal.Hop && e.To != e.Task {
			hops++
		}
	}
	return float64(hops), nil
}

// growthOfGroups checks that the running time of a Batch grows linearly with the number of GroupBy groups.
var growthOfGroups = benchmarks(growth{
	name: "groups", what: "groups/s created by a Batch that puts each of N rows in its own " +
		"group", small: 20_000, large: 200_000, minRatio: 0.6,
	setup: func(ctx context.Context, size int) (func() error, int, func(), error) {
		c := NewCluster()
		m := sumModule(Batch(SubBatch(Vars("*i", "*n"),
			Invoke("%mb").Out("*size"), ops.Range(0, "*size").Out("*i"), GroupBy("*i", aggs.Count().Out("*n"))).Out("*i", "*n"),
			GlobalPartition(), aggs.Sum("*n").Into("$$sum")))
		n := 0
		return func() error {
			if _, err := c.Depot("Sums", "*in").Append(ctx, size, AppendAck); err != nil {
				return err
			}
			n++
			return c.WaitForMicrobatch(ctx, "Sums", "mb", n)
		}, size, func() { c.Close() }, c.Launch(ctx, m, Launch{Tasks: 4, Threads: 2})
	},
})
