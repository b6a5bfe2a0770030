package pstate

// rowsOf returns p.rows with its real type. The field is an empty interface to reduce compile time: the rows contain
// generic B-trees, whose methods would otherwise be recompiled for each package that uses Partition.
func rowsOf(p *Partition) *rows { return p.rows.(*rows) }
