package ramabridge

import "github.com/ramaworkshop/ramaworkshop/engine"

// Description returns the engine's representation of a path or a schema from package rama. A []rama.Nav becomes a
// []path.Nav, and a rama.Schema becomes a *pstate.Schema. For any other value, it returns nil.
var Description func(v any) any

// Building returns the engine.Module under construction, given its *rama.Topologies. It may be called only while the
// module's definition function is running.
var Building func(topologies any) *engine.Module

// Navigator lets a subpackage of rama export a navigator of package path. The result has the given name, and the
// arguments of like, which is a rama.Nav such as Stay, Key(values...), Pred(fn) or Selected(path...).
func Navigator[Nav any](name string, like Nav) Nav {
	return any(like).(interface{ Renamed(string) Nav }).Renamed(name)
}
