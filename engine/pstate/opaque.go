package pstate

// rowsOf returns p.rows as a *rows. The field is declared as an empty interface to reduce compile time. If its type
// were *rows, every package that uses Partition would recompile the methods of the generic B-trees inside rows.
func rowsOf(p *Partition) *rows { return p.rows.(*rows) }
