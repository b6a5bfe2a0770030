package engine

import (
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// Reading identifies one source depot of a topology. If Depot is empty, the Reading identifies the topology itself.
type Reading struct {
	Topology, Depot string
	// PStates lists the PStates that a removed topology declared.
	PStates []string `json:",omitempty"`
}

// Readings describes how a module update changes the topologies' sources:
//   - Gone lists the removed topologies and sources.
//   - New lists the added sources that will skip their depot's existing records.
type Readings struct {
	Gone, New []Reading
	// Changes lists the other effects of the update.
	Changes []Change `json:",omitempty"`
	// Compatible is set if the new version can use the data. It may still be refused for what it would do to the data.
	Compatible bool `json:",omitempty"`
	// After, if set, replaces Launch.After for the new workers. It adds what only the check has learned about the data.
	After []byte `json:",omitempty"`
	// Confirmed applies to the warnings that the caller adds.
	Confirmed *Confirmations `json:",omitempty"`
}

// removedSources returns the topologies and sources that are in n but not in updated. A source is omitted if its
// topology or depot was removed too.
func (n *numbers) removedSources(updated *numbers, p *task.Program) []Reading {
	var out []Reading
	for _, name := range n.names() {
		kind, topology, _ := strings.Cut(name, " ")
		if _, kept := updated.objects[name]; kept || kind != "topology" && kind != "microbatch" {
			continue
		}
		r := Reading{Topology: topology, PStates: n.ownedBy(name)}
		for parent := range n.objects {
			source, ok := strings.CutPrefix(name, parent+" source *")
			if !ok {
				continue
			}
			// Reduce source to the depot's name. It may be followed by " id SOURCE_ID", or by "*TARGET" for a mirror.
			source, _, _ = strings.Cut(source, " id ")
			source, _, _ = strings.Cut(source, "*")
			r = Reading{Topology: strings.TrimPrefix(parent, kind+" "), Depot: "*" + source}
			if _, kept := updated.objects[parent]; !kept {
				r = Reading{}
			}
		}
		depotKept := slices.ContainsFunc(p.Depots, func(d task.Depot) bool { return d.Name == r.Depot })
		if r.Topology != "" && (r.Depot == "" || depotKept) {
			out = append(out, r)
		}
	}
	return out
}

func (n *numbers) ownedBy(topology string) []string {
	return slices.DeleteFunc(n.names(), func(name string) bool {
		return n.declared == nil || n.declared.Of[name]["owner"] != topology
	})
}

// addedSources returns the sources that are new in p and may skip existing records, because they start reading at the
// end of their depot.
func (n *numbers) addedSources(p *task.Program) []Reading {
	var out []Reading
	eachSource(p, func(topology, _ int, s *task.Source) {
		d := &p.Depots[s.Depot]
		mayHaveRecords := d.Every == 0 && (d.Object < n.next || d.Mirror != nil)
		if mayHaveRecords && s.Object >= n.next && s.Start.From == task.FromEnd {
			out = append(out, Reading{Topology: p.Topology(topology).Name, Depot: d.Name})
		}
	})
	return out
}
