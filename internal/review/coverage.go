package review

import (
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
)

// coverage records which parts of the modules the replays have used.
type coverage struct {
	lines map[string]bool
	// read holds the PStates that were read, and the queries that were invoked.
	read, written map[object]bool
}

func newCoverage() *coverage {
	return &coverage{map[string]bool{}, map[object]bool{}, map[object]bool{}}
}

func (c *coverage) add(p *replay) {
	for _, o := range p.outcomes {
		for _, e := range o.entries {
			if c.lines[lineOf(e.At)] = true; e.Kind == journal.Ask {
				c.read[object{e.Module, e.Topology}] = true
			}
		}
		for _, a := range o.accesses {
			if c.lines[lineOf(a.At)] = true; a.Write {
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
	statements := func(body []dataflow.Stmt) {
		for _, call := range codeOf(body).calls {
			if what := effect(call); what != "" && !c.lines[lineOf(string(call.At))] {
				add(call.At, "This %s never ran. Add a call to Main that reaches it.", what)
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
					statements(s.Body)
				} else {
					add(s.At, "This source never ran, because %s received no record.", s.Depot)
				}
			}
		}
		for _, q := range m.Queries {
			if c.read[object{m.Name, q.Name}] {
				statements(q.Body)
			} else {
				add(q.At, "The query %s never ran. Invoke it in Main.", q.Name)
			}
		}
	}
	return firstOfEach(out, 1, func(g Gap) string { return lineOf(g.At) })
}

// effect names what a statement does, or returns "" if it only computes or moves.
func effect(call *dataflow.Call) string {
	switch op := call.Op.(type) {
	case dataflow.TransformOp:
		return "write to " + op.PState
	case dataflow.SelectOp:
		if len(op.PState) > 1 && op.PState[1] == '$' {
			return "select from " + op.PState
		}
	case dataflow.AppendOp:
		return "append to " + op.Depot
	case dataflow.AckReturnOp:
		return "AckReturn"
	}
	return ""
}
