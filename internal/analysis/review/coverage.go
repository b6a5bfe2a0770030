package review

import (
	"fmt"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/replay"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/report"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
)

// coverage records which parts of the modules the replays have used.
type coverage struct {
	lines map[string]bool
	// read holds the PStates that were read, and the queries that were invoked.
	read, written map[replay.Object]bool
	// sampled is set if some of Main's records were not replayed.
	sampled bool
	// failed is set if a record of Main failed, and so may have stopped before a statement that it would reach.
	failed bool
}

func newCoverage() *coverage {
	return &coverage{lines: map[string]bool{}, read: map[replay.Object]bool{}, written: map[replay.Object]bool{}}
}

func (c *coverage) reached(at string) {
	statement, _ := report.SplitCaller(at)
	c.lines[report.LineOf(statement)] = true
}

func (c *coverage) add(p *replay.Replay) {
	for _, o := range p.Outcomes {
		for _, e := range o.Entries {
			c.reached(e.At)
			if e.Kind == journal.Ask {
				c.read[replay.Object{Module: e.Module, Name: e.Topology}] = true
			}
		}
		for _, a := range o.Accesses {
			c.reached(a.At)
			if a.Write {
				c.written[replay.PStateOf(a)] = true
			} else {
				c.read[replay.PStateOf(a)] = true
			}
		}
	}
}

// gaps lists the sources, queries and statements that never ran, and the PStates that were never read.
func (c *coverage) gaps(d *replay.Definitions) (out []Gap) {
	add := func(at dataflow.Pos, format string, args ...any) {
		out = append(out, Gap{At: string(at), Text: fmt.Sprintf(format, args...)})
	}
	statements := func(m *engine.Module, body []dataflow.Stmt) {
		// The accesses of a temporary PState are not recorded.
		stored := func(name string) bool {
			return d.PStates[replay.Object{Module: m.Name, Name: name}] != nil ||
				slices.ContainsFunc(m.Mirrors, func(mirror engine.Mirror) bool { return mirror.Name == name })
		}
		for _, call := range replay.CodeOf(body).Calls {
			at, _ := report.SplitCaller(string(call.At))
			switch what := effect(call, stored); {
			case what == "" || c.lines[report.LineOf(at)]:
			case c.sampled:
				add(dataflow.Pos(at), "This %s never ran in the sample of Main's records.", what)
			case c.failed:
				add(dataflow.Pos(at), "This %s never completed.", what)
			default:
				add(dataflow.Pos(at), "This %s never ran. Add a call to Main that reaches it.", what)
			}
		}
	}
	for _, m := range d.Modules {
		for _, t := range replay.Topologies(m) {
			for _, p := range t.PStates {
				if o := (replay.Object{Module: m.Name, Name: p.Name}); c.written[o] && !c.read[o] {
					add(p.At, "Nothing reads %s, so its data could be on the wrong task. Read it in Main.", p.Name)
				}
			}
			for _, s := range t.Sources {
				if c.lines[report.LineOf(string(s.At))] {
					statements(m, s.Body)
				} else {
					add(s.At, "This source never ran, because %s received no record.", s.Depot)
				}
			}
		}
		for _, q := range m.Queries {
			if c.read[replay.Object{Module: m.Name, Name: q.Name}] {
				statements(m, q.Body)
			} else {
				add(q.At, "The query %s never ran. Invoke it in Main.", q.Name)
			}
		}
	}
	return lists.FirstOfEach(out, 1, func(g Gap) string { return report.LineOf(g.At) })
}

// effect names what a statement does, or returns "" if it only computes or moves.
func effect(call *dataflow.Call, stored func(pstate string) bool) string {
	switch op := call.Op.(type) {
	case dataflow.TransformOp:
		if stored(op.PState) {
			return "write to " + op.PState
		}
	case dataflow.SelectOp:
		if stored(op.PState) {
			return "select from " + op.PState
		}
	case dataflow.AppendOp:
		return "append to " + op.Depot
	case dataflow.AckReturnOp:
		return "AckReturn"
	}
	return ""
}
