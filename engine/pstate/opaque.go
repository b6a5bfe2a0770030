package pstate

// rowsOf returns p.rows with its real type.
//
// The field is an empty interface to save compile time. The rows type contains generic B-trees, whose methods would
// otherwise be compiled again in every package that uses Partition.
func rowsOf(p *Partition) *rows { return p.rows.(*rows) }
