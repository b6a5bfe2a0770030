package grade

import (
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
	"github.com/ramaworkshop/ramaworkshop/rama"
)

// Extend returns a copy of m with extra sources, which let a grader write to the given PState. The add callback defines
// these sources.
//
// The sources join the stream topology that declares the PState, because no other topology may write to it. If there is
// no such topology, they are dropped.
func Extend(m *rama.ModuleDef, pstate string, add func(setup *rama.Setup, s *rama.StreamTopology)) *rama.ModuleDef {
	extended := *m
	extended.Define = func(setup *rama.Setup, topologies *rama.Topologies) {
		m.Define(setup, topologies)
		def := ramabridge.Building(topologies)
		own := len(def.Streams)
		add(setup, topologies.Stream("grader"))
		sources := def.Streams[own].Sources
		def.Streams = def.Streams[:own]
		for _, s := range def.Streams {
			if slices.ContainsFunc(s.PStates, func(p *engine.PState) bool { return p.Name == pstate }) {
				s.Sources = append(s.Sources, sources...)
			}
		}
	}
	return &extended
}

// Variables returns the sorted names of the dataflow variables in s, such as "*x". It also searches the functions and
// operations that s calls. Unlike [T.Binds], it includes generated names (see rama.GenVar).
func Variables(s rama.Stmt) []string {
	names, visited := map[string]bool{}, map[uintptr]bool{}
	var walk func(v reflect.Value)
	walk = func(v reflect.Value) {
		switch v.Kind() {
		case reflect.String:
			if strings.HasPrefix(v.String(), "*") {
				names[v.String()] = true
			}
		case reflect.Pointer:
			if !visited[v.Pointer()] {
				visited[v.Pointer()] = true
				walk(v.Elem())
			}
		case reflect.Interface:
			walk(v.Elem())
		case reflect.Slice:
			for i := range v.Len() {
				walk(v.Index(i))
			}
		case reflect.Struct:
			for i := range v.NumField() {
				walk(v.Field(i))
			}
		}
	}
	walk(reflect.ValueOf(s))
	return slices.Sorted(maps.Keys(names))
}
