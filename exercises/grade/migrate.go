package grade

import (
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
	"github.com/ramaworkshop/ramaworkshop/rama"
)

// Migrate gives a value to the function with which a module migrates the values of a PState's map, and returns what
// it makes of it. So a grader knows what an update would do to data, before it does it. ok is false when nothing
// migrates these values: such a module may be right, too, as a migration may go when it is done.
func (t *T) Migrate(m *rama.ModuleDef, name string, old any) (made any, ok bool, err error) {
	def, err := ramabridge.Module(m)
	if err != nil {
		return nil, false, err
	}
	g := migration(def, name)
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

// migration is that of the values of a map, nil when there is none that can be used.
func migration(m *engine.Module, name string) *pstate.Migration {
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
