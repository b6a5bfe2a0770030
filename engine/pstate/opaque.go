package pstate

// rowsOf returns p.rows as a *rows. The field is declared as an empty interface to reduce compile time. The rows type
// contains generic B-trees, and every package that uses Partition would otherwise recompile their methods.
func rowsOf(p *Partition) *rows { return p.rows.(*rows) }
