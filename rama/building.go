package rama

import (
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
)

func init() {
	ramabridge.Building = func(topologies any) *engine.Module { return topologies.(*Topologies).m }
}
