package journal

import "strings"

// RowsAt identifies the rows that a join or aggregation has buffered on one task. Object is the name of the join or
// aggregation, and At is its source position.
type RowsAt struct {
	At, Object string
	Task       int
}

// goesOver removes from m.Rows the buffered rows that a Batch is about to consume. hop.Why names the joins and
// aggregations that hold them. For example, "..., over A and B" removes the rows waiting in A and B.
func (m *Module) goesOver(hop *Entry) {
	if len(m.Rows) == 0 || hop.Event != 0 {
		return
	}
	_, over, _ := strings.Cut(hop.Why, ", over ")
	for _, name := range strings.Split(over, " and ") {
		for at := range m.Rows {
			rest, ok := strings.CutPrefix(at.Object, name)
			if ok && name != "" && at.At == hop.At && (rest == "" || rest[0] == ' ' || rest[0] == ':') {
				drop(m.past, m.Rows, at)
			}
		}
	}
}

// forget removes a topology's Batch buffers from m.Rows. It is called when a microbatch attempt or a query ends.
func (m *Module) forget(topology string) {
	for at, e := range m.Rows {
		if e.Topology == topology {
			drop(m.past, m.Rows, at)
		}
	}
}
