package grade

import (
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
	"github.com/ramaworkshop/ramaworkshop/rama"
)

// Migrate lets a grader test a migration before it is deployed. It looks up the PState with the given name in m,
// applies that PState's migration function to old, and returns the result. The PState must be a map, with the migration
// declared on its values.
//
// ok is false if m declares no migration for the PState. That is not necessarily a mistake, because learners may remove
// a migration once it has completed.
func (t *T) Migrate(m *rama.ModuleDef, name string, old any) (migrated any, ok bool, err error) {
	def, err := ramabridge.Module(m)
	if err != nil {
		return nil, false, err
	}
	g := findMigration(def, name)
	if g == nil {
		return nil, false, nil
	}
	v, err := value.From(old)
	if err != nil {
		return nil, true, err
	}
	if v, err = g.Fn(v); err != nil {
		return nil, true, err
	}
	return value.ToGo(v), true, nil
}

// findMigration returns the migration that converts the values of the named map PState. It returns nil if the module
// declares none, or an invalid one.
func findMigration(m *engine.Module, name string) *pstate.Migration {
	for _, topologies := range [][]*engine.Topology{m.Streams, m.Microbatches} {
		for _, s := range topologies {
			for _, p := range s.PStates {
				if p.Name != name || p.Schema == nil || p.Schema.Elem == nil {
					continue
				}
				if g := p.Schema.Elem.Migration; g != nil && g.Err == nil && g.Fn != nil {
					return g
				}
			}
		}
	}
	return nil
}
