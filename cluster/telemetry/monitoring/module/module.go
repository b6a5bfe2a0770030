// Package module is the source of the monitoring module. Package monitoring embeds this file for deployment, and sends
// reports to the running module.
package module

import (
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// rings lists the ring buffers of a series, one for each resolution. A row holds the milliseconds that one point
// covers, the buffer's first slot, and its number of slots. For example, the first buffer keeps 1,500 minutes.
//
// A new point overwrites the old point in its slot, so a series has a bounded size. Each point stores its start time.
// If the clock jumps, only the points written while it is wrong are lost.
var rings = L{
	L{time.Minute.Milliseconds(), 0, 1500},
	L{time.Hour.Milliseconds(), 2000, 800},
	L{24 * time.Hour.Milliseconds(), 3000, 400},
	L{interval, 4000, 60},
}

// interval is the number of milliseconds between the reports of a node.
var interval = 10 * time.Second.Milliseconds()

// The forgotten variable is the number of hours without a report after which a series is deleted. Only the hours in
// which the module runs are counted. Tests lower it.
var forgotten = 400 * 24

// merge adds numbers to a point element-wise, or keeps the larger ones if keepsPeaks is set. It starts a new point if
// the start times differ.
func merge(point []int64, began int64, numbers []int64, keepsPeaks bool) []int64 {
	if len(point) == 0 || point[0] != began {
		return append([]int64{began}, numbers...)
	}
	sum := append([]int64{}, point...)
	for i, n := range numbers {
		switch {
		case i+1 == len(sum):
			sum = append(sum, n)
		case keepsPeaks:
			sum[i+1] = max(sum[i+1], n)
		default:
			sum[i+1] += n
		}
	}
	return sum
}

// total adds up the nodes' samples of the interval that began at the given time.
func total(byNode map[string][]int64, began int64) []int64 {
	sum := []int64{began}
	for _, sample := range byNode {
		if sample[0] == began {
			sum = merge(sum, began, sample[1:], false)
		}
	}
	return sum[1:]
}

// isPoint reports whether v is a List of Longs. Any other value would make the merge function fail on every retry,
// and block the topology.
func isPoint(v any) bool {
	numbers, ok := v.([]any)
	for _, n := range numbers {
		if _, long := n.(int64); !long {
			return false
		}
	}
	return ok
}

// Monitoring stores time series. A report is a Map from series keys to entries of two kinds:
//
//   - A List of numbers is added to the current point.
//   - A Map from a node's name to such a List is a sample. The samples of all nodes in one interval are added up, and
//     the current point keeps the peaks of these sums.
var Monitoring = Module("Monitoring", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*reports", Random)
	setup.SetOption("*reports", "depot.max.entries.per.partition", 1000)
	setup.DeclareTickDepot("*hours", time.Hour)

	reports := topologies.Microbatch("reports")
	reports.DeclarePState("$$series", MapSchema(String, MapSchema(Long, List).Subindexed()))
	reports.DeclarePState("$$silent", MapSchema(String, Long)) // hours since the last report, by series
	// Only the latest sample of each node is kept, so a backlog of reports does not count a node twice.
	reports.DeclarePState("$$samples", MapSchema(String, MapSchema(String, List)))

	reports.Source("*reports", "%reports",
		Invoke("%reports").Out("*report"),
		Filter(ops.IsMap("*report")),
		ops.NowMillis().Out("*now"),
		ops.ExplodeMap("*report").Out("*series", "*entry"),
		Filter(ops.IsString("*series")),
		HashPartition("*series"),
		If(ops.IsMap("*entry"),
			ops.ExplodeMap("*entry").Out("*node", "*gauges"),
			Filter(And(ops.IsString("*node"), Call(isPoint, "*gauges"))),
			ops.Times(ops.FloorDiv("*now", interval), interval).Out("*began"),
			LocalTransform("$$samples", Key("*series", "*node"), TermVal(Call(merge, L{}, "*began", "*gauges", false))),
			LocalSelect("$$samples", Key("*series")).Out("*byNode"),
			Call(total, "*byNode", "*began").Out("*numbers"),
		).Else(
			Filter(Call(isPoint, "*entry")),
			ops.Identity("*entry").Out("*numbers"),
		),
		LocalTransform("$$silent", Key("*series"), TermVal(0)),
		ops.Explode(rings).Out(Elems("*width", "*first", "*places")),
		ops.FloorDiv("*now", "*width").Out("*n"),
		LocalTransform("$$series", Key("*series"), Key(ops.Plus("*first", ops.Mod("*n", "*places"))),
			Term(merge, ops.Times("*n", "*width"), "*numbers", ops.IsMap("*entry"))),
	)
	reports.Source("*hours", "%hours",
		Invoke("%hours"),
		AllPartition(),
		LocalSelect("$$silent", All).Out(Elems("*series", "*silent")),
		If(ops.Lt("*silent", forgotten),
			LocalTransform("$$silent", Key("*series"), Term(ops.Inc)),
		).Else(
			LocalTransform("$$silent", Key("*series"), None),
			LocalTransform("$$series", Key("*series"), None),
			LocalTransform("$$samples", Key("*series"), None),
		),
	)

	// This query returns the latest points of a series at one resolution, oldest first. It takes the current time from
	// the task that stores the series.
	topologies.Query("series", In("*series", "*width", "*latest"), "*points",
		HashPartition("*series"),
		ops.FloorDiv(ops.NowMillis(), "*width").Out("*n"),
		ops.Explode(rings).Out(Elems("*wide", "*first", "*places")),
		Filter(ops.Eq("*wide", "*width")),
		ops.Min("*latest", "*places").Out("*most"),
		ops.Mod(ops.Plus(ops.Minus("*n", "*most"), 1), "*places").Out("*from"),
		ops.Plus("*from", "*most").Out("*to"),
		ops.Plus("*first", "*places").Out("*end"),
		LocalSelect("$$series", Key("*series"), MultiPath(
			Path(SortedMapRange(ops.Plus("*first", "*from"), ops.Min("*end", ops.Plus("*first", "*to")))),
			Path(SortedMapRange("*first", ops.Plus("*first", ops.Minus("*to", "*places")))),
		), MapVals).Out("*point"),
		ops.First("*point").Out("*began"),
		Filter(ops.Gt("*began", ops.Times(ops.Minus("*n", "*most"), "*width"))),
		Filter(ops.Le("*began", ops.Times("*n", "*width"))),
		OriginPartition(),
		aggs.VecAgg("*point").Out("*found"),
		ops.SortBy("*found", 0).Out("*points"),
	)
})
