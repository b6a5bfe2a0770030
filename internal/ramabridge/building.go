package ramabridge

import "github.com/ramaworkshop/ramaworkshop/engine"

// Building returns the module that a *rama.Topologies adds to, while the module's function runs.
var Building func(topologies any) *engine.Module
