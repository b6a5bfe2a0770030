package engine

import (
	"fmt"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// Explain compiles a module and returns what it consists of, and the plans of its topologies.
func Explain(m *Module) (dataflow.Plan, error) {
	l := Launch{Tasks: 1}
	prog, err := compile(m, l, &numbers{objects: map[string]int{}}, nil, false)
	if err != nil {
		return dataflow.Plan{}, err
	}
	out := dataflow.Plan{At: m.At, Text: "module " + m.Name}
	for i, d := range prog.Depots {
		if d.Mirror != nil {
			break
		}
		text := fmt.Sprintf("depot %s by %s", d.Name, d.By)
		if fn, ok := m.Depots[i].PartitionOrigin.(*dataflow.GoFunc); ok {
			text += "(" + fn.Name + ")"
		}
		if d.Global {
			text += ", global"
		}
		out.Kids = append(out.Kids, dataflow.Plan{At: m.Depots[i].At, Text: text})
	}
	for _, g := range m.Globals {
		out.Kids = append(out.Kids, dataflow.Plan{At: g.At, Text: "task global " + g.Name})
	}
	for _, o := range m.Mirrors {
		text := fmt.Sprintf("mirror %s of %s in module %s", o.Name, o.Object, o.Module)
		out.Kids = append(out.Kids, dataflow.Plan{At: o.At, Text: text})
	}
	state := 0
	topology := func(kind string, t *Topology, sources []task.Source) {
		plan := dataflow.Plan{At: t.At, Text: kind + " topology " + t.Name}
		for _, p := range t.PStates {
			plan.Kids = append(plan.Kids, dataflow.Plan{At: p.At, Text: stateText(prog.PStates[state].Definition)})
			state++
		}
		of := "for each record of "
		if kind == "microbatch" {
			of = "for each microbatch from "
		}
		for _, src := range sources {
			body := src.Program.Explain()
			body.Text = strings.Replace(body.Text, "record of "+t.Name, of+prog.Depots[src.Depot].Name, 1)
			plan.Kids = append(plan.Kids, body)
		}
		out.Kids = append(out.Kids, plan)
	}
	for i, s := range prog.Streams {
		topology("stream", m.Streams[i], s.Sources)
	}
	for i, s := range prog.Microbatches {
		topology("microbatch", m.Microbatches[i], s.Sources)
	}
	for _, q := range prog.Queries {
		plan := q.Program.Explain()
		plan.Text = "query topology " + q.Name + strings.TrimPrefix(plan.Text, "record of "+q.Name)
		out.Kids = append(out.Kids, plan)
	}
	return out, nil
}

func stateText(d *pstate.Definition) string {
	text := d.Name + " " + d.Schema.String()
	if d.Global {
		text += ", global"
	}
	if d.Private {
		text += ", private"
	}
	return text
}
