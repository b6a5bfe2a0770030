package status

import (
	"fmt"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// Object describes a depot or a PState, with the details needed to append to it or query it.
type Object struct {
	Name string `json:"name"`
	// Partitioner is set for a depot, and Schema for a PState.
	Partitioner string `json:"partitioner,omitempty"`
	Schema      string `json:"schema,omitempty"`
	Global      bool   `json:"global"`
	Private     bool   `json:"private"`
}

// Objects returns a module's depots and PStates, excluding mirrors.
func Objects(p *task.Program) []Object {
	out := []Object{}
	for _, d := range p.Depots {
		if d.Mirror == nil {
			out = append(out, Object{Name: d.Name, Partitioner: d.By, Global: d.Global})
		}
	}
	for _, s := range p.PStates {
		if s.Mirror != nil {
			continue
		}
		out = append(out, Object{Name: s.Name, Schema: s.Schema.String(), Global: s.Global, Private: s.Private})
	}
	return out
}

// Reads returns the depot names of the given sources, without duplicates.
func Reads(p *task.Program, sources []task.Source) []string {
	out := []string{}
	for _, s := range sources {
		if name := p.Depots[s.Depot].Name; !slices.Contains(out, name) {
			out = append(out, name)
		}
	}
	return out
}

// NoObject returns the error for a module that has no object of the given kind and name.
func NoObject(p *task.Program, kind, name string) error {
	return fmt.Errorf("module %s has no %s %s (%w)", p.Name, kind, name, engine.ErrObjectNotFound)
}
