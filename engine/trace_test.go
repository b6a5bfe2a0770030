package engine_test

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/trace"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// clicksModule returns a module that counts clicks per page and per country. It also appends each click's page to the
// depot *pages, which a microbatch topology reads.
func clicksModule(t *testing.T) *engine.Module {
	t.Helper()
	m, err := ramabridge.Module(Module("Clicks", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*clicks", HashBy(ops.First))
		setup.DeclareDepot("*pages", Disallow)
		s := topologies.Stream("count")
		s.DeclarePState("$$pages", MapSchema(String, Long))
		s.DeclarePState("$$countries", MapSchema(String, Long))
		s.Source("*clicks", Elems("*page", "*country"),
			HashPartition("*page"),
			LocalTransform("$$pages", Key("*page"), NilToVal(0), Term(ops.Inc)),
			DepotAppend("*pages", "*page", NoAck),
			HashPartition("*country"),
			LocalTransform("$$countries", Key("*country"), NilToVal(0), Term(ops.Inc)),
		)
		mb := topologies.Microbatch("total")
		mb.DeclarePState("$$total", Long, Global)
		mb.Source("*pages", "%pages", Invoke("%pages").Out("*page"), GlobalPartition(),
			Compound("$$total", aggs.Count()))
	}))
	if err != nil {
		t.Fatal(err)
	}
	return m
}

// runClicks simulates ten clicks under the given faults, with a trace sampling rate of 1/oneIn. It returns the traces,
// the fault counts and the number of scheduler turns.
func runClicks(t *testing.T, seed uint64, oneIn int64, faults sched.Faults) ([]trace.Trace, sched.Had, int64) {
	t.Helper()
	sim := sched.NewSim(seed)
	sim.Faults = faults
	c, err := engine.New(engine.Config{Scheduler: sim, Seed: seed})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	m := clicksModule(t)
	m.Options = append(m.Options, engine.Option{Name: "depot.trace.one.in", Value: oneIn})
	if err := c.Launch(t.Context(), m, engine.Launch{Tasks: 4, Threads: 4}); err != nil {
		t.Fatal(err)
	}
	for i := range 10 {
		p, err := c.Append("Clicks", "*clicks", value.NewList(fmt.Sprint("/", i%3), "CH"), task.FullAck)
		if err != nil {
			t.Fatal(err)
		}
		// Ignore the error, because an injected fault may lose the append or fail its first attempt.
		_, _ = p.Wait(t.Context())
	}
	sim.Calm()
	sim.Advance(600_000)
	part, err := c.Part("Clicks")
	if err != nil {
		t.Fatal(err)
	}
	var out []trace.Trace
	for _, r := range part.Traces.All() {
		out = append(out, part.Traces.Of(r.Record))
	}
	return out, sim.Had(), sim.Turns()
}

// formatTrace formats a trace as a tree, with each span's relative start time in milliseconds.
func formatTrace(tr trace.Trace) string {
	var b strings.Builder
	began, _, _ := tr.Took()
	fmt.Fprintf(&b, "%s %d/%d\n", tr.Depot, tr.Partition, tr.Offset)
	var writeChildren func(parent uint64, depth int)
	writeChildren = func(parent uint64, depth int) {
		for _, s := range tr.Spans {
			if s.Parent != parent {
				continue
			}
			fmt.Fprintf(&b, "%s%s", strings.Repeat("  ", depth), s.Kind)
			for _, more := range []string{s.Topology, s.Key, s.Why} {
				if more != "" {
					fmt.Fprintf(&b, " %s", more)
				}
			}
			fmt.Fprintf(&b, " on %d", s.Task)
			if s.Kind == trace.Hop {
				fmt.Fprintf(&b, " to %d", s.To)
			}
			if s.Other != nil {
				fmt.Fprintf(&b, " (%s %d/%d)", s.Other.Depot, s.Other.Partition, s.Other.Offset)
			}
			fmt.Fprintf(&b, " +%d", (s.Began-began)/1e6)
			if s.Failed != "" {
				fmt.Fprintf(&b, ": %s", s.Failed)
			}
			b.WriteByte('\n')
			writeChildren(s.ID, depth+1)
		}
	}
	writeChildren(0, 1)
	return b.String()
}

// TestTraceAcrossTasks checks that a trace follows a record across topologies and tasks. If an event appends another
// record, the trace must link to that record.
func TestTraceAcrossTasks(t *testing.T) {
	got, _, _ := runClicks(t, 1, 1, sched.Faults{})
	var b strings.Builder
	for _, tr := range got[len(got)-2:] {
		b.WriteString(formatTrace(tr))
	}
	want := `*pages 0/0
  append on 0 (*clicks 0/0) +0
    attempt total on 0 +200
*clicks 0/0
  append "/0" on 0 +0
    attempt count on 0 +0
      event count on 0 +0
        hop HashPartition on 0 to 0 +0
          event count on 0 +0
            hop HashPartition on 0 to 3 +0
              event count on 3 +0
                store on 3 +0
            store on 0 +0
            hop DepotAppend on 0 to 0 (*pages 0/0) +0
    answer on 0 +0
`
	if b.String() != want {
		t.Errorf("got\n%s\nwant\n%s", b.String(), want)
	}
}

// TestSimFaults checks that traces are deterministic under injected faults, and that each trace shows the outcome of
// its record.
func TestSimFaults(t *testing.T) {
	var all sched.Had
	faultCounts := map[string]int{}
	for seed := uint64(1); seed <= suite.Size[uint64](15, 60); seed++ {
		faults := sched.Faults{Drop: 0.15, Duplicate: 0.15, Restart: 0.02, Crash: 0.01, Tell: seed%2 == 0}
		got, had, turns := runClicks(t, seed, 1, faults)
		all = all.Plus(had)
		if again, _, _ := runClicks(t, seed, 1, faults); !reflect.DeepEqual(got, again) {
			t.Fatalf("seed %d left other traces the second time", seed)
		}
		if none, same, n := runClicks(t, seed, 0, faults); len(none) > 0 || same != had || n != turns {
			t.Fatalf("seed %d without traces: %d traces, %+v in %d turns; with them %+v in %d", seed, len(none), same, n, had, turns)
		}
		for _, tr := range got {
			if problem := findInconsistency(tr, faultCounts); problem != "" {
				t.Fatalf("seed %d: %s:\n%s", seed, problem, formatTrace(tr))
			}
		}
	}
	t.Logf("what went wrong: %+v, and what traces said of it: %v", all, faultCounts)
	for _, what := range []string{"twice", "retried", "leads nowhere"} {
		if faultCounts[what] == 0 {
			t.Errorf("no trace says %q: %v", what, faultCounts)
		}
	}
}

// findInconsistency describes an inconsistency in the trace tr, or returns "" if there is none. It also updates
// faultCounts with the faults that appear in the trace.
func findInconsistency(tr trace.Trace, faultCounts map[string]int) string {
	spans := map[uint64]trace.Span{}
	hasChildren := map[uint64]bool{}
	for _, s := range tr.Spans {
		if _, twice := spans[s.ID]; twice {
			return fmt.Sprintf("two spans have the ID %x", s.ID)
		}
		spans[s.ID] = s
		hasChildren[s.Parent] = true
	}
	lastAttempts := map[string]trace.Span{}
	for _, s := range tr.Spans {
		parent, ok := spans[s.Parent]
		switch {
		case s.Kind == trace.Append:
			continue
		case !ok:
			return fmt.Sprintf("the %s at %d has come from nowhere", s.Kind, s.Began)
		case s.Began < parent.Began:
			return fmt.Sprintf("the %s at %d began before the %s that led to it", s.Kind, s.Began, parent.Kind)
		case s.Ended == 0 || s.Ended < s.Began:
			return fmt.Sprintf("the %s at %d has no end", s.Kind, s.Began)
		case s.Twice:
			faultCounts["twice"]++
		case s.Kind == trace.Hop && s.Other == nil && !hasChildren[s.ID]:
			faultCounts["leads nowhere"]++
		}
		if s.Kind != trace.Attempt {
			continue
		}
		if prev := lastAttempts[s.Topology]; prev.Began <= s.Began {
			if prev.Failed != "" {
				faultCounts["retried"]++
			}
			lastAttempts[s.Topology] = s
		}
	}
	if len(lastAttempts) != 1 || tr.Failed() != "" {
		return "it was processed, and the trace does not say so"
	}
	return ""
}

// TestTraceAcrossModules checks that a trace continues into other modules, through mirrors and appends. Only the module
// "First" enables tracing. The other modules must record traces that link back to it.
func TestTraceAcrossModules(t *testing.T) {
	ctx := t.Context()
	c, err := engine.New(engine.Config{Scheduler: sched.NewSim(3), Seed: 3})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	launch(t, c, 2, Module("Last", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*ends", Random)
		topologies.Stream("end").Source("*ends", "*x")
	}))
	launch(t, c, 1, Module("First", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*begins", Random)
		setup.MirrorDepot("*ends", "Last", "*ends")
		topologies.Stream("begin").Source("*begins", "*x",
			HashPartitionOf("*ends", "*x"),
			DepotAppend("*ends", ops.Plus("*x", 1)),
			DepotAppend("*ends", ops.Plus("*x", 2), NoAck),
		)
	}), engine.Option{Name: "depot.trace.one.in", Value: int64(2)})
	launch(t, c, 4, Module("Beside", func(setup *Setup, topologies *Topologies) {
		setup.MirrorDepot("*read", "First", "*begins")
		topologies.Stream("stream").Source("*read", "*x", HashPartition("*x"))
		topologies.Microbatch("batch").Source("*read", "%xs", Invoke("%xs").Out("*x"))
	}))
	for i := range int64(4) {
		p, err := c.Append("First", "*begins", i, task.FullAck)
		if err == nil {
			_, err = p.Wait(ctx)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	c.Scheduler().(*sched.Sim).Advance(10_000)
	traces, sent := map[string][]trace.Trace{}, map[uint64]trace.Record{}
	for _, module := range []string{"First", "Last", "Beside"} {
		part, err := c.Part(module)
		if err != nil {
			t.Fatal(err)
		}
		for _, r := range part.Traces.All() {
			tr := part.Traces.Of(r.Record)
			traces[module] = append(traces[module], tr)
			for _, s := range tr.Spans {
				if s.Kind == trace.Hop && s.Other != nil {
					sent[s.ID] = tr.Record
				}
			}
		}
	}
	if len(traces["First"]) != 2 || len(traces["Last"]) != 4 || len(traces["Beside"]) != 2 || len(sent) != 4 {
		t.Fatalf("First has %d traces and sends %d records, Last has %d, Beside %d", len(traces["First"]), len(sent),
			len(traces["Last"]), len(traces["Beside"]))
	}
	for _, tr := range traces["Last"] {
		from := tr.Spans[0].Other
		if tr.Spans[0].Kind != trace.Append || from == nil || from.Module != "First" || sent[from.Span] != from.Record {
			t.Errorf("it does not lead back to what appended it:\n%s", formatTrace(tr))
		}
		delete(sent, from.Span)
	}
	for _, tr := range traces["Beside"] {
		kinds := map[trace.Kind]int{}
		for _, s := range tr.Spans {
			if kinds[s.Kind]++; s.Kind != trace.Pull {
				continue
			}
			if !slices.ContainsFunc(traces["First"], func(f trace.Trace) bool {
				return s.Other.Module == "First" && s.Other.Record == f.Record && s.Other.Span == f.Spans[0].ID
			}) {
				t.Errorf("it does not lead back to where it was appended:\n%s", formatTrace(tr))
			}
		}
		if kinds[trace.Pull] != 1 || kinds[trace.Attempt] != 2 || kinds[trace.Event] != 2 {
			t.Errorf("it has %v:\n%s", kinds, formatTrace(tr))
		}
	}
}

// TestMirrors checks the tracing of mirrored depots, with various numbers of tasks. Every event must appear in the
// trace of the record that caused the event.
func TestMirrors(t *testing.T) {
	ctx := t.Context()
	for _, tasks := range []int{1, 2, 4, 8} {
		sim := sched.NewSim(uint64(tasks))
		c, err := engine.New(engine.Config{Scheduler: sim, Seed: 5})
		if err != nil {
			t.Fatal(err)
		}
		launch(t, c, 8, Module("Theirs", func(setup *Setup, _ *Topologies) {
			setup.DeclareDepot("*a", Random)
			setup.DeclareDepot("*b", Random)
		}))
		launch(t, c, tasks, Module("Ours", func(setup *Setup, topologies *Topologies) {
			setup.MirrorDepot("*first", "Theirs", "*a")
			setup.MirrorDepot("*second", "Theirs", "*b")
			s := topologies.Stream("s")
			s.Source("*first", "*x", HashPartition("*x"))
			s.Source("*second", "*x", HashPartition("*x"))
			mb := topologies.Microbatch("mb")
			mb.Source("*second", "%xs", Invoke("%xs").Out("*x"))
		}), engine.Option{Name: "depot.trace.one.in", Value: int64(1)})
		for i := range int64(60) {
			p, err := c.Append("Theirs", []string{"*a", "*b"}[i%2], i, task.AppendAck)
			if err == nil {
				_, err = p.Wait(ctx)
			}
			if err != nil {
				t.Fatal(err)
			}
		}
		sim.Advance(1000)
		part, err := c.Part("Ours")
		if err != nil {
			t.Fatal(err)
		}
		all := part.Traces.All()
		for _, r := range all {
			tr := part.Traces.Of(r.Record)
			kinds := map[trace.Kind]int{}
			for _, s := range tr.Spans {
				kinds[s.Kind]++
			}
			attempts := map[string]int{"*first": 1, "*second": 2}[tr.Depot]
			if kinds[trace.Attempt] != attempts || kinds[trace.Event] != 2 || kinds[trace.Hop] != 1 {
				t.Errorf("%d tasks: %+v has %v", tasks, tr.Record, kinds)
			}
		}
		if len(all) != 60 {
			t.Errorf("%d tasks: %d records have traces", tasks, len(all))
		}
		if err := c.Close(); err != nil {
			t.Fatal(err)
		}
	}
}

// launch runs a module with as many threads as tasks.
func launch(t *testing.T, c *engine.Cluster, tasks int, m *ModuleDef, options ...engine.Option) {
	t.Helper()
	def, err := ramabridge.Module(m)
	if err == nil {
		def.Options = append(def.Options, options...)
		err = c.Launch(t.Context(), def, engine.Launch{Tasks: tasks, Threads: tasks})
	}
	if err != nil {
		t.Fatal(err)
	}
}

// TestTracesOfAGroup checks that the records of a group are traced like records that are appended one by one.
func TestTracesOfAGroup(t *testing.T) {
	c, err := engine.New(engine.Config{Scheduler: sched.NewSim(1), Seed: 1})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	m, err := ramabridge.Module(Module("M", func(setup *Setup, _ *Topologies) { setup.DeclareDepot("*in", HashBy("k")) }))
	if err != nil {
		t.Fatal(err)
	}
	m.Options = append(m.Options, engine.Option{Name: "depot.trace.one.in", Value: int64(1)})
	if err := c.Launch(t.Context(), m, engine.Launch{Tasks: 1, Threads: 1}); err != nil {
		t.Fatal(err)
	}
	part, err := c.Part("M")
	if err != nil {
		t.Fatal(err)
	}
	keys, offset := []string{"a", "b", "c"}, int64(0)
	for _, level := range []task.AckLevel{task.FullAck, task.AppendAck} {
		var records []any
		for _, k := range keys {
			records = append(records, value.MapOf("k", k))
		}
		if _, err := c.AppendGroups(t.Context(), "M", "*in", records, level); err != nil {
			t.Fatal(err)
		}
		for _, k := range keys {
			tr := part.Traces.Of(trace.Record{Depot: "*in", Offset: offset})
			if len(tr.Spans) != 2 || tr.Spans[0].Key != value.String(k) || tr.Spans[1].Kind != trace.Answer {
				t.Errorf("record %d has the spans %+v, want an append of %q and its answer", offset, tr.Spans, k)
			}
			offset++
		}
	}
}
