package task

// Heir maps the indexes of depots, PStates and topologies from before a module update to after it. It is used to
// translate messages that still contain the old indexes.
type Heir struct {
	Depot  func(depot int) (int, error)
	PState func(pstate int) (int, error)
	Stream func(stream int) (int, error)
	Source func(stream, source int) (int, error)
	// The Microbatch and Query functions map a topology's old index to its new one. See Program.Topology for the
	// numbering.
	Microbatch, Query func(topology int) (int, error)
}

func (h Heir) depot(n *int) (err error) { *n, err = h.Depot(*n); return err }

func (h Heir) pstate(n *int) (err error) { *n, err = h.PState(*n); return err }

func (h Heir) stream(n *int) (err error) { *n, err = h.Stream(*n); return err }

func (h Heir) microbatch(n *int) (err error) { *n, err = h.Microbatch(*n); return err }

// Readdress adapts the message m to an updated module. Messages refer to depots, PStates and topologies by index, and
// an update can change those indexes. h maps the old indexes to the new ones.
func Readdress(m Message, h Heir) error {
	if n, ok := m.(naming); ok {
		return n.rename(h)
	}
	return nil
}
