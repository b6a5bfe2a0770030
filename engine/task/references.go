package task

import "github.com/ramaworkshop/ramaworkshop/engine/dataflow"

// copyWithReferences returns a shallow copy of m if m holds a value.Reference, and nil otherwise. CopyMessage needs
// this special case because a Reference cannot be encoded. References occur only in messages that a task sends to
// itself.
func copyWithReferences(m Message) Message {
	switch m := m.(type) {
	case *Hop:
		if m.Frames.CheckPortable() != nil {
			c := *m
			return &c
		}
	case *Page:
		if m.Frames.CheckPortable() != nil || dataflow.CheckSlots(m.Vals) != nil {
			c := *m
			return &c
		}
	}
	return nil
}
