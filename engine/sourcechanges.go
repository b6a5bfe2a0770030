package engine

import (
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// Reading names a topology and one depot that the topology reads. If Depot is "", the Reading refers to the whole
// topology.
type Reading struct{ Topology, Depot string }

// Readings lists the changes that a module update makes to the topologies' sources. Gone holds the removed topologies
// and sources. New holds each added source that will skip the records already in its depot.
type Readings struct{ Gone, New []Reading }

// removedSources compares a module before an update (n) and after it (updated). It returns the removed topologies, and
// the depots that each remaining topology no longer reads.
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
			// Strip the optional suffixes from the depot's name: " id SOURCE_ID" and, for a mirror, "*TARGET".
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

// addedSources returns the new sources that may miss existing records when the module is updated. p is the updated
// program. A source misses records if it starts at the end of a depot that is not empty.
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
