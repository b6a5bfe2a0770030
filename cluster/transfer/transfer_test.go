package transfer_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/transfer"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/clustertest"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

func launch(t *testing.T) *clustertest.Cluster {
	t.Helper()
	m, err := ramabridge.Module(Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*a", Random, Global)
		setup.DeclareDepot("*b", Random, Global)
		setup.DeclareDepot("*keyed", HashBy("k"))
		setup.DeclareDepot("*routed", PartitionBy(func(v any, n int) int { return int(v.(int64)) % n }))
		setup.DeclareDepot("*fill", Random, Global)
		s := topologies.Stream("s")
		s.DeclarePState("$$last", MapSchema(Long, Long))
		s.Source("*keyed", Keys("*k", "*n"), LocalTransform("$$last", Key("*k"), TermVal("*n")))
		f := topologies.Stream("f")
		f.DeclarePState("$$deep", MapSchema(String, FixedKeys{
			"list": ListSchema(Object).Subindexed(), "map": MapSchema(Long, SetSchema(Long).Subindexed()).Subindexed(),
			"name": String,
		}))
		f.DeclarePState("$$one", Long, Global)
		f.DeclarePState("$$private", Long, Private)
		f.Source("*fill", Keys("*k", "*field", "*v"),
			LocalTransform("$$deep", Key("*k", "*field"), TermVal("*v")),
			LocalTransform("$$one", TermVal(7)))
	}))
	if err != nil {
		t.Fatal(err)
	}
	c, err := clustertest.New(t.TempDir(), 2, func(string) {})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	if err := c.Launch(t.Context(), m, engine.Launch{Tasks: 2, Threads: 2}); err != nil {
		t.Fatal(err)
	}
	return c
}

func load(
	ctx context.Context, c transfer.Client, depot string, in io.Reader, skip transfer.Ranges, progress func(int64),
) (transfer.Report, error) {
	program, err := c.ProgramContext(ctx, "M")
	if err != nil {
		return transfer.Report{}, err
	}
	r, err := transfer.NewReader(in, transfer.Auto, skip)
	if err != nil {
		return transfer.Report{}, err
	}
	return transfer.Import(ctx, transfer.Depot{Client: c, Module: "M", Name: depot, Grace: time.Minute}, program, r, progress)
}

// pageRecorder collects exported data and records the size of the largest write.
type pageRecorder struct {
	bytes.Buffer
	largest int
}

func (p *pageRecorder) Write(b []byte) (int, error) {
	p.largest = max(p.largest, len(b))
	return p.Buffer.Write(b)
}

func export(t *testing.T, c transfer.Client, name string) *pageRecorder {
	t.Helper()
	var out pageRecorder
	done, err := transfer.Export{Client: c, Module: "M", Name: name}.Run(t.Context(), &out)
	if err != nil || done.Lines != int64(bytes.Count(out.Bytes(), []byte("\n"))) || done.Offsets != done.Total {
		t.Fatalf("export %s: %+v, %v", name, done, err)
	}
	return &out
}

func appendAll(t *testing.T, c transfer.Client, depot string, vs ...any) {
	t.Helper()
	var all []engine.Pending
	for _, v := range vs {
		p, err := c.AppendContext(t.Context(), "M", depot, v, task.FullAck)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, p)
	}
	for _, p := range all {
		if _, err := p.Wait(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
}

func keyedRecords(n int) string {
	var b strings.Builder
	for i := range n {
		fmt.Fprintf(&b, "{\"k\":%d,\"n\":%d}\n", i%7, i)
	}
	return b.String()
}

// checkKeyed checks that the depot "*keyed" contains each of the n generated test records exactly once. Records with
// the same key must be in their original order.
func checkKeyed(t *testing.T, c transfer.Client, n int) {
	t.Helper()
	next, count := []int{0, 1, 2, 3, 4, 5, 6}, 0
	for line := range strings.Lines(export(t, c, "*keyed").String()) {
		var k, i int
		if _, err := fmt.Sscanf(line, `{"k":%d,"n":%d}`, &k, &i); err != nil || i != next[k] {
			t.Fatalf("got %s, want n = %d; %v", line, next[k], err)
		}
		next[k], count = i+7, count+1
	}
	if count != n {
		t.Fatalf("the depot has %d records, want %d", count, n)
	}
}

func TestExportedDepotImportsUnchanged(t *testing.T) {
	c, rng := launch(t), rand.New(rand.NewPCG(3, 4))
	vs := []any{value.NewList(int64(1))}
	for range suite.Size(2_500, 30_000) {
		vs = append(vs, transfer.RandomValue(rng, 3))
	}
	// Check that the page size stays limited when large records follow small ones.
	for range 12 {
		vs = append(vs, strings.Repeat("x", 200<<10))
	}
	appendAll(t, c, "*a", vs...)
	out := export(t, c, "*a")
	if out.largest > 1<<20 {
		t.Errorf("a page has %d bytes", out.largest)
	}
	if r, err := load(t.Context(), c, "*b", out, nil, nil); err != nil || !r.Complete || r.Records != int64(len(vs)) {
		t.Fatalf("%+v, %v", r, err)
	}
	got, err := c.Read(t.Context(), "M", "*b", 0, 0, int64(len(vs)))
	if err != nil {
		t.Fatal(err)
	}
	for i, v := range vs {
		if !bytes.Equal(value.Encode(nil, got[i]), value.Encode(nil, v)) {
			t.Fatalf("%s became %s", value.Exact(v), value.Exact(got[i]))
		}
	}
}

func TestBadLineAndResume(t *testing.T) {
	c, lines := launch(t), strings.SplitAfter(keyedRecords(1500), "\n")
	for _, bad := range []string{"{\"k\": \n", "5\n"} { // invalid JSON, and a record that the partitioner refuses
		in := "\n" + lines[0] + "\n" + strings.Join(lines[1:1200], "") + bad + strings.Join(lines[1200:], "")
		skip, want := transfer.Ranges{}, "2-1202"
		if bad == "5\n" {
			skip, want = transfer.Ranges{{From: 2, To: 1202}}, ""
		}
		r, err := load(t.Context(), c, "*keyed", strings.NewReader(in), skip, nil)
		if err == nil || !strings.HasPrefix(err.Error(), "line 1203: ") || r.Stored.String() != want || r.Complete ||
			r.Unknown != nil {
			t.Fatalf("%+v, %v", r, err)
		}
		checkKeyed(t, c, 1200)
	}
	fixed := strings.NewReader("\n\n" + strings.Join(lines[:1200], "") + "\n" + strings.Join(lines[1200:], ""))
	if r, err := load(t.Context(), c, "*keyed", fixed, transfer.Ranges{{From: 2, To: 1202}}, nil); err != nil {
		t.Fatalf("%+v, %v", r, err)
	}
	checkKeyed(t, c, 1500)
}

func TestProcessingFailure(t *testing.T) {
	c := launch(t)
	r, err := load(t.Context(), c, "*keyed", strings.NewReader(keyedRecords(2)+`{"k": 1, "n": "x"}`), nil, nil)
	if !errors.As(err, new(*task.Failure)) || r.Stored.String() != "1-3" || !r.Unprocessed.Has(3) {
		t.Errorf("%+v, %v", r, err)
	}
}

// TestInterruptAndResume checks that an interrupted import reports exactly which records it has stored, even if it is
// blocked reading its input.
func TestInterruptAndResume(t *testing.T) {
	c, in := launch(t), keyedRecords(3000)
	silent, _ := io.Pipe()
	defer silent.Close()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	r, err := load(ctx, c, "*keyed", io.MultiReader(strings.NewReader(in), silent), nil, func(int64) { cancel() })
	if !errors.Is(err, context.Canceled) || r.Complete || r.Unknown != nil || r.Records == 3000 {
		t.Fatalf("%+v, %v", r, err)
	}
	checkKeyed(t, c, int(r.Records))
	ctx, cancel = context.WithCancel(t.Context())
	defer cancel()
	left := 3000 - r.Records
	r, err = load(ctx, c, "*keyed", io.MultiReader(strings.NewReader(in), silent), r.Stored, func(n int64) {
		if n == left {
			cancel()
		}
	})
	if !errors.Is(err, context.Canceled) || r.Complete {
		t.Fatalf("%+v, %v", r, err)
	}
	checkKeyed(t, c, 3000)
}

// TestWorkerCrash checks that no record is lost, duplicated or reordered when a worker crashes and restarts.
func TestWorkerCrash(t *testing.T) {
	c, n := launch(t), suite.Size(4_000, 30_000)
	_, err := load(t.Context(), c, "*keyed", strings.NewReader(keyedRecords(n)), nil, func(done int64) {
		if done%2500 == 1000 {
			if err := errors.Join(c.Kill("M", int(done/2500%2)), c.Revive(t.Context(), "M", int(done/2500%2))); err != nil {
				t.Error(err)
			}
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	checkKeyed(t, c, n)
}

func TestOrderWithCustomPartitioner(t *testing.T) {
	c := launch(t)
	var in, even, odd strings.Builder
	for i := range 2000 {
		fmt.Fprintln(io.MultiWriter(&in, []io.Writer{&even, &odd}[i%2]), i)
	}
	if _, err := load(t.Context(), c, "*routed", strings.NewReader(in.String()), nil, nil); err != nil {
		t.Fatal(err)
	}
	if export(t, c, "*routed").String() != even.String()+odd.String() {
		t.Error("the partitions do not have their records in input order")
	}
}

// scriptedClient is a fake client that calls result to determine the outcome of each append.
type scriptedClient struct {
	transfer.Client
	result func(ctx context.Context, v any) error
	sent   atomic.Int64
}

type scriptedAppend struct {
	c *scriptedClient
	v any
}

func (s *scriptedClient) AppendContext(_ context.Context, _, _ string, v any, _ task.AckLevel) (engine.Pending, error) {
	s.sent.Add(1)
	return scriptedAppend{s, v}, nil
}

func (a scriptedAppend) Wait(ctx context.Context) (any, error) { return nil, a.c.result(ctx, a.v) }
func (scriptedAppend) GiveUp()                                 {}

func waitFor(t *testing.T, what string, cond func() bool) {
	t.Helper()
	for end := time.Now().Add(time.Minute); !cond(); time.Sleep(time.Millisecond) {
		if time.Now().After(end) {
			t.Fatal("timed out waiting for", what)
		}
	}
}

func TestMixedOutcomes(t *testing.T) {
	c := &scriptedClient{}
	c.result = func(_ context.Context, v any) error {
		waitFor(t, "all appends", func() bool { return c.sent.Load() == 7 })
		return map[any]error{int64(2): task.ErrNotStored, int64(3): task.ErrLost, int64(5): task.ErrCrashed}[v]
	}
	r, err := transfer.NewReader(strings.NewReader("1\n2\n3\n\n5\n6\n7\n8\n9\n"), transfer.Auto, transfer.Ranges{{From: 7, To: 7}})
	if err != nil {
		t.Fatal(err)
	}
	got, err := transfer.Import(t.Context(), transfer.Depot{Client: c}, &task.Program{}, r, nil)
	if !errors.Is(err, task.ErrNotStored) || got.FailedAt != 2 || got.Stored.String() != "1,6,8-9" ||
		got.Unknown.String() != "3-5" || got.Records != 4 || got.Complete {
		t.Errorf("%+v, %v", got, err)
	}
}

func TestImportFindsTheRecordThatFailsItsBatch(t *testing.T) {
	c := &scriptedClient{}
	c.result = func(_ context.Context, v any) error {
		waitFor(t, "all appends", func() bool { return c.sent.Load() == 4 })
		if v.(int64) < 3 {
			return &task.Failure{Cause: task.CauseBatch}
		}
		return &task.Failure{Cause: task.CausePanic}
	}
	r, err := transfer.NewReader(strings.NewReader("1\n2\n3\n4\n"), transfer.Auto, nil)
	if err != nil {
		t.Fatal(err)
	}
	got, err := transfer.Import(t.Context(), transfer.Depot{Client: c}, &task.Program{}, r, nil)
	if got.FailedAt != 1 || got.ThrownAt != 3 {
		t.Errorf("%+v, %v", got, err)
	}
}

func TestImportDoesNotNeedReturnValues(t *testing.T) {
	c := &scriptedClient{result: func(context.Context, any) error { return task.ErrAcksLost }}
	r, err := transfer.NewReader(strings.NewReader("1\n2\n"), transfer.Auto, nil)
	if err != nil {
		t.Fatal(err)
	}
	got, err := transfer.Import(t.Context(), transfer.Depot{Client: c}, &task.Program{}, r, nil)
	if err != nil || !got.Complete || got.Records != 2 || len(got.Unprocessed) > 0 {
		t.Errorf("%+v, %v", got, err)
	}
}

// TestWindow runs Send against a cluster that never responds. Send must stop at the in-flight limit, and report the
// outcome of each sent record as unknown.
func TestWindow(t *testing.T) {
	for record, want := range map[*transfer.Record]int64{
		{Size: 1}: 1024, {Size: 1 << 20}: 2, {Size: 100 << 20}: 1,
		{Size: 2, Value: make([]byte, 2<<20)}: 1, // a struct's missing fields are not in its JSON
	} {
		ctx, cancel := context.WithCancel(t.Context())
		c := &scriptedClient{}
		var read atomic.Int64
		c.result = func(waiting context.Context, _ any) error {
			waitFor(t, "a full window", func() bool { return read.Load() > want && c.sent.Load() >= want })
			cancel()
			<-waiting.Done()
			return waiting.Err()
		}
		var unknown int64
		complete := transfer.Depot{Client: c}.Send(ctx, func() (transfer.Record, bool) {
			read.Add(1)
			return *record, true
		}, func(o *transfer.Outcome) {
			if _, known := o.Stored(); !known {
				unknown++
			}
		})
		if cancel(); complete || unknown != want || c.sent.Load() != want {
			t.Errorf("records of %d bytes: %d sent and %d unknown, want %d", record.Size, c.sent.Load(), unknown, want)
		}
	}
}

// trimmingClient simulates trimmed depots by hiding all records before the start offset. Real trimming would take
// minutes.
type trimmingClient struct {
	transfer.Client
	start int64
}

func (c *trimmingClient) PartitionInfo(ctx context.Context, module, depot string, partition int) (task.Offsets, error) {
	o, err := c.Client.PartitionInfo(ctx, module, depot, partition)
	o.Start = c.start
	return o, err
}

func (c *trimmingClient) DepotPage(
	ctx context.Context, module, depot string, p int, from, to int64,
) (task.Followed, error) {
	if from < c.start {
		from = -1 // force the worker's usual error for reading before the depot's start
	}
	return c.Client.DepotPage(ctx, module, depot, p, from, to)
}

func TestExportTrimmedDepot(t *testing.T) {
	c := &trimmingClient{Client: launch(t), start: 100}
	var vs []any
	for i := range int64(2500) {
		vs = append(vs, i)
	}
	appendAll(t, c, "*a", vs...)
	var out strings.Builder
	done, err := transfer.Export{Client: c, Module: "M", Name: "*a", Progress: func(transfer.Exported) {
		c.start = 2498
		appendAll(t, c, "*a", "appended after the export started")
	}}.Run(t.Context(), &out)
	if err != nil || done != (transfer.Exported{Lines: 2002, Offsets: 2400, Total: 2400, Trimmed: 398}) ||
		!strings.HasPrefix(out.String(), "100\n") || !strings.HasSuffix(out.String(), "\n2099\n2498\n2499\n") {
		t.Errorf("%+v, %v", done, err)
	}
}

func TestExportPState(t *testing.T) {
	c := launch(t)
	var want []string
	line := func(format string, args ...any) {
		want = append(want, `{"partition":0,"path":`+fmt.Sprintf(format, args...)+"}\n")
	}
	var list, set []any
	for i := range 12 {
		list = append(list, strings.Repeat("x", 200<<10))
		line(`["a","list",%d],"value":%q`, i, list[i])
	}
	for i := range int64(4500) {
		set = append(set, i)
		line(`["a","map",1],"element":%d`, i)
	}
	line(`["a","map",2],"value":{"#__set":[]}`)
	line(`["a","name"],"value":"Ann"`)
	line(`["b","list"],"value":[]`)
	put := func(k, field string, v any) any { return value.MapOf("k", k, "field", field, "v", v) }
	appendAll(t, c, "*fill", put("a", "list", value.NewList(list...)), put("a", "name", "Ann"),
		put("a", "map", value.MapOf(int64(1), value.NewSet(set...), int64(2), value.EmptySet)),
		put("b", "list", value.EmptyList))
	out := export(t, c, "$$deep")
	if got := slices.Collect(strings.Lines(out.String())); !slices.Equal(got, want) || out.largest > 1<<20 {
		t.Errorf("got %d lines, want %d; the largest page has %d bytes; the last lines are %.100q", len(got), len(want),
			out.largest, got[max(0, len(got)-4):])
	}
	if got := export(t, c, "$$one").String(); got != `{"partition":0,"path":[],"value":7}`+"\n" {
		t.Errorf("got %s", got)
	}
	if _, err := (transfer.Export{Client: c, Module: "M", Name: "$$private"}).Run(t.Context(), out); !errors.Is(err, task.ErrPrivate) {
		t.Errorf("a private PState: %v", err)
	}
}

// exportWhile exports $$deep, and calls change after each page.
func exportWhile(t *testing.T, c transfer.Client, change func()) (string, error) {
	var out bytes.Buffer
	_, err := transfer.Export{
		Client: c, Module: "M", Name: "$$deep", Partitions: []int{0}, Progress: func(transfer.Exported) { change() },
	}.Run(t.Context(), &out)
	return out.String(), err
}

func TestExportPStateIsASnapshot(t *testing.T) {
	c := launch(t)
	list := make([]any, 7000)
	for i := range list {
		list[i] = int64(i)
	}
	store := func(k string) {
		appendAll(t, c, "*fill", value.MapOf("k", k, "field", "list", "v", value.NewList(list...)))
	}
	store("b")
	want := export(t, c, "$$deep").String()
	got, err := exportWhile(t, c, func() {
		list = list[1:] // shifts every element
		store("b")
		store("c")
	})
	if err != nil || got != want {
		t.Errorf("got %d lines and the error %v, want the %d lines from before the changes",
			strings.Count(got, "\n"), err, strings.Count(want, "\n"))
	}
	if now := export(t, c, "$$deep").String(); strings.Count(now, "\n") != 2*len(list) {
		t.Errorf("the next export has %d lines, want %d", strings.Count(now, "\n"), 2*len(list))
	}

	_, err = exportWhile(t, c, func() {
		if err := c.Restart(t.Context(), "M", 0); err != nil {
			t.Fatal(err)
		}
	})
	if err == nil || !strings.Contains(err.Error(), "export the PState again") {
		t.Errorf("after a restart: %v", err)
	}
}
