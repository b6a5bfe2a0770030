package dataflow

import "fmt"

// Handle is the value of the "%mb" variable in a microbatch topology. It stands for the records that the microbatch
// reads from one depot. Invoke("%mb") emits each of them on the task that stores it.
//
// Source is the index of the topology's source that reads the depot, and Depot is the depot's name.
type Handle struct {
	Source int
	Depot  string
}

// String returns a description of the handle to show to the user.
func (h Handle) String() string { return "<the microbatch's records of " + h.Depot + ">" }

// The "each" method runs when dataflow code invokes a Handle, as in Invoke("%mb"). It emits the microbatch's records
// one by one. The invocation must have no arguments.
func (f *frame) each(h Handle, numArgs int, site *point) error {
	if numArgs > 0 {
		return fmt.Errorf("this fragment variable emits the records of %s and must be invoked without arguments", h.Depot)
	}
	m, err := f.capture(site)
	if err != nil {
		return err
	}
	return f.x.host.Records(site.at, h, m)
}
