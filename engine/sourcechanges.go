package engine

import (
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// Reading is a topology or, with Depot, one of its sources.
type Reading struct{ Topology, Depot string }

// Readings are what an update changes for records that are there: what reads them no more, and what begins with those
// that come from then on.
type Readings struct{ Gone, New []Reading }

// gone are the topologies that now does not have any more, and the sources of those that it has.
func (n *numbers) gone(now *numbers) []Reading {
	var out []Reading
	for _, name := range n.names() {
		kind, topology, _ := strings.Cut(name, " ")
		if _, stays := now.objects[name]; stays || kind != "topology" && kind != "microbatch" {
			continue
		}
		r := Reading{Topology: topology}
		for of := range n.objects {
			source, is := strings.CutPrefix(name, of+" source *")
			if !is {
				continue
			}
			// What follows tells several of them apart, and which object of another module a mirror shows.
			source, _, _ = strings.Cut(source, " id ")
			source, _, _ = strings.Cut(source, "*")
			r = Reading{strings.TrimPrefix(of, kind+" "), "*" + source}
			if _, stays := now.objects[of]; !stays {
				r = Reading{}
			}
		}
		if _, there := now.objects[r.Depot]; r.Topology != "" && (r.Depot == "" || there) {
			out = append(out, r)
		}
	}
	return out
}

// begun are the sources of a program that were not there, and begin with what is appended from now on.
func (n *numbers) begun(p *task.Program) []Reading {
	var out []Reading
	sources := func(t *task.Topology, all []task.Source) {
		for _, s := range all {
			d := &p.Depots[s.Depot]
			old := d.Every == 0 && (d.Object < n.next || d.Mirror != nil) // it may have records already
			if old && s.Object >= n.next && s.Start.From == task.FromEnd {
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
