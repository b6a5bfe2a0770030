package ramabridge

import "github.com/ramaworkshop/ramaworkshop/engine"

// Description converts a []rama.Nav to a []path.Nav, and a rama.Schema to a *pstate.Schema. It returns nil for any
// other value.
var Description func(v any) any

// Building takes a *rama.Topologies, and returns the engine.Module that is being defined through it. Call Building only
// while the module's definition function is running.
var Building func(topologies any) *engine.Module
