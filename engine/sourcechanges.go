package engine

import (
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// Reading identifies a depot that a topology reads. If Depot is "", it identifies the whole topology.
type Reading struct{ Topology, Depot string }

// Readings describes how a module update changes the topologies' sources. Gone lists the removed topologies and
// sources. New lists the added sources that will skip the records already in their depot.
type Readings struct{ Gone, New []Reading }

// removedSources returns the topologies and sources that are in n but not in updated. If a whole topology is removed,
// its sources are not listed separately.
func (n *numbers) removedSources(updated *numbers) []Reading {
	var out []Reading
	for _, name := range n.names() {
		kind, topology, _ := strings.Cut(name, " ")
		if _, kept := updated.objects[name]; kept || kind != "topology" && kind != "microbatch" {
			continue
		}
		r := Reading{Topology: topology}
		for parent := range n.objects {
			source, ok := strings.CutPrefix(name, parent+" source *")
			if !ok {
				continue
			}
			// Reduce the source to its depot's name, by cutting off two optional suffixes: the source's ID and the
			// mirror's target.
			source, _, _ = strings.Cut(source, " id ")
			source, _, _ = strings.Cut(source, "*")
			r = Reading{strings.TrimPrefix(parent, kind+" "), "*" + source}
			if _, kept := updated.objects[parent]; !kept {
				r = Reading{}
			}
		}
		if _, depotKept := updated.objects[r.Depot]; r.Topology != "" && (r.Depot == "" || depotKept) {
			out = append(out, r)
		}
	}
	return out
}

// addedSources returns the topology sources that p adds and that will skip the records already in their depot.
func (n *numbers) addedSources(p *task.Program) []Reading {
	var out []Reading
	sources := func(t *task.Topology, all []task.Source) {
		for _, s := range all {
			d := &p.Depots[s.Depot]
			mayHaveRecords := d.Every == 0 && (d.Object < n.next || d.Mirror != nil)
			if mayHaveRecords && s.Object >= n.next && s.Start.From == task.FromEnd {
				out = append(out, Reading{t.Name, d.Name})
			}
		}
	}
	for i := range p.Streams {
		sources(&p.Streams[i].Topology, p.Streams[i].Sources)
	}
	for i := range p.Microbatches {
		sources(&p.Microbatches[i].Topology, p.Microbatches[i].Sources)
	}
	return out
}
