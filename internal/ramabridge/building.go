package ramabridge

import "github.com/ramaworkshop/ramaworkshop/engine"

// Description converts a []rama.Nav to a []path.Nav, and a rama.Schema to a *pstate.Schema. It returns nil for any
// other value.
var Description func(v any) any

// Building returns the engine.Module under construction for a *rama.Topologies. Call it only while the module's
// definition function is running.
var Building func(topologies any) *engine.Module
