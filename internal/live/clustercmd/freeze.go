package clustercmd

// This file protects the previous target from inputs that were meant for one that could not be selected.

// A Freeze is the reason why a prompt must not change real data.
type Freeze int

// Selecting a module ends UseFailed. Selecting a cluster or the simulation ends every failure.
const (
	NotFrozen Freeze = iota
	UseFailed
	OpenFailed // Go code has assigned a cluster to c that could not be opened
	ConnectFailed
)

// Freeze records a failed selection.
func (r *Runner) Freeze(f Freeze) { r.change(func(s *Selection) { s.Frozen = max(s.Frozen, f) }) }

// Unfreeze records that the user has made the selection that ends f.
func (r *Runner) Unfreeze(f Freeze) {
	r.change(func(s *Selection) {
		if s.Frozen <= f {
			s.Frozen = NotFrozen
		}
	})
}

// Refusal returns the error message for a change to real data, or "" if the selection is not frozen.
func (s Selection) Refusal() string {
	const refused = "changes to real data are refused, because "
	switch s.Frozen {
	case UseFailed:
		return refused + "use has failed; select a target with use MODULE, connect or disconnect"
	case OpenFailed, ConnectFailed:
		previous := ""
		if s.Address != "" {
			previous = " (the previous cluster is at " + s.Address + ")"
		}
		return refused + "connecting has failed; select a target with connect or disconnect" + previous
	}
	return ""
}
