package bench

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/deploy"
	"github.com/ramaworkshop/ramaworkshop/cluster/node"
	"github.com/ramaworkshop/ramaworkshop/cluster/worker"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// documentsSource is the source code of a module that stores each document in a depot and in a subindexed map.
const documentsSource = `package documents

import . "github.com/ramaworkshop/ramaworkshop/rama"

var Documents = Module("Documents", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*documents", Random)
	s := topologies.Stream("store")
	s.DeclarePState("$$shelves", MapSchema(String, MapSchema(Long, String).Subindexed()))
	s.Source("*documents", Keys("*shelf", "*id", "*text"),
		HashPartition("*shelf"),
		LocalTransform("$$shelves", Key("*shelf", "*id"), TermVal("*text")),
	)
})
`

const documentBytes = 4000

// documentText returns the text of a document. The text is random, so storage cannot compress it.
func documentText(id int) string {
	var seed [32]byte
	binary.BigEndian.PutUint64(seed[:], uint64(id))
	random := make([]byte, documentBytes/4*3)
	_, _ = rand.NewChaCha8(seed).Read(random) // never fails
	return base64.StdEncoding.EncodeToString(random)
}

// inParallel calls f(i) for each i in the range [from, to), on the given number of goroutines.
func inParallel(goroutines, from, to int, f func(i int) error) error {
	var taken atomic.Int64
	var running sync.WaitGroup
	errs := make([]error, goroutines)
	for g := range errs {
		running.Go(func() {
			for i := from + int(taken.Add(1)) - 1; i < to && errs[g] == nil; i = from + int(taken.Add(1)) - 1 {
				errs[g] = f(i)
			}
		})
	}
	running.Wait()
	return cmp.Or(errs...)
}

// appendDocuments appends the documents with IDs in [from, to), using shelf as their PState key.
func appendDocuments(ctx context.Context, d *Depot, shelf string, from, to int) error {
	return inParallel(1024, from, to, func(id int) error {
		_, err := d.Append(ctx, M{"shelf": shelf, "id": id, "text": documentText(id)})
		return err
	})
}

// memorySize configures the benchmark "worker-memory". The documents field is the number of documents to store under
// the PState key "first". The key "rest" gets nine times as many.
type memorySize struct {
	documents int
	budget    worker.Budget
}

var fullMemory = memorySize{documents: 27_000, budget: worker.DefaultBudget}

// measure compares the peak memory of a worker process with its budget.
func (s memorySize) measure(ctx context.Context) (f Figure, err error) {
	megabytes := s.documents * documentBytes / 1e6
	f = Figure{
		Name: "worker-memory", Unit: "MB", RatioAtMost: 1,
		What: fmt.Sprintf("peak resident memory of a worker, without its binary, that stores %d MB, reads it back, "+
			"answers four concurrent selects of %d MB and refuses selects of %d MB", 10*megabytes, megabytes, 9*megabytes),
		Peer: "its memory budget", PeerValue: float64(s.budget.Bytes() >> 20),
	}
	if _, err := peakMemory(os.Getpid()); err != nil {
		f.Skipped = "the peak memory of a process is available only on Linux"
		return f, nil
	}
	dir, err := os.MkdirTemp("", "ramaworkshop-bench-")
	if err != nil {
		return f, err
	}
	c := &nodeCluster{}
	defer func() { err = errors.Join(err, c.close(), os.RemoveAll(dir)) }()
	if err := c.start(ctx, dir, node.Config{WorkerMemory: s.budget.Bytes()}, 1); err != nil {
		return f, err
	}
	if err := c.launch(ctx, documentsSource, "Documents", deploy.Launched{Tasks: 2, Threads: 2, Workers: 1}); err != nil {
		return f, err
	}
	_, instance, err := c.instance(ctx, "Documents")
	if err != nil {
		return f, err
	}
	pid, err := c.pid(ctx, nodeName(0), api.WorkerQuery{Module: "Documents", Instance: instance.Number})
	if err != nil {
		return f, err
	}
	d := documentsClient{c.client.Depot("Documents", "*documents"), c.client.PState("Documents", "$$shelves")}
	first, all := s.documents, 10*s.documents
	var mapped float64
	for _, step := range []struct {
		name string
		run  func() error
	}{
		{fmt.Sprintf("%d MB stored and read", megabytes), func() error { return d.storeAndRead(ctx, "first", 0, first) }},
		{"selected", func() error { return d.selectFirst(ctx, first) }},
		{fmt.Sprintf("%d MB stored and read", 10*megabytes), func() error { return d.storeAndRead(ctx, "rest", first, all) }},
		{"selected", func() error { return d.selectFirst(ctx, first) }},
		{"refused", func() error { return d.selectTooMuch(ctx) }},
	} {
		if err := step.run(); err != nil {
			return f, fmt.Errorf("%s: %w", step.name, err)
		}
		peak, errPeak := peakMemory(pid)
		resident, err := fileMemory(pid)
		if err := errors.Join(errPeak, err); err != nil {
			return f, err
		}
		mapped = max(mapped, resident) // the kernel may have reclaimed pages of the binary since the peak
		f.Value = peak - mapped
		f.note("%s: %.0f MB (%.2f)", step.name, f.Value, f.Value/f.PeerValue)
	}
	f.note("the binary adds %.0f MB", mapped)
	return f, nil
}

var residentFiles = regexp.MustCompile(`RssFile:\s*(\d+) kB`)

// fileMemory returns the resident file-backed memory of a process, in MB.
func fileMemory(pid int) (float64, error) {
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	m := residentFiles.FindSubmatch(status)
	if m == nil {
		return 0, errors.Join(fmt.Errorf("the status of process %d has no RssFile", pid), err)
	}
	kB, err := strconv.ParseFloat(string(m[1]), 64)
	return kB / 1024, err
}

// documentsClient is a client of the module Documents.
type documentsClient struct {
	depot   *Depot
	shelves *PState
}

// storeAndRead stores the documents with IDs in [from, to) on the given shelf, and reads them back. It also reads the
// whole depot.
func (d documentsClient) storeAndRead(ctx context.Context, shelf string, from, to int) error {
	const page = 1000
	if err := appendDocuments(ctx, d.depot, shelf, from, to); err != nil {
		return err
	}
	for id := from; id < to; id += page {
		texts, err := d.shelves.Select(ctx, Key(shelf), SortedMapRangeFrom(id, RangeOptions{Max: page}), MapVals)
		if err := cmp.Or(err, checkTexts(texts, id, min(id+page, to))); err != nil {
			return err
		}
	}
	read := 0
	for partition := range 2 {
		info, err := d.depot.PartitionInfo(ctx, partition)
		for at := info.Start; at < info.End && err == nil; at += page {
			var records []any
			records, err = d.depot.Read(ctx, partition, at, min(at+page, info.End))
			read += len(records)
		}
		if err != nil {
			return err
		}
	}
	if read != to {
		return fmt.Errorf("read %d records from the depot, but appended %d", read, to)
	}
	return nil
}

// selectFirst reads all documents under the key "first" from four goroutines at once.
func (d documentsClient) selectFirst(ctx context.Context, count int) error {
	paths := [][]Nav{{Key("first"), MapVals}, {Key("first"), SortedMapRangeFrom(0), MapVals}}
	return inParallel(4, 0, 4, func(i int) error {
		texts, err := d.shelves.Select(ctx, paths[i%2]...)
		return cmp.Or(err, checkTexts(texts, 0, count))
	})
}

func (d documentsClient) selectTooMuch(ctx context.Context) error {
	for _, all := range []Nav{MapVals, SortedMapRangeFrom(0)} {
		_, err := d.shelves.Select(ctx, Key("rest"), all)
		if err == nil || !strings.Contains(err.Error(), "exceeds the worker's limit") {
			return errors.Join(errors.New("a select that exceeds the limit was not refused for its size"), err)
		}
	}
	return nil
}

// checkTexts checks that texts holds the documents with IDs in [from, to). It compares only a sample of the contents.
func checkTexts(texts []any, from, to int) error {
	if len(texts) != to-from {
		return fmt.Errorf("selected %d documents from %d on, but expected %d", len(texts), from, to-from)
	}
	for i := 0; i < len(texts); i += 37 {
		if texts[i] != documentText(from+i) {
			return fmt.Errorf("document %d has the wrong text", from+i)
		}
	}
	return nil
}
