package task

import "github.com/ramaworkshop/ramaworkshop/engine/dataflow"

// copyWithReferences returns a shallow copy of m if m holds a value.Reference, and nil otherwise. CopyMessage normally
// copies by encoding, but a Reference cannot be encoded. A task sends such messages only to itself.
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
