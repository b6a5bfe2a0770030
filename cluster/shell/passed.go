package shell

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// Passed says that all topologies which read a depot pass over a record, as they choose by type first and none has a
// branch for it; "" when one may do something.
func Passed(m *engine.Module, depot string, record any) string {
	var types []string
	for _, t := range append(slices.Clone(m.Streams), m.Microbatches...) {
		for _, s := range t.Sources {
			if s.Depot != depot {
				continue
			}
			if len(s.Body) == 0 {
				return ""
			}
			by, ok := s.Body[0].(*dataflow.SubSource)
			if !ok || by.HasDefault || by.Val != any(dataflow.Var(s.In.Var)) {
				return ""
			}
			for _, k := range by.Cases {
				name := (&value.RecordType{Name: k.Type}).Short()
				if r, ok := record.(*value.Record); ok && r.TypeName() == name {
					return ""
				}
				if !slices.Contains(types, name) {
					types = append(types, name)
				}
			}
		}
	}
	if len(types) == 0 {
		return ""
	}
	return fmt.Sprintf("The record was stored, but no topology handles it. The topologies that read %s handle only "+
		"these types: %s.\nTo append a record of one of these types, write it as a Go literal: "+
		"'%s{...}'", depot, strings.Join(types, ", "), types[0])
}
