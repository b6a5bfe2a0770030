package ramabridge

import (
	"errors"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
)

// Module returns what a *rama.ModuleDef declares; ErrNone for anything else. Package rama sets it, which imports the
// engine's packages and is not imported by them.
var Module func(def any) (*engine.Module, error)

// Path returns what a []rama.Nav says; ErrNone for anything else.
var Path func(navs any) (*path.Compiled, error)

// ErrNone is that of a value which is something else.
var ErrNone = errors.New("the value was not created by package rama")

// Deployment is what a deployed module can read while it is defined.
type Deployment struct {
	Settings map[string]string
	// Node is the name of the node that runs the worker. It is "" if the module is only inspected: then every secret is
	// empty.
	Node string
}

// Deployed is Module for a module that is deployed, or about to be.
var Deployed func(def any, d Deployment) (*engine.Module, error)
