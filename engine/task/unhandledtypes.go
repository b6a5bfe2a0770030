package task

import (
	"iter"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// Drops reports whether topologies read a depot, and none of them accepts the record's type. It does not allocate.
func (p *Program) Drops(depot string, record any) (dropped bool) {
	r, isRecord := record.(*value.Record)
	for s := range p.sourcesOf(depot) {
		if len(s.Types) == 0 || isRecord && slices.Contains(s.Types, value.TypeOf(r).Name) {
			return false
		}
		dropped = true
	}
	return dropped
}

// Unhandled checks for a record whose type is not accepted by any topology that reads the depot. For such a record, it
// returns the names of the accepted types. Otherwise it returns nil.
func (p *Program) Unhandled(depot string, record any) []string {
	if !p.Drops(depot, record) {
		return nil
	}
	r, isRecord := record.(*value.Record)
	var names []string
	for s := range p.sourcesOf(depot) {
		for _, t := range s.Types {
			name := p.RecordTypes.Name(t)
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
	for s := range p.sourcesOf(depot) {
		for _, t := range s.Types {
			names = append(names, (&value.RecordType{Name: t}).Short())
		}
	}
	return names
}

func (p *Program) sourcesOf(depot string) iter.Seq[*Source] {
	return func(yield func(*Source) bool) {
		for t := range len(p.Streams) + len(p.Microbatches) {
			var sources []Source
			if t < len(p.Streams) {
				sources = p.Streams[t].Sources
			} else {
				sources = p.Microbatches[t-len(p.Streams)].Sources
			}
			for i := range sources {
				if p.Depots[sources[i].Depot].Name == depot && !yield(&sources[i]) {
					return
				}
			}
		}
	}
}
