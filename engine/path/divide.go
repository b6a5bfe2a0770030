package path

import "slices"

// Divide splits a path into a prefix that another process can evaluate, and a suffix that the caller applies to each
// result.
//
// isLocal reports whether a function must run in the caller's process. The suffix starts at the first navigator that
// uses such a function. If no navigator does, the prefix is the whole path.
//
// Both results are nil if the prefix would contain a navigator that collects values, such as Collect. Collected values
// cannot be sent between processes.
func Divide(p []Nav, isLocal func(f *Func) bool) (prefix, suffix []Nav) {
	at := slices.IndexFunc(p, func(n Nav) bool { return n.usesFunc(isLocal) })
	if at < 0 {
		return p, nil
	}
	collects := func(n Nav) bool { return slices.Contains([]string{"Val", "PutVal", "Collect", "CollectOne"}, n.Name) }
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
