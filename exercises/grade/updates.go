package grade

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
