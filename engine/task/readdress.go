package task

// Heir finds what a program calls an object of the one before it.
type Heir struct {
	Depot  func(depot int) (int, error)
	PState func(pstate int) (int, error)
	Stream func(stream int) (int, error)
	Source func(stream, source int) (int, error)
	// Microbatch and Query are for topologies that are numbered among all.
	Microbatch, Query func(topology int) (int, error)
}

func (h Heir) depot(n *int) (err error) { *n, err = h.Depot(*n); return err }

func (h Heir) pstate(n *int) (err error) { *n, err = h.PState(*n); return err }

func (h Heir) stream(n *int) (err error) { *n, err = h.Stream(*n); return err }

func (h Heir) microbatch(n *int) (err error) { *n, err = h.Microbatch(*n); return err }

// Readdress gives a message that was for the program before the numbers of the heir.
func Readdress(m Message, h Heir) error {
	if n, ok := m.(naming); ok {
		return n.rename(h)
	}
	return nil
}
