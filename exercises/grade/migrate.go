package grade

import (
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
	"github.com/ramaworkshop/ramaworkshop/rama"
)

// Migrate applies a migration to the value old, so that a grader can test the migration before it is deployed. It uses
// the migration that m declares for the values of the named map PState. ok is false if there is no such migration. That
// is not necessarily a mistake, because a completed migration may be removed.
func (t *T) Migrate(m *rama.ModuleDef, name string, old any) (made any, ok bool, err error) {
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

// findMigration returns the migration for the values of a map PState, or nil if the PState has no usable migration.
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
