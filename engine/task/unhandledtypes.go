package task

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// Unhandled checks for a record whose type is not accepted by any topology that reads the depot. For such a record, it
// returns the names of the accepted types. Otherwise it returns nil.
func (p *Program) Unhandled(depot string, record any) []string {
	r, isRecord := record.(*value.Record)
	var names []string
	for _, s := range p.sourcesOf(depot) {
		if len(s.Types) == 0 || isRecord && slices.Contains(s.Types, value.TypeOf(r).Name) {
			return nil
		}
		for _, t := range s.Types {
			name := (&value.RecordType{Name: t}).Short()
			// Keep the package name if the short name would be confusing, as when the source accepts a.User but the
			// record is a b.User.
			if isRecord && r.TypeName() == name {
				name = t
			}
			if !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	return names
}

// Ignores reports whether stream topologies read a depot, and all are known to have no statements for the records whose
// type has the given short name.
func (p *Program) Ignores(depot, typeName string) (ignored bool) {
	matches := func(name string) bool { return (&value.RecordType{Name: name}).Short() == typeName }
	for _, stream := range p.Streams {
		for _, s := range stream.Sources {
			if p.Depots[s.Depot].Name != depot {
				continue
			}
			if !s.HandlersKnown || slices.ContainsFunc(s.Handlers, matches) {
				return false
			}
			ignored = true
		}
	}
	return ignored
}

// Handled returns the short names of the record types that have their own handler in a topology that reads the depot.
func (p *Program) Handled(depot string) (names []string) {
	for _, s := range p.sourcesOf(depot) {
		for _, t := range s.Types {
			names = append(names, (&value.RecordType{Name: t}).Short())
		}
	}
	return names
}

func (p *Program) sourcesOf(depot string) []Source {
	var sources []Source
	for _, s := range p.Streams {
		sources = append(sources, s.Sources...)
	}
	for _, m := range p.Microbatches {
		sources = append(sources, m.Sources...)
	}
	return slices.DeleteFunc(sources, func(s Source) bool { return p.Depots[s.Depot].Name != depot })
}
