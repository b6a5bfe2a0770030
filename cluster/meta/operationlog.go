package meta

import (
	"slices"
	"strings"
	"time"
)

const maxLogEntries = 1000

// Operation is an entry in the cluster's operation log.
type Operation struct {
	Number uint64     `json:"number"`
	At     time.Time  `json:"at"`
	By     string     `json:"by"`
	What   string     `json:"what"`
	Module string     `json:"module"` // "" for a cluster-wide operation
	Ended  *time.Time `json:"ended,omitempty"`
	Failed string     `json:"failed,omitempty"` // the reason, if the operation failed
	// SameSource is set if the operation is an update that did not change the module's source code.
	SameSource bool `json:"same_source,omitempty"`
	// Some operations, such as a rebuild, request new replicas and end without waiting for them. Completed is set
	// later, when those replicas have joined their groups. Ended is then moved to that time.
	Completed bool `json:"completed,omitempty"`
}

// Requested reports whether the operation has requested new replicas that have not yet joined their groups. Such an
// operation already has its Ended time set.
func (o Operation) Requested() bool {
	verbs := []string{"replace the ", "move replicas ", "rebuild "}
	return !o.Completed && slices.ContainsFunc(verbs, func(verb string) bool { return strings.HasPrefix(o.What, verb) })
}

// beginOperation adds an operation to the log.
func (d *draft) beginOperation(module, what string) {
	log := d.Log[max(0, len(d.Log)+1-maxLogEntries):]
	d.operation = 1
	if len(log) > 0 {
		d.operation = log[len(log)-1].Number + 1
	}
	d.Log = append(slices.Clone(log), Operation{Number: d.operation, At: d.at, By: d.by, What: what, Module: module})
}

// logFinished adds an already finished operation to the log.
func (d *draft) logFinished(module, what string) {
	d.beginOperation(module, what)
	d.Log[len(d.Log)-1].Ended = &d.at
}

// endOperation records the outcome of the module's current operation. failure is the error message, or "" if the
// operation succeeded.
func (d *draft) endOperation(module, failure string) {
	for i := len(d.Log) - 1; i >= 0; i-- {
		if o := d.Log[i]; o.Module == module && o.Ended == nil {
			o.Ended, o.Failed = &d.at, failure
			d.Log = slices.Clone(d.Log)
			d.Log[i] = o
			return
		}
	}
}

// completeOperations is called when all of a module's new replicas have joined their groups. It marks the operations
// that requested those replicas as completed.
func (d *draft) completeOperations(module string) {
	d.Log = slices.Clone(d.Log)
	for n := range d.Log {
		if o := &d.Log[n]; o.Module == module && o.Requested() {
			o.Completed, o.Ended = true, &d.at
		}
	}
}

// Note is an Action that only adds an entry to the operation log. It records an operation that a client performed
// directly on the workers, such as pausing a topology.
type Note struct {
	Module string `json:"module"`
	What   string `json:"what"`
}

// maxNoteBytes is the length in bytes to which a note is truncated.
const maxNoteBytes = 500

func (n *Note) apply(d *draft) (uint64, error) {
	if _, err := d.edit(n.Module); err != nil {
		return 0, err
	}
	d.logFinished(n.Module, strings.ToValidUTF8(n.What[:min(len(n.What), maxNoteBytes)], ""))
	return 0, nil
}
