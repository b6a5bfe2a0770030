package path

import "slices"

// Scans reports whether the path can visit many places, so that following it can take long.
func (c *Compiled) Scans() bool { return scans(c.nav) }

func scans(p []Nav) bool {
	return slices.ContainsFunc(p, func(n Nav) bool {
		return !DefOf(n.Name).Has(few) || slices.ContainsFunc(n.Paths, scans)
	})
}

// IsLookup reports whether the path only follows keys, and so visits at most one place.
func (c *Compiled) IsLookup() bool {
	return !slices.ContainsFunc(c.nav, func(n Nav) bool {
		return n.Name != "Key" && n.Name != "Must" && n.Name != "NilToVal"
	})
}
