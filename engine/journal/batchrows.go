package journal

import "strings"

// RowsAt identifies a buffer of rows on one task. Each buffer belongs to a join or aggregation in a Batch. Object is
// the name of the join or aggregation, and At is the source position of its statement.
type RowsAt struct {
	At, Object string
	Task       int
}

// goesOver updates m.Rows when a round of a Batch starts: it deletes the buffers that the round consumes. hop is the
// journal entry that starts the round. hop.Why names the buffers, as in "..., over A and B".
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
