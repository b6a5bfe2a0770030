package recordtype

import (
	"fmt"
	"slices"
)

// Rehashed reports whether a depot holds records in other partitions than their new form would select.
func (c *Check) Rehashed(facts Facts) bool {
	sorted := facts.sorted()
	shapes := c.shapes(sorted)
	return slices.ContainsFunc(sorted, func(f Fact) bool {
		s := shapes[f.Record]
		if f.Role == Partition {
			return c.New.misfit(s.next, f, true) != nil || f.Field == "" && c.replaced(f, s) != nil
		}
		return c.repartitioned(f, s) != nil
	})
}

// repartitioned reports a change to the field that the depot hashes. A migration cannot move data between tasks.
func (c *Check) repartitioned(f Fact, s *shape) *Problem {
	hashed := c.HashBy != "" && f.Role == Value && f.Field == c.HashBy
	if !hashed || s.old.typeAt(f) == nil || c.Old.misfit(s.old, f, true) != nil {
		return nil
	}
	p := c.New.misfit(s.next, f, true)
	if p != nil {
		p.Change = "HashBy " + p.Change
		p.Do = fmt.Sprintf("HashBy(%q) would send new records to other tasks than those that hold their data. Keep the "+
			"field's type, and if you rename the field, rename it in HashBy too", c.HashBy)
	}
	return p
}
