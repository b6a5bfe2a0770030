package rama

import (
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
)

// Renamed serves ramabridge.Navigator.
func (n navigator) Renamed(name string) Nav {
	n.n.Name = name
	return n
}

func init() {
	ramabridge.Simulation = func(pstate any) *sched.Sim {
		sim, _ := pstate.(*PState).c.sched.(*sched.Sim)
		return sim
	}
	ramabridge.Client = func(cluster any) engine.Client {
		if c := cluster.(*Cluster); c != nil {
			return c.c
		}
		return nil
	}
	ramabridge.Recorded = func(test any) (string, string) { return test.(*TestPState).told.module, testObject }
	ramabridge.Building = func(topologies any) *engine.Module { return topologies.(*Topologies).m }
	ramabridge.Description = func(v any) any {
		switch v := v.(type) {
		case []Nav:
			return navs(v)
		case Schema:
			return v.schema()
		}
		return nil
	}
}
