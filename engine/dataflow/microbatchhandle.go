package dataflow

import "fmt"

// Handle represents the records of a microbatch. It is the value of a source's variable, such as "%mb". Invoking a
// Handle emits each record on the task that stores the record.
//
// Source is the index of the topology's source, and Depot is the depot's name.
type Handle struct {
	Source int
	Depot  string
}

// String describes the handle for messages.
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
