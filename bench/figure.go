package bench

import (
	"context"
	"fmt"
	"os"
	"runtime/debug"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/examples/tpcc"
)

// Figure is a measured figure and what it is held against.
type Figure struct {
	Name string `json:"name"`
	What string `json:"what"`

	Value float64 `json:"value"`
	Unit  string  `json:"unit"`

	// Peer is what was measured in the same run, in the same unit; "" for none.
	Peer      string  `json:"peer,omitempty"`
	PeerValue float64 `json:"peer_value,omitempty"`
	// Ratio is Value by PeerValue; of several rounds the median of their ratios.
	Ratio float64 `json:"ratio,omitempty"`

	// AtLeast bounds the ratio, AtMost the value; 0 is no bound. AtMost is only for the time that a person waits.
	AtLeast float64 `json:"at_least,omitempty"`
	AtMost  float64 `json:"at_most,omitempty"`
	// RatioAtMost is the upper bound of the ratio, for figures where lower is better; 0 is no bound.
	RatioAtMost float64 `json:"ratio_at_most,omitempty"`

	Note string `json:"note,omitempty"`
	// Skipped says why nothing was measured, "" when it was.
	Skipped string `json:"skipped,omitempty"`
	// Failed says why the figure does not hold, "" when it does.
	Failed string `json:"failed,omitempty"`
}

// Benchmark is one of the benchmarks.
type Benchmark struct {
	Name string
	Run  func(ctx context.Context) (Figure, error)
}

// Benchmarks lists them, in the order in which they are run.
var Benchmarks = slices.Concat([]Benchmark{
	{"save-verdict", saveVerdict},
	{"cold-check", coldCheck},
	{"explore-todo", exploreTodo},
	{"review", reviewModule},
	{"append-memory", serving(appendInMemory)},
	{"append-disk", serving(appendOnDisk)},
	{"two-hops", serving(twoHopsInMemory)},
	{"todo-durable", serving(todoDurable)},
	{"todo-pipelined", serving(todoPipelined)},
	{"todo-memory", serving(todoInMemory)},
	{"tpcc", tpccBenchmark{name: "tpcc", scale: tpcc.Full(4), atLeast: 2, round: tpccRound}.measure},
	{"tpcc-tcp", tpccBenchmark{
		name: "tpcc-tcp", scale: tpcc.Full(4), remote: true, atLeast: 1.3, round: tpccRound,
	}.measure},
	{"batch-words", serving(microbatchWords)},
	{"two-phase", twoPhase},
	{"point-query", serving(pointQuery)},
	{"query-tasks", serving(queryTasks)},
	{"backlog-stream", serving(fullBacklog.stream)},
	{"backlog-microbatch", serving(fullBacklog.microbatch)},
	{"backlog-query", serving(fullBacklog.query)},
	{"cluster-1", serving(fromOutside(1, 0.5))},
	{"cluster-2", serving(fromOutside(2, 0.6))},
	{"select-outside", selectOutside},
	{"rest-append", serving(restAppend)},
	{"import", fullImport.untyped},
	{"import-typed", fullImport.typed},
	{"monitoring", serving(monitored)},
	{"first-paint", serving(firstPaint)},
	{"replicated", serving(fullSize.replicatedAppends)},
	{"todo-replicated", serving(fullSize.todoReplicated)},
	{"replica-idle", fullSize.replicaIdle},
	{"launch", launch},
	{"step", step},
	{"hop", hop},
	{"loop", loopArithmetic},
	{"builtin", builtinStep},
	{"go-function", goFunction},
	{"emit", emits},
	{"compile", compileModule},
	{"path-select", pathSelect},
	{"path-transform", pathTransform},
	{"counter", counter},
	{"subindexed", subindexed},
}, growths)

// LongBenchmarks take too long to run with the others. They run only when they are named.
var LongBenchmarks = []Benchmark{
	{"false-elections", fullSize.falseElections},
	{"tpcc-40", tpccBenchmark{
		name: "tpcc-40", scale: tpcc.Full(40), perCPU: true, atLeast: 1.1, round: tpccRound,
	}.measure},
	{"transfer-memory", transferMemory(1 << 30)},
	{"worker-memory", fullMemory.measure},
	{"live-cluster", liveCluster(1_000_000, 1000)},
	{"trim-disk", trimDisk(64_000, factor)},
	{"review-inputs", reviewInputs},
	{"save-all", saveAll},
	{"live", livePanes},
	{"cost-report", costReport},
	{"native", fullNative.functions},
	{"redeploy", fullNative.redeploy},
}

// servingGC is the percentage of GOGC for a process that serves: most of what the engine allocates lives as
// long as an event, and every collection shows in the slowest answers.
const servingGC = 400

// serving measures as in a process that is there to serve, unless GOGC says otherwise.
func serving(run func(context.Context) (Figure, error)) func(context.Context) (Figure, error) {
	return func(ctx context.Context) (Figure, error) {
		if os.Getenv("GOGC") == "" {
			defer debug.SetGCPercent(debug.SetGCPercent(servingGC))
		}
		return run(ctx)
	}
}

// Measure runs a benchmark and judges its figure.
func (b Benchmark) Measure(ctx context.Context) (Figure, error) {
	f, err := b.Run(ctx)
	if err != nil {
		return f, fmt.Errorf("benchmark %s: %w", b.Name, err)
	}
	if f.PeerValue != 0 && f.Ratio == 0 {
		f.Ratio = f.Value / f.PeerValue
	}
	if f.Skipped != "" {
		return f, nil
	}
	if f.AtLeast > 0 && f.Ratio < f.AtLeast {
		f.miss("the ratio is below %.2f", f.AtLeast)
	}
	if f.RatioAtMost > 0 && f.PeerValue == 0 {
		f.miss("the baseline was not measured")
	} else if f.RatioAtMost > 0 && f.Ratio > f.RatioAtMost {
		f.miss("the ratio is above %.2f", f.RatioAtMost)
	}
	if f.AtMost > 0 && f.Value > f.AtMost {
		f.miss("the result is above %g %s", f.AtMost, f.Unit)
	}
	return f, nil
}

// miss adds a missed target.
func (f *Figure) miss(format string, args ...any) {
	f.Failed += sep(f.Failed) + fmt.Sprintf(format, args...)
}

// skipPeer removes the baseline and the targets that depend on it, and notes why.
func (f *Figure) skipPeer(why string) {
	f.note("%s", why)
	f.Peer, f.AtLeast, f.RatioAtMost = "", 0, 0
}

// String prints the figure for people.
func (f Figure) String() string {
	if f.Skipped != "" {
		return fmt.Sprintf("– %-14s skipped: %s\n    %s", f.Name, f.Skipped, f.What)
	}
	var b strings.Builder
	mark := "✓"
	if f.Failed != "" {
		mark = "✗"
	}
	fmt.Fprintf(&b, "%s %-14s %s", mark, f.Name, number(f.Value, f.Unit))
	if f.AtMost > 0 {
		fmt.Fprintf(&b, " (at most %s)", number(f.AtMost, f.Unit))
	}
	if f.Peer != "" {
		fmt.Fprintf(&b, ", ratio %.2f", f.Ratio)
		if f.AtLeast > 0 {
			fmt.Fprintf(&b, " (at least %.2f)", f.AtLeast)
		}
		if f.RatioAtMost > 0 {
			fmt.Fprintf(&b, " (at most %.2f)", f.RatioAtMost)
		}
	}
	if f.Note != "" {
		fmt.Fprintf(&b, ", %s", f.Note)
	}
	fmt.Fprintf(&b, "\n    %s", f.What)
	if f.Peer != "" {
		fmt.Fprintf(&b, "\n    baseline: %s: %s", f.Peer, number(f.PeerValue, f.Unit))
	}
	if f.Failed != "" {
		fmt.Fprintf(&b, "\n    target missed: %s", f.Failed)
	}
	return b.String()
}

func number(v float64, unit string) string {
	switch {
	case unit == "/s":
		return fmt.Sprintf("%.0f/s", v)
	case unit == "%":
		return fmt.Sprintf("%.2f%%", v)
	case v >= 100, unit == termChanges, unit == "messages":
		return fmt.Sprintf("%.0f %s", v, unit)
	}
	return fmt.Sprintf("%.1f %s", v, unit)
}

func median(vs []float64) float64 {
	vs = slices.Sorted(slices.Values(vs))
	return vs[len(vs)/2]
}
