package ramabridge

import (
	"errors"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
)

// Module converts a *rama.ModuleDef to the engine's representation, and returns ErrNone for any other value. Package
// rama sets this variable, so that lower layers can call the conversion without an import cycle.
var Module func(def any) (*engine.Module, error)

// Path compiles a []rama.Nav, and returns ErrNone for any other value.
var Path func(navs any) (*path.Compiled, error)

// ErrNone means that a value does not have the expected DSL type.
var ErrNone = errors.New("the value was not created by package rama")

// Deployment is what a module's definition function can find out about its deployment: its settings and its node.
type Deployment struct {
	Settings map[string]string
	// Node is the name of the node that runs the worker. It is "" if the module is loaded only for inspection. In that
	// case, every secret reads as empty.
	Node string
}

// Deployed converts a *rama.ModuleDef to the engine's representation, and makes d available to the module's definition
// function. Use it instead of [Module] for a module that is deployed or about to be deployed.
var Deployed func(def any, d Deployment) (*engine.Module, error)

// Simulation returns the simulation that runs the cluster of a *rama.PState, or nil if it runs in real time.
var Simulation func(pstate any) *sched.Sim

// Client returns the client behind a *rama.Cluster, or nil if there is none.
var Client func(cluster any) engine.Client

// Recorded returns the module and PState under which the journal records a *rama.TestPState.
var Recorded func(test any) (module, pstate string)
