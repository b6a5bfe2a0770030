// Package helpers provides common building blocks for modules:
//
//   - [IDs] generates IDs that are unique in a module.
//   - [Sets] stores an insertion-ordered set per key, optionally with a size limit. [Newest], [Oldest], [Has] and
//     [Size] are the paths that read such a set.
//   - [Scheduler] runs work at a later time.
//
// Each Declare function declares a PState in a topology, and returns a helper. The helper's methods are macros: they
// return statements for that topology. Like LocalTransform, these statements work on the current task's partition, do
// not end the event, and emit exactly once.
//
//	followers := helpers.DeclareOrderedSets("$$followers", s, String, String)
//	s.Source("*follows", Keys("*follower", "*followee"),
//		HashPartition("*followee"),
//		followers.Add("*followee", "*follower"),
//	)
//
// These helpers are written with the public DSL only.
package helpers

import (
	"fmt"
	"strings"

	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// declaration describes a call to a Declare function, such as DeclareIDs.
type declaration struct {
	name string // the PState's name
	at   string // the source position of the user's Declare call
}

// declare validates the two arguments that all Declare functions share: the PState's name and the topology.
func declare(name string, t Topology) declaration {
	d := declaration{name, AtDeclaration(name)}
	if base, ok := strings.CutPrefix(name, "$$"); !ok || base == "" {
		d.failf("the name of a helper is the name of its PState, so it must be $$ followed by at least one character, "+
			"but got %q", name)
	}
	if t == nil {
		d.failf("the topology of %s is nil: pass the result of topologies.Stream or topologies.Microbatch", name)
	}
	return d
}

// failf aborts the module's definition by panicking with a DefinitionError. Launch and Update return that error.
func (d declaration) failf(format string, args ...any) {
	panic(&DefinitionError{At: d.at, Reason: fmt.Sprintf(format, args...)})
}

// withPosition makes errors about the named depot or PState point to the user's Declare call. It returns name
// unchanged.
func (d declaration) withPosition(name string) string { return AtName(d.at, name) }
