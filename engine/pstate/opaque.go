package pstate

// rowsOf returns a partition's rows. The field has type any because rows contain generic B-trees, whose methods the
// compiler would compile again for each package that can reach them from a Partition.
func rowsOf(p *Partition) *rows { return p.rows.(*rows) }
