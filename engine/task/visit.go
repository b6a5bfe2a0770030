package task

import (
	"sync/atomic"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
)

// OnVisit, if set, receives the paths that topologies and clients in this process follow in PStates. It may be called
// concurrently. It exists to explain reads that find nothing, and adds a lookup to every access.
var OnVisit atomic.Pointer[func(Visit)]

// Visit is one use of a path on a PState partition.
type Visit struct {
	Program      *Program
	PState, Task int
	// Args fill the holes of Path. They are valid only during the call of OnVisit.
	Path []path.Nav
	Args []any
	// Client is set for a client's select, and Routed if the path's first key chose the task. Proxy is set instead when
	// a client opens a proxy. The other fields are only for topologies.
	Client, Routed bool
	Proxy          bool
	At             string
	Root           Root
	Write          bool
	// Stored reports whether the partition has the path's first key, after the write if there is one.
	Stored bool
	// Failed is set, instead of Root, Write and Stored, if a transform has returned an error.
	Failed bool
}

// visited calls OnVisit. c is nil if the partition is cleared.
func (h *host) visited(ref dataflow.Ref, at string, c *path.Compiled, args []any, write bool) {
	report := OnVisit.Load()
	if report == nil {
		return
	}
	v := Visit{Program: h.th.env.Program, PState: int(ref), Task: h.t.ID, Args: args, At: at, Root: h.root, Write: write}
	if c != nil {
		v.Path = c.Nav()
	}
	if h.th.cost != nil { // a lookup would count as the program's
		v.Stored = write
	} else if keys := LeadingKeys(v.Path, args); len(keys) > 0 {
		v.Stored = h.stores(ref, keys[0])
	}
	(*report)(v)
}

// transformed calls OnVisit for a transform that has returned err.
func (h *host) transformed(ref dataflow.Ref, at string, c *path.Compiled, args []any, err error) {
	if err == nil {
		h.visited(ref, at, c, args, true)
	} else if report := OnVisit.Load(); report != nil {
		(*report)(Visit{Program: h.th.env.Program, PState: int(ref), Path: c.Nav(), Args: args, At: at, Failed: true})
	}
}

func (h *host) stores(ref dataflow.Ref, key any) (found bool) {
	must, err := path.Compile([]path.Nav{{Name: "Must", Args: []any{key}}})
	if err != nil {
		return false
	}
	p, view, _ := h.pstate(ref) // the caller has found the partition
	// The select fails if the partition cannot have such a key.
	_ = p.SelectLocal(view, must, &path.Env{}, func(any) error {
		found = true
		return nil
	})
	return found
}
