package path

import "slices"

// Divide splits a path for a remote select. Some functions in a path can run only in the caller's process, and isLocal
// identifies them. The suffix starts at the first navigator that uses such a function, and is nil if there is none. The
// remote process evaluates the prefix, and the caller applies the suffix to each result.
//
// Divide returns nil, nil if a navigator such as Collect comes before the split, because collected values cannot be
// sent between processes.
func Divide(p []Nav, isLocal func(f *Func) bool) (prefix, suffix []Nav) {
	at := slices.IndexFunc(p, func(n Nav) bool { return n.usesFunc(isLocal) })
	if at < 0 {
		return p, nil
	}
	collects := func(n Nav) bool { return DefOf(n.Name).Has(Collects) }
	if slices.ContainsFunc(p[:at], collects) {
		return nil, nil
	}
	return p[:at:at], p[at:]
}

// usesFunc reports whether n, or any path nested in n, uses a function for which match returns true.
func (n *Nav) usesFunc(match func(f *Func) bool) bool {
	if n.Fn != nil && match(n.Fn) || n.Fn2 != nil && match(n.Fn2) {
		return true
	}
	return slices.ContainsFunc(n.Paths, func(p []Nav) bool {
		return slices.ContainsFunc(p, func(n Nav) bool { return n.usesFunc(match) })
	})
}
