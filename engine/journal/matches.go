package journal

import (
	"errors"
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/engine/path"
)

// Matches is what a path selects from one partition of a PState in a Fold.
type Matches struct {
	Module, PState string
	Task           int
	// Locations has, for each selected value that is stored in the partition, the keys, indexes and set elements that
	// lead to it. A computed value, such as the result of View, has the location of its input.
	Locations [][]any
	// Steps has the values that each navigator visited. The last step has the result.
	Steps []path.Step
	// Truncated is set if the path reached the limit on visited values.
	Truncated bool
	// Stale is set if the path has since been edited, and is not valid now.
	Stale bool
}

// Match runs a select path on one partition of a PState, including its uncommitted writes. It stops after maxVisits
// visited values, and then returns the matches so far as Truncated.
func (f *Fold) Match(module, pstate string, task int, p *path.Compiled, maxVisits int) (*Matches, error) {
	m := f.Modules[module]
	switch {
	case m == nil:
		return nil, fmt.Errorf("module %s is not running", module)
	case m.PStates[pstate] == nil:
		return nil, fmt.Errorf("module %s has no PState %s", module, pstate)
	case task < 0 || task >= max(1, m.Tasks):
		return nil, fmt.Errorf("module %s has no task %d", module, task)
	}
	locations, steps, err := p.Locate(m.PStates[pstate].Tasks[task], maxVisits)
	truncated := errors.Is(err, path.ErrVisitLimit)
	if err != nil && !truncated {
		return nil, err
	}
	return &Matches{
		Module: module, PState: pstate, Task: task, Locations: locations, Steps: steps, Truncated: truncated,
	}, nil
}
