package review

import (
	"fmt"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
)

// coverage records which parts of the modules the replays have used.
type coverage struct {
	lines map[string]bool
	// read holds the PStates that were read, and the queries that were invoked.
	read, written map[object]bool
	// sampled is set if some of Main's records were not replayed.
	sampled bool
}

func newCoverage() *coverage {
	return &coverage{lines: map[string]bool{}, read: map[object]bool{}, written: map[object]bool{}}
}

func (c *coverage) reached(at string) {
	statement, _ := splitCaller(at)
	c.lines[lineOf(statement)] = true
}

func (c *coverage) add(p *replay) {
	for _, o := range p.outcomes {
		for _, e := range o.entries {
			c.reached(e.At)
			if e.Kind == journal.Ask {
				c.read[object{e.Module, e.Topology}] = true
			}
		}
		for _, a := range o.accesses {
			c.reached(a.At)
			if a.Write {
				c.written[pstateOf(a)] = true
			} else {
				c.read[pstateOf(a)] = true
			}
		}
	}
}

// gaps lists the sources, queries and statements that never ran, and the PStates that were never read.
func (c *coverage) gaps(d *definitions) (out []Gap) {
	add := func(at dataflow.Pos, format string, args ...any) {
		out = append(out, Gap{string(at), fmt.Sprintf(format, args...)})
	}
	statements := func(m *engine.Module, body []dataflow.Stmt) {
		// The accesses of a temporary PState are not recorded.
		stored := func(name string) bool {
			return d.pstates[object{m.Name, name}] != nil ||
				slices.ContainsFunc(m.Mirrors, func(mirror engine.Mirror) bool { return mirror.Name == name })
		}
		for _, call := range codeOf(body).calls {
			at, _ := splitCaller(string(call.At))
			switch what := effect(call, stored); {
			case what == "" || c.lines[lineOf(at)]:
			case c.sampled:
				add(dataflow.Pos(at), "This %s never ran in the sample of Main's records.", what)
			default:
				add(dataflow.Pos(at), "This %s never ran. Add a call to Main that reaches it.", what)
			}
		}
	}
	for _, m := range d.modules {
		for _, t := range topologies(m) {
			for _, p := range t.PStates {
				if o := (object{m.Name, p.Name}); c.written[o] && !c.read[o] {
					add(p.At, "Nothing reads %s, so its data could be on the wrong task. Read it in Main.", p.Name)
				}
			}
			for _, s := range t.Sources {
				if c.lines[lineOf(string(s.At))] {
					statements(m, s.Body)
				} else {
					add(s.At, "This source never ran, because %s received no record.", s.Depot)
				}
			}
		}
		for _, q := range m.Queries {
			if c.read[object{m.Name, q.Name}] {
				statements(m, q.Body)
			} else {
				add(q.At, "The query %s never ran. Invoke it in Main.", q.Name)
			}
		}
	}
	return firstOfEach(out, 1, func(g Gap) string { return lineOf(g.At) })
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
