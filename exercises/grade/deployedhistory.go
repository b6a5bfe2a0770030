package grade

import (
	"slices"
	"time"
)

// SourceChanged reports whether a successful update has changed a module's source since the module was last launched.
func (d *Deployed) SourceChanged(module string) (changed bool) {
	for i, o := range d.Log {
		switch {
		case o.Module != module:
		case o.What == "launch":
			changed = false
		case o.What == "update" && o.Ended && o.Failed == "" && !d.state.Log[i].SameSource:
			changed = true
		}
	}
	return changed
}

// Fault records a "cluster kill" or "cluster partition" command that the learner has run.
type Fault struct {
	Node string
	At   time.Time
	// Restarted is when the node rejoined the cluster after a restart. It is zero until then.
	Restarted time.Time
	// Served is true if, at the time of the fault, the node ran a leader replica or an unreplicated worker of the
	// module.
	Served bool
}

// Faults returns the faults that the learner has caused since the module was last launched or restored. kind is "kill"
// or "partition".
func (d *Deployed) Faults(module, kind string) (faults []Fault) {
	changes := d.Changes(module)
	for _, f := range d.faults {
		if f.Kind == kind && len(changes) > 0 && f.At.After(changes[0].At) {
			faults = append(faults, Fault{f.Node, f.At, f.Restarted, slices.Contains(f.Served, module)})
		}
	}
	return faults
}

// DestroyedAt returns when a module was last destroyed, or the zero time.
func (d *Deployed) DestroyedAt(module string) (at time.Time) {
	for _, o := range d.state.Log {
		if o.Module == module && o.What == "destroy" && o.Failed == "" {
			at = o.At
		}
	}
	return at
}

// UpdatedAt returns the start time of the latest update that changed a module's source. It returns the zero time if
// there has been no such update since the launch.
func (d *Deployed) UpdatedAt(module string) (at time.Time) {
	for _, o := range d.state.Log {
		switch {
		case o.Module != module:
		case o.What == "launch":
			at = time.Time{}
		case o.What == "update" && o.Ended != nil && o.Failed == "" && !o.SameSource:
			at = o.At
		}
	}
	return at
}
