package path

import "slices"

// Divide splits a path for a remote select, because a path may use functions that only the caller's process can run.
// The remote process evaluates the prefix, and the caller applies the suffix to each result.
//
// isLocal identifies those functions. The suffix starts at the first navigator that uses one. If no navigator does, the
// prefix is the whole path.
//
// Values gathered by a navigator such as Collect cannot be sent between processes. If such a navigator comes before the
// split, both results are nil.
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
