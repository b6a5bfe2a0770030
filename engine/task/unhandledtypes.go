package task

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// Unhandled checks whether any topology that reads a depot has a branch for the record's type. If none has, it returns
// the names of the types that the topologies do handle. Otherwise it returns nil.
func (p *Program) Unhandled(depot string, record any) []string {
	var sources []Source
	for _, s := range p.Streams {
		sources = append(sources, s.Sources...)
	}
	for _, m := range p.Microbatches {
		sources = append(sources, m.Sources...)
	}
	r, isRecord := record.(*value.Record)
	var names []string
	for _, s := range sources {
		if p.Depots[s.Depot].Name != depot {
			continue
		}
		if len(s.Types) == 0 || isRecord && slices.Contains(s.Types, value.TypeOf(r).Name) {
			return nil
		}
		for _, t := range s.Types {
			name := (&value.RecordType{Name: t}).Short()
			if isRecord && r.TypeName() == name { // use the full name if the two types differ only in their package
				name = t
			}
			if !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	return names
}
