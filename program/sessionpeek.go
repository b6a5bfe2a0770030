package program

import (
	"errors"
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
)

// Peek asks what a client of a simulated module would read. Each path is routed as a client's is, but runs on the
// committed state in the journal. The simulation takes no turn, so its faults, clock and random choices are unaffected.
type Peek struct {
	Module string
	Reads  []PeekRead
}

// PeekRead is one select. Path is the result of path.Encode, and may call only built-in functions.
type PeekRead struct {
	PState string
	Path   []byte
}

// Peeked is the result of a Peek.
type Peeked struct {
	Catalog   []byte // see task.DecodeCatalog
	NowMillis int64
	LastUUID  [16]byte // see runenv.LastUUID
	// For each read, Values has an encoded list, and Errors a message or "".
	Values [][]byte
	Errors []string
	// Sources has the Go files that declare the module's types. The session leaves it to its caller, which has them.
	Sources []string
}

func (s *sessionChild) peek(p Peek) (*Peeked, error) {
	client := s.simClient()
	if client == nil || client.onDisk {
		return nil, errors.New("the variable c is not a simulation in memory; enter reset to get one")
	}
	module, err := client.Describe(p.Module)
	if err != nil {
		return nil, err
	}
	out := &Peeked{
		Catalog: task.EncodeCatalog(nil, module), NowMillis: s.sim.currentFaults().sim.NowMillis(),
		Errors: make([]string, len(p.Reads)),
	}
	out.LastUUID = runenv.LastUUID(out.NowMillis)
	for i, r := range p.Reads {
		values, err := s.selectCommitted(p.Module, r)
		if err != nil {
			out.Errors[i] = err.Error()
		}
		out.Values = append(out.Values, value.Encode(nil, value.NewList(values...)))
	}
	return out, nil
}

func (s *sessionChild) selectCommitted(module string, r PeekRead) ([]any, error) {
	navs, err := path.Decode(r.Path, func(name string) (*path.Func, error) {
		if f := dataflow.BuiltinFunc(name); f != nil {
			return f, nil
		}
		return nil, fmt.Errorf("%s is not a built-in function", name)
	})
	if err != nil {
		return nil, err
	}
	compiled, err := path.Compile(navs)
	if err != nil {
		return nil, err
	}
	n, err := s.simClient().TaskOfSelect(module, r.PState, compiled, nil)
	if err != nil {
		return nil, err
	}
	s.sim.log.mu.Lock()
	defer s.sim.log.mu.Unlock()
	m := s.sim.log.state.Modules[module]
	if m == nil || m.PStates[r.PState] == nil {
		return nil, fmt.Errorf("%s does not store %s", module, r.PState)
	}
	return compiled.SelectAll(new(path.Env), m.PStates[r.PState].Committed(n))
}
