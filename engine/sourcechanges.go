package engine

import (
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// Reading identifies a source of a topology, that is, a depot that the topology reads. A Reading with an empty Depot
// stands for the whole topology.
type Reading struct{ Topology, Depot string }

// Readings describes how a module update changes which depots the topologies read. Gone lists the removed topologies
// and sources. New lists the added sources, but only those that skip their depot's existing records.
type Readings struct{ Gone, New []Reading }

// removedSources returns the topologies and sources that a module update removes. n describes the module before the
// update. If a whole topology is removed, its sources are not listed separately.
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
			// Keep only the depot's name. It may be followed by " id SOURCE_ID" and, for a mirror, by "*TARGET".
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

// addedSources finds topologies that may skip records after an update to p. A new source that starts at the end of its
// depot never sees the records already there. The result lists such sources, except where the depot is known to be
// empty.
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
