package engine

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// Reading identifies one source depot of a topology. If Depot is empty, the Reading identifies the topology itself.
type Reading struct{ Topology, Depot string }

// Readings describes how a module update changes the topologies' sources:
//   - Gone lists the removed topologies and sources.
//   - New lists the added sources that will skip their depot's existing records.
type Readings struct {
	Gone, New []Reading
	// Changes lists the other effects of the update.
	Changes []Change `json:",omitempty"`
}

// removedSources returns the topologies and sources that are in n but not in updated. A source is omitted if its
// topology or depot was removed too.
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
			// Reduce source to the depot's name. It may be followed by " id SOURCE_ID", or by "*TARGET" for a mirror.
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

// addedSources returns the sources that are new in p and may skip existing records, because they start reading at the
// end of their depot.
func (n *numbers) addedSources(p *task.Program) []Reading {
	var out []Reading
	eachSource(p, func(topology, _ int, s *task.Source) {
		d := &p.Depots[s.Depot]
		mayHaveRecords := d.Every == 0 && (d.Object < n.next || d.Mirror != nil)
		if mayHaveRecords && s.Object >= n.next && s.Start.From == task.FromEnd {
			out = append(out, Reading{p.Topology(topology).Name, d.Name})
		}
	})
	return out
}

// checkReplays warns about the new sources that process a depot's existing records into a PState which has already
// received them, as after a topology is renamed.
func (u *evolution) checkReplays() {
	topologies := slices.Concat(u.m.Streams, u.m.Microbatches)
	eachSource(u.prog, func(topology, n int, s *task.Source) {
		if s.Object < u.old.next || s.Start.From == task.FromEnd {
			return
		}
		depot, names := u.prog.Depots[s.Depot].Name, map[string]bool{}
		localNames(topologies[topology].Sources[n].Body, true, names)
		for _, p := range u.prog.PStates {
			if _, used := names[p.Name]; used && p.Owner == topology && p.Object < u.old.next && u.lostSource(p, depot) {
				u.place(ActionWarn, p.Name, false, fmt.Sprintf("keeps its data, and topology %s would process the existing "+
					"records of %s again, so they can count twice: give the PState a new name to rebuild it, or keep the "+
					"previous topology and source", topologies[topology].Name, depot))
			}
		}
	})
}

// lostSource reports whether a PState's previous owner had a source on a depot that no longer writes to the PState. If
// the previous owner is not known, any removed source counts.
func (u *evolution) lostSource(p task.PState, depot string) bool {
	previous := ""
	if u.old.declared != nil {
		previous = u.old.declared.Of[p.Name]["owner"]
	}
	moved := previous != "" && previous != topologyName(u.prog, p.Owner)
	for name := range u.old.objects {
		owner, rest, ok := strings.Cut(name, " source "+depot)
		ofDepot := ok && (rest == "" || rest[0] == ' ' || rest[0] == '*') // see removedSources
		if ofDepot && (previous == "" || owner == previous) && (moved || !u.num.used[name]) {
			return true
		}
	}
	return false
}
