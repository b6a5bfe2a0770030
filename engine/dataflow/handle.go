package dataflow

import "fmt"

// Handle is what a fragment variable holds that stands for the records of a microbatch: to call it is to go on once
// for each, on the task that has it. Source is the topology's source, and Depot what it reads.
type Handle struct {
	Source int
	Depot  string
}

// String says what the variable stands for.
func (h Handle) String() string { return "<the microbatch's records of " + h.Depot + ">" }

// each goes on with the records of a handle, after a call without arguments.
func (f *frame) each(h Handle, args int, site *point) error {
	if args > 0 {
		return fmt.Errorf("this fragment variable emits the records of %s and must be invoked without arguments", h.Depot)
	}
	m, err := f.capture(site)
	if err != nil {
		return err
	}
	return f.x.host.Records(site.at, h, m)
}
